// The example of a program that is a module: a lock, a watch, a transaction, types of the
// operator.

import { compareMod, EtcdClient, EtcdError, Mutex, putOp, Session } from 'etcd-ts';
import type { EtcdCluster } from 'etcd-ts/operator/api';

const cluster: EtcdCluster = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  metadata: { name: 'main' },
  spec: { replicas: 3 },
};

await using client = new EtcdClient({ endpoints: [process.argv[2] ?? ''] });
await using watcher = client.watches.open('clusters/', { prefix: true });
await using session = await Session.open(client, { ttlSeconds: 10 });
const mutex = new Mutex(session, 'lock');
await mutex.lock();
const { succeeded } = await client.kv.txn({
  compare: [compareMod('clusters/main', '=', 0)],
  success: [putOp('clusters/main', JSON.stringify(cluster))],
});
if (succeeded) {
  for await (const { events } of watcher) {
    if (events.length > 0) break;
  }
}
await mutex.unlock();
try {
  await client.leases.revoke(1n);
} catch (error) {
  if (!(error instanceof EtcdError) || error.code !== 'leaseNotFound') throw error;
}
