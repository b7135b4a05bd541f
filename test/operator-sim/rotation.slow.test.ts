// Goal: certificate authorities are replaced under a running cluster, and at no moment does anybody
// show a certificate that another does not trust: members, the operator, programs whose files are
// minutes old. Method: histories of requests, aborts, lost and renewed authorities and Pods that
// come and go, against members that read changed files and members that read authorities once; all
// pairs are tried after each round. A failure means calls that fail in the midst of a rotation, or
// an operator that has locked itself out.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { ANNOTATION_ROTATE_CA } from '../../operator/api/labels.ts';
import { seedsOr } from '../support/seeds.ts';
import { Violation } from './etcd-model.ts';
import { reconcile, settle } from './history.ts';
import { World } from './world.ts';

const ROUNDS = 200;
const SEEDS = seedsOr(0, 3);
const AUTHORITIES = ['main-client-ca', 'main-peer-ca'];

function annotate({ api }: World, value: string | undefined): void {
  const { cluster } = api;
  if (cluster === undefined) return;
  const { [ANNOTATION_ROTATE_CA]: _old, ...others } = cluster.metadata.annotations ?? {};
  const annotations = value === undefined ? others : { ...others, [ANNOTATION_ROTATE_CA]: value };
  api.cluster = api.touch({ ...cluster, metadata: { ...cluster.metadata, annotations } });
}

function disturb(world: World, prng: Prng): string {
  const kind = prng.below(5);
  if (kind === 0) annotate(world, `request-${world.nowMs}`);
  if (kind === 1) annotate(world, 'abort');
  if (kind === 2) annotate(world, undefined);
  if (kind === 3) {
    const pods = [...world.api.pods.values()];
    const pod = pods[prng.below(pods.length)];
    if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return 'nothing';
    world.deletePod(pod);
  }
  const name = AUTHORITIES[prng.below(AUTHORITIES.length)] ?? '';
  if (kind === 4) world.api.secrets.delete(name);
  return ['asked', 'aborted', 'gone on', 'Pod deleted', `${name} lost`][kind] ?? '';
}

function play(seed: number, isTold: boolean): readonly string[] {
  const tls = { client: { auto: true }, peer: { auto: true } };
  const world = new World({ replicas: 3, version: '3.7.0', tls }, new Prng(seed));
  world.files.isTold = isTold;
  const prng = new Prng(seed + 1_000);
  const trace: string[] = [];
  settle(world, trace);
  try {
    for (let round = 0; round < ROUNDS; round++) {
      if (prng.chance(0.04)) trace.push(disturb(world, prng));
      world.pass(prng.between(1_000, 20_000));
      world.files.check();
      const diesAfter = prng.chance(0.1) ? { diesAfter: prng.below(4) } : {};
      reconcile(world, trace, { interference: { failureChance: 0, ...diesAfter }, ageRounds: 0 });
      // After a rollback, 0.6.0 would wait without end for a time that it cannot parse.
      expect(Date.parse(world.api.cluster?.status?.caRotation?.since ?? '2000')).not.toBeNaN();
    }
    annotate(world, undefined);
    settle(world, trace);
    world.files.check();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    throw new Violation(`seed ${seed}: ${error.message}\n${trace.slice(-40).join('\n')}`);
  }
  expect(world.api.cluster?.status?.caRotation).toBeUndefined();
  for (const { trusted, signer } of world.api.secrets.values()) expect(trusted).toEqual([signer]);
  return trace;
}

it.each([true, false])(
  'nobody meets a stranger while authorities change at random (%s)',
  (isTold) => {
    const traces = SEEDS.flatMap((seed) => play(seed, isTold));
    const counted = (text: string): number => traces.filter((line) => line.includes(text)).length;
    expect(counted('have been replaced')).toBeGreaterThan(0);
    // Pods are made again for it only where members do not read changed files.
    expect(counted('spec has changed') > 0).toBe(!isTold);
  },
);

it.each([
  [5_550_013, true],
  [5_550_013, false],
  [5_550_103, true],
  [268_435_458, false],
])(
  'a CA that is lost late in a rotation overlaps although operators die: seed %i',
  (seed, isTold) => {
    play(seed, isTold);
  },
);
