// Goal: TLS is turned on and off under a running cluster, and at no moment is a member called in a
// way that it does not take. Method: histories in which people change their mind while Pods come
// and go and the operator dies; after each round the member list and the operator's own URLs are
// compared with the flags that each Pod was started with. A failure means members that lose each
// other, or an operator that has locked itself out.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { wantedEncryption } from '../../operator/api/tls.ts';
import { seedsOr } from '../support/seeds.ts';
import { Violation } from './etcd-model.ts';
import { reconcile, settle } from './history.ts';
import { checkCalls } from './schemes.ts';
import { World } from './world.ts';

const ROUNDS = 150;
const SEEDS = seedsOr(0, 5);

function change({ api }: World, prng: Prng): string {
  const port = (): { readonly auto: true; readonly enabled: boolean } => {
    return { auto: true, enabled: prng.chance(0.5) };
  };
  const tls: EtcdClusterSpec['tls'] = { client: port(), peer: port() };
  api.editSpec((spec) => ({ ...spec, tls }));
  return `wanted: ${JSON.stringify(tls)}`;
}

function deletePod(world: World, prng: Prng): string {
  const pods = [...world.api.pods.values()];
  const pod = pods[prng.below(pods.length)];
  if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return 'nothing';
  world.deletePod(pod);
  return `Pod ${pod.metadata.name} deleted`;
}

function play(seed: number): readonly string[] {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(seed));
  const prng = new Prng(seed + 2_000);
  const trace: string[] = [];
  settle(world, trace);
  try {
    for (let round = 0; round < ROUNDS; round++) {
      if (prng.chance(0.05)) trace.push(change(world, prng));
      if (prng.chance(0.02)) trace.push(deletePod(world, prng));
      world.pass(prng.between(1_000, 20_000));
      checkCalls(world);
      const diesAfter = prng.chance(0.1) ? { diesAfter: prng.below(4) } : {};
      reconcile(world, trace, { interference: { failureChance: 0, ...diesAfter }, ageRounds: 0 });
    }
    settle(world, trace);
    checkCalls(world);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    throw new Violation(`seed ${seed}: ${error.message}\n${trace.slice(-40).join('\n')}`);
  }
  const { cluster } = world.api;
  expect(cluster?.status?.opened).toBeUndefined();
  expect(cluster?.status?.encrypted ?? []).toEqual(wantedEncryption(cluster?.spec ?? {}));
  return trace;
}

it('no random history calls a member in a way that it does not take', () => {
  const traces = SEEDS.flatMap((seed) => play(seed));
  const updates = traces.filter((line) => line.includes('memberUpdate'));
  expect(updates.length).toBeGreaterThan(SEEDS.length);
});

it('one Secret serves both ports, and is listed once in the status', () => {
  const port = { secretRef: { name: 'own' } };
  const world = new World({ replicas: 3, tls: { client: port, peer: port } }, new Prng(1));
  world.api.secrets.set('own', {
    ...{ uid: 'own', owner: undefined, template: undefined, request: undefined },
    ...{ fingerprint: 'leaf', signer: 'ca', trusted: ['ca'], former: [] },
    ...{ notBeforeMs: world.nowMs, notAfterMs: world.nowMs + 365 * 86_400_000 },
  });
  settle(world, []);
  const listed = world.api.cluster?.status?.certificates?.map(({ secret }) => secret);
  expect(listed).toEqual(['own', 'main-server-tls', 'main-peer-tls']);
});
