// The scenarios of authorities that are replaced under a running cluster while a program calls
// it: those of the operator (S22c) and those behind cert-manager (S22d).
import type { TlsOptions } from '../../../client/tls.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { ANNOTATION_ROTATE_CA } from '../../../operator/api/labels.ts';
import { recordAt, textAt } from '../../../operator/kube/decode.ts';
import { seconds, until } from '../../support/until.ts';
import { hasCertManager, Issuer, installCertManager } from '../issuer.ts';
import type { Scenario } from '../scenario.ts';
import { CLUSTER, type Stage } from '../stage.ts';
import { SteadyProgram } from '../steady-program.ts';
import { callWith, materialIn } from './tls.ts';

/** Half a minute on an idle machine; the note says how long it took. */
const ROTATION_MS_MAX = 300_000;
/** Programs of these scenarios read their files at each connection. */
const RELOAD_WITHIN = '5s';
/** How long the program with the lasting connection is left to hold up the rotation. */
const HELD_MS = 10_000;

const rotated: Scenario = {
  id: 'S22c',
  title: 'certificate authorities are replaced while a program writes and watches',
  needs: ['operator'],
  play: async (stage) => {
    await stage.startOperator();
    const client = { auto: true, reloadWithin: RELOAD_WITHIN };
    await stage.create({ replicas: 3, tls: { client, peer: { auto: true } } });
    await callWith(stage, 'main-client-tls');
    await stage.ready(3, 150_000);
    return await rotate(stage, () => annotate(stage, 'now'));
  },
};

const issued: Scenario = {
  id: 'S22d',
  title: 'cert-manager is waited for, signs, and has another authority later',
  needs: ['operator'],
  play: async (stage) => {
    const { kube } = stage.world;
    await stage.startOperator();
    const certManager = { issuerRef: { name: 'ours', kind: 'ClusterIssuer' } };
    const client = { certManager, reloadWithin: RELOAD_WITHIN };
    await stage.create({ replicas: 3, tls: { client, peer: { certManager } } });
    // A second try finds what the first one installed.
    if (!(await hasCertManager(kube))) {
      await stage.says('Secured', { status: 'False', reason: 'CertManagerNotInstalled' });
      if (stage.observer.now.members.length > 0) throw new Error('a member was made');
      await installCertManager(kube);
    }
    const issuer = new Issuer(kube, stage.namespace);
    try {
      await issuer.start();
      await callWith(stage, 'main-client-tls');
      await stage.ready(3, 150_000);
      return await rotate(stage, () => issuer.start());
    } finally {
      issuer.stop();
    }
  },
};

/** `begin` brings other authorities. Resolves with how long it took, and for whom. */
async function rotate(stage: Stage, begin: () => Promise<void>): Promise<string> {
  stage.writer.start();
  await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
  const lives = stage.voters().map((name) => stage.life(name));
  const before = await authorities(stage);
  const program = new SteadyProgram(async () => ({
    urls: stage
      .voters()
      .flatMap((name) => stage.world.clientUrl(stage.member(name)) ?? [])
      .map((url) => url.replace('http:', 'https:')),
    tls: await materialIn(stage, 'main-client-tls'),
  }));
  await program.start();
  const sinceMs = performance.now();
  await begin();
  let called: TlsOptions | undefined;
  let heldSinceMs: number | undefined;
  let isRestarted = false;
  await until(
    'all trust the new authorities alone',
    async () => {
      // The observer reads its files again, as every program has to.
      const now = await materialIn(stage, 'main-client-tls');
      if (called?.cert !== now.cert || called?.ca !== now.ca) stage.observer.probes.encrypt(now);
      called = now;
      const { message = '' } =
        findCondition(stage.cluster().status?.conditions, 'RotatingAuthorities') ?? {};
      if (message.includes('clients of the old CA: "root" at ')) heldSinceMs ??= performance.now();
      if (!isRestarted && performance.now() - (heldSinceMs ?? Infinity) > HELD_MS) {
        program.restart();
        isRestarted = true;
      }
      const after = await authorities(stage);
      const isNew = after.every((text, index) => text !== before[index] && isOne(text));
      return isNew && stage.cluster().status?.caRotation === undefined;
    },
    ROTATION_MS_MAX,
  );
  const tookMs = performance.now() - sinceMs;
  const told = await program.stop();
  if (!isRestarted) throw new Error('the rotation did not wait for the connected program');
  if (stage.voters().some((name, index) => stage.life(name) !== lives[index])) {
    throw new Error('a member was restarted');
  }
  await stage.ready(3);
  return `authorities replaced in ${seconds(tookMs)}, ${told}`;
}

function isOne(bundle: string): boolean {
  return bundle.split('BEGIN').length === 2;
}

async function authorities(stage: Stage): Promise<readonly string[]> {
  const names = ['main-server-tls', 'main-peer-tls'];
  return await Promise.all(
    names.map(async (name) => {
      const secret = await stage.world.kube.get(`${stage.core}/secrets/${name}`);
      return Buffer.from(textAt(recordAt(secret, 'data'), 'ca.crt') ?? '', 'base64').toString();
    }),
  );
}

async function annotate(stage: Stage, value: string): Promise<void> {
  const path = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}/etcdclusters/${CLUSTER}`;
  const annotations = { [ANNOTATION_ROTATE_CA]: value };
  await stage.world.kube.patch(path, { metadata: { annotations } });
}

export const ROTATION_SCENARIOS: readonly Scenario[] = [rotated, issued];
