// A cluster with users that keeps every revision says so at half of its quota, and stays ready.

import { ok } from 'node:assert';
import { randomBytes } from 'node:crypto';
import { until } from '../../support/until.ts';
import { Features } from './features.ts';
import { Traffic } from './traffic.ts';
import { ours, type Workspace } from './workspace.ts';

const MIB = 2 ** 20;

export async function runNeverCompacted(space: Workspace): Promise<string> {
  const features = await Features.prepare(space, { auth: 'password', tls: 'auto' });
  const spec = { replicas: 1, options: { quotaBackendBytes: '32Mi' } };
  await space.create(ours('EtcdCluster', 'main', { ...(await features.specOf('main')), ...spec }));
  await space.condition('EtcdCluster', 'main', 'Authenticated');
  const isNoted = async (): Promise<boolean> =>
    (await space.ready('main')).conditions.some(({ type }) => type === 'NeverCompacted');
  ok(!(await isNoted()));
  const traffic = await Traffic.start(await features.accessTo('main'));
  try {
    const { kv } = traffic.client;
    for (let count = 0; count < 20; count++) await kv.put('large', randomBytes(MIB));
    await until('the ready cluster has the condition', isNoted);
    // So early that the cluster stays above half of its quota.
    await kv.compact(2);
    await until('the condition is gone', async () => !(await isNoted()));
  } finally {
    await traffic.stop();
  }
  return '';
}
