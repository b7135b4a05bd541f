// Three members with 2 GB of Pods and history each, in 1 GiB of memory and with a compressed
// archive: churn and compaction, a backup with its restore, kill -9, and a replacement.
import { deepStrictEqual, match, ok, strictEqual } from 'node:assert';
import { existsSync } from 'node:fs';
import type { EtcdClient } from '../../../client/client.ts';
import { Prng } from '../../../lib/base/prng.ts';
import { listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { Pods } from '../../support/pods.ts';
import { seconds, until } from '../../support/until.ts';
import { processesOf, signal } from '../nodes/containers.ts';
import { awaitArchived } from './apply-example.ts';
import { PLAIN_TEXT } from './features.ts';
import { checkKeys, connect, endpointsOf, Traffic } from './traffic.ts';
import { nameOf, ours, STEP_MS, type Workspace } from './workspace.ts';

const POD_COUNT = 80_000;
const CYCLES = 3;
const WRITERS = 32;
const PATIENT = { timeoutMs: STEP_MS };
/** Too small for a second cycle, unless each compaction gives its history back. */
const SIZED = {
  tls: PLAIN_TEXT,
  storage: { size: '3Gi' },
  options: { quotaBackendBytes: '2500Mi' },
  resources: { limits: { memory: '1Gi' } },
};

export async function runLargeStore(space: Workspace): Promise<string> {
  const archive = { s3: await space.s3({ bucket: 'etcd-archive' }), compress: true };
  await space.create(ours('EtcdCluster', 'main', { ...SIZED, replicas: 3, archive }));
  await space.condition('EtcdCluster', 'main', 'Archived');
  await space.ready('main');
  const access = { space, cluster: 'main' };
  const traffic = await Traffic.start(access);
  const took: string[] = [];
  const step = async (name: string, task: () => Promise<unknown>): Promise<void> => {
    const sinceMs = performance.now();
    await task();
    took.push(`${name} ${seconds(performance.now() - sinceMs)}`);
    await traffic.check();
    await checkKeys(access, new Map(traffic.acknowledged));
  };
  try {
    const [pods, random] = [new Pods(), new Prng(2)];
    await step('create', () => write(traffic.client, pods, (count) => count));
    for (let cycle = 0; cycle < CYCLES; cycle++) {
      await step('churn', () => write(traffic.client, pods, () => random.below(POD_COUNT)));
      await step('compact', () => compact(traffic.client));
    }
    deepStrictEqual(await restarts(space), [0, 0, 0]);
    await step('back up and restore', () => restoreCopy(space, traffic.client, pods));
    await step('last base', () => until('no base is due', () => isBaseDone(space), 2 * STEP_MS));
    await step('kill -9', () => killLeader(space));
    await step('replace', () => replaceLeader(space));
    await awaitArchived(space, 'main', new Date().toISOString());
    const status = await space.condition('EtcdCluster', 'main', 'Archived');
    strictEqual(listAt(recordAt(status, 'archive'), 'restorable').length, 1, 'a gap');
    ok((await restarts(space)).reduce((sum, count) => sum + count) <= 1, 'a member has exited');
  } finally {
    await traffic.stop();
  }
  return took.join(', ');
}

async function write(
  { kv }: EtcdClient,
  pods: Pods,
  choose: (count: number) => number,
): Promise<void> {
  let count = 0;
  const writer = async (): Promise<void> => {
    while (count < POD_COUNT) {
      const pod = choose(count++);
      await kv.put(pods.key(pod), pods.value(pod), PATIENT);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
}

async function compact({ kv }: EtcdClient): Promise<void> {
  const { header } = await kv.get('none');
  await kv.compact(header?.revision ?? 0, { physical: true, ...PATIENT });
}

async function restarts(space: Workspace): Promise<number[]> {
  return (await space.voters('main')).map((pod) =>
    Number(listAt(recordAt(pod, 'status'), 'containerStatuses')[0]?.['restartCount']),
  );
}

/** A base that is being written keeps the old tables, so a new member would get etcd's snapshot. */
async function isBaseDone(space: Workspace): Promise<boolean> {
  const { leader } = await space.ready('main');
  const pod = (await space.rig.kube.get(`${space.core}/pods/${leader}`)) ?? {};
  const url = `http://${textAt(recordAt(pod, 'status'), 'podIP')}:2381/metrics`;
  const isVerified = async (): Promise<boolean> => {
    const text = await (await fetch(url)).text();
    const times = text.match(/(?<=^etcd_archive_(?:verified_)?base_timestamp_seconds )\S+/gm);
    return times?.length === 2 && times[0] === times[1];
  };
  // A due base waits for the verification of the last one, and begins in the next round.
  if (!(await isVerified())) return false;
  await awaitArchived(space, 'main', new Date().toISOString());
  const base = `/proc/${processesOf(pod)[0]}/root/var/lib/etcd/data/member/snap/tmp-base.db`;
  return !existsSync(base) && (await isVerified());
}

async function killLeader(space: Workspace): Promise<void> {
  const { leader } = await space.ready('main');
  signal((await space.rig.kube.get(`${space.core}/pods/${leader}`)) ?? {}, 'SIGKILL');
  await until('it has restarted', async () => (await restarts(space)).includes(1), STEP_MS);
  await space.kubectl('wait', `pod/${leader}`, '--for=condition=Ready', '--timeout=4m');
}

async function replaceLeader(space: Workspace): Promise<void> {
  const leader = String((await space.ready('main'))['leader']);
  const before = (await space.voters('main')).map(nameOf);
  await space.kubectl('delete', 'etcdmember', leader, '--timeout=4m');
  const findNew = async (): Promise<string | undefined> =>
    (await space.voters('main')).map(nameOf).find((name) => !before.includes(name));
  const log = await space.kubectl('logs', await until('a new voter', findNew, STEP_MS));
  strictEqual(log.match(/"receiving database snapshot"/g)?.length, 1, 'snapshots');
  const [, sizeBytes] = /"incoming-snapshot-size-bytes":(\d+)/.exec(log) ?? [];
  ok(Number(sizeBytes) < 6e8, `a snapshot of ${sizeBytes} bytes is not compressed`);
  await space.ready('main');
}

async function restoreCopy(space: Workspace, source: EtcdClient, pods: Pods): Promise<void> {
  const bucket = { s3: await space.s3({ bucket: 'etcd-backups' }) };
  const saved = await space.backUp('large', { clusterName: 'main', bucket, compress: true });
  match(JSON.stringify(saved), /\.db\.gz/);
  const bootstrap = { restore: { backupName: 'large' } };
  await space.create(ours('EtcdCluster', 'copy', { ...SIZED, replicas: 1, bootstrap }));
  await space.ready('copy');
  const access = { space, cluster: 'copy' };
  const copy = connect(access, await endpointsOf(access));
  try {
    const { count } = await copy.kv.get('/registry/', { prefix: true, countOnly: true });
    strictEqual(count, POD_COUNT);
    for (let pod = 0; pod < POD_COUNT; pod += 997) {
      const key = pods.key(pod);
      deepStrictEqual((await copy.kv.get(key)).kvs, (await source.kv.get(key)).kvs);
    }
  } finally {
    copy.close();
  }
}
