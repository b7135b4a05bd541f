// Goal: a cluster that is older than a rule of the definitions, and breaks it, can be looked after.
// Method: it is made while the definition has no rules; then everything is written that an operator
// writes. The API server checks only what a write changes ("ratcheting"), in a status from 1.33
// on. A failure means that new definitions leave clusters without status, or undeletable.

import { isDeepStrictEqual } from 'node:util';
import { printLine } from '../../lib/process/output.ts';
import { recordAt } from '../../operator/kube/decode.ts';
import { exampleCluster, STORED_SPECS } from '../support/cluster-examples.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { minorOf } from './assets.ts';
import type { Kube } from './kube.ts';
import { CLUSTERS, DEFINITION, DRY, RULES_FIELD, refuses } from './rules.ts';

const SINCE = 33;
const OLDER = `${CLUSTERS}/example`;
/** Refused by an expression, and by nothing else. */
const TOO_LARGE = { options: { quotaBackendBytes: '9Gi' } };

/** `version`: of Kubernetes. */
export async function runRatcheting(tally: Tally, kube: Kube, version: string): Promise<void> {
  if (minorOf(version) >= SINCE) await checkOlderClusters(tally, kube);
  else printLine(`not run: ratcheting, which Kubernetes ${version} lacks`);
  await checkNulls(tally, kube);
}

async function checkOlderClusters(tally: Tally, kube: Kube): Promise<void> {
  await tally.run('a cluster that is older than a rule can be looked after', async () => {
    await withoutRules(kube, async () => {
      await kube.create(CLUSTERS, exampleCluster({ ...TOO_LARGE, paused: true }));
    });
    try {
      await tend(kube);
    } finally {
      await kube.patch(OLDER, { metadata: { finalizers: null } });
      await kube.delete(OLDER);
    }
    return 'its specification changes together with the correction';
  });
  await tally.run('a stored cluster with an invalid key can be scaled', async () => {
    const spec = { service: { annotations: { 'bad key!': 'x' } }, paused: true };
    await withoutRules(kube, async () => void (await kube.create(CLUSTERS, exampleCluster(spec))));
    try {
      await kube.patch(OLDER, { spec: { replicas: 5 } });
      await kube.patch(`${OLDER}/status`, { status: { observedGeneration: 2 } });
    } finally {
      await kube.delete(OLDER);
    }
    return '';
  });
}

async function checkNulls(tally: Tally, kube: Kube): Promise<void> {
  await tally.run('nulls are kept, and a new cluster is not observed yet', async () => {
    for (const spec of STORED_SPECS) {
      const stored = await kube.create(CLUSTERS, exampleCluster({ ...spec, paused: true }));
      await kube.delete(OLDER);
      const isKept = isDeepStrictEqual(recordAt(stored, 'spec', 'pod'), spec.pod);
      const isUnobserved = recordAt(stored, 'status')['observedGeneration'] === -1;
      if (!isKept || !isUnobserved) throw new Error(JSON.stringify(stored));
    }
    return `${STORED_SPECS.length} of them`;
  });
}

async function withoutRules(kube: Kube, act: () => Promise<void>): Promise<void> {
  const { spec } = await kube.get(DEFINITION);
  const isChecked = (): Promise<boolean> =>
    refuses(() => kube.create(`${CLUSTERS}?${DRY}`, exampleCluster(TOO_LARGE)));
  const bare: unknown = JSON.parse(
    JSON.stringify(spec, (key, value: unknown) => (key === RULES_FIELD ? undefined : value)),
  );
  await kube.patch(DEFINITION, { spec: bare });
  try {
    await until('nothing is checked', async () => !(await isChecked()) || undefined);
    await act();
  } finally {
    await kube.patch(DEFINITION, { spec });
  }
  await until('rules are checked again', async () => (await isChecked()) || undefined);
}

async function tend(kube: Kube): Promise<void> {
  await kube.patch(`${OLDER}/status`, { status: { observedGeneration: 1 } });
  await kube.patch(OLDER, { metadata: { finalizers: ['etcd-ts.io/test'] } });
  const isRefused = await refuses(() => kube.patch(OLDER, { spec: { replicas: 5 } }));
  if (!isRefused) throw new Error('a specification that breaks a rule was changed');
  await kube.patch(OLDER, { spec: { replicas: 5, options: null } });
}
