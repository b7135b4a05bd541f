// Goal: a cache that lags behind a deletion with --cascade=orphan does not reach the planner.
// Method: stale objects beside live ones. A failure means deleted Pods or volumes.
import { expect, it } from 'vitest';
import { withLiveDeletion } from '../../../operator/kube/orphans.ts';

const running = { metadata: { uid: 'a' }, status: { clusterID: '1' } };
const deleted = { ...running, metadata: { uid: 'a', deletionTimestamp: '2026-01-01T00:00:00Z' } };
const owned = { metadata: { name: 'm1', ownerReferences: [{ uid: 'a', controller: true }] } };
const orphan = { metadata: { name: 'm1' } };
const cached = { cluster: running, members: [owned], headlessService: {}, clientService: {} };

it.each([
  ['the EtcdCluster', { cluster: deleted }],
  ['a Pod', { strayPods: [orphan] }],
  ['a Service', { clientService: undefined }],
])('reads the rest live when only the cache of %s has followed', async (_, change) => {
  const writer = { find: async (kind) => (kind === 'EtcdCluster' ? deleted : orphan) };
  const { cluster, members } = await withLiveDeletion(writer, { ...cached, ...change });
  expect([cluster, members]).toEqual([deleted, [orphan]]);
});

it('reads nothing for a cluster that owns its objects', async () => {
  expect(await withLiveDeletion({}, cached)).toBe(cached);
});
