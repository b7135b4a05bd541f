// The scenario of backups (S30): a cluster that is written to is saved outside of itself,
// lost, and comes back with everything that was acknowledged; of the backup before an upgrade
// (S11b); and of the restore in place (S30c).
import { RESTORE_BUMP } from '../../../lib/base/limits.ts';
import type { EtcdBackup } from '../../../operator/api/etcd-backup.ts';
import { ANNOTATION_RESTORE } from '../../../operator/api/labels.ts';
import type { Json } from '../../../operator/kube/decode.ts';
import { decodeBackup, listAt, recordAt } from '../../../operator/kube/decode.ts';
import { S3Server } from '../../support/s3-server.ts';
import { until } from '../../support/until.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import { isGone } from './changes.ts';
import { callWith } from './tls.ts';

const saved: Scenario = {
  id: 'S30',
  title: 'a cluster with TLS is saved in S3, deleted with its volumes, and restored',
  needs: ['operator', 'local-bucket'],
  play: async (stage) => {
    await stage.startOperator();
    const spec = {
      replicas: 3,
      tls: { client: { auto: true } },
      storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
    };
    await stage.create(spec);
    await callWith(stage, 'main-client-tls');
    await stage.ready(3, 150_000);
    stage.writer.start();
    await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
    return await withBucket(stage, async (bucket) => {
      const { status = {} } = await save(stage, 'first', bucket);
      if (status.member === stage.leader()) throw new Error('the leader was asked');
      // From here on nothing is written, so that all of it is in the backup.
      await stage.writer.stop();
      await save(stage, 'last', bucket);
      await stage.told();
      stage.take(...stage.voters());
      await stage.delete();
      await isGone(stage);
      // They go with their owner where there is a garbage collector.
      const ofCluster = 'labelSelector=etcd-ts.io%2Fcluster';
      await stage.world.kube.delete(`${stage.core}/secrets?${ofCluster}`);
      stage.oracle.forgetCluster();
      await stage.create({ ...spec, bootstrap: { restore: { backupName: 'last' } } });
      await callWith(stage, 'main-client-tls');
      const took = await stage.ready(3, 150_000);
      const { revision = 0 } = stage.cluster().status?.restored ?? {};
      if (revision < 1000 * RESTORE_BUMP)
        throw new Error(`the revision is ${revision}: clients would not notice`);
      return `a backup in S3, and Ready ${took.toFixed(1)} s after it was asked for`;
    });
  },
};

const savedFirst: Scenario = {
  id: 'S11b',
  title: 'an upgrade waits for a backup, and halts when that fails',
  needs: ['operator', 'local-bucket'],
  isWatched: true,
  play: async (stage) => {
    await stage.settle(3);
    const { kube, images } = stage.world;
    const own = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}`;
    const lives = stage.voters().map((name) => stage.life(name));
    const restarted = (): number =>
      stage.voters().filter((name, index) => stage.life(name) !== lives[index]).length;
    return await withBucket(stage, async (bucket) => {
      const missing = { s3: { ...recordAt(bucket, 's3'), bucket: 'missing' } };
      await kube.create(`${own}/etcdbackupschedules`, {
        apiVersion: 'etcd-ts.io/v1alpha1',
        kind: 'EtcdBackupSchedule',
        metadata: { name: 'rare' },
        spec: {
          schedule: '0 0 29 2 *',
          backup: { clusterName: 'main', bucket: missing, attempts: 1 },
        },
      });
      await awaitSchedule(stage, `${own}/etcdbackupschedules/rare`);
      await stage.patch({ version: '3.7.2', image: { ...images.other } });
      await stage.says('Progressing', { reason: 'UpgradeBackupFailed' }, 120_000);
      if (restarted() > 0) throw new Error('a member was upgraded without a backup');
      await kube.patch(`${own}/etcdbackupschedules/rare`, { spec: { backup: { bucket } } });
      await awaitSchedule(stage, `${own}/etcdbackupschedules/rare`);
      await kube.delete(`${own}/etcdbackups`);
      await stage.within(120_000, 'the upgrade begins', () => restarted() > 0);
      const phases = (await kube.list(`${own}/etcdbackups`)).map(
        (each) => decodeBackup(each).status?.phase,
      );
      if (phases.join() !== 'Succeeded') throw new Error(`backups at that time: ${phases}`);
      const took = await stage.within(180_000, 'all are upgraded', () => restarted() === 3);
      await stage.ready(3);
      return `upgraded ${took.toFixed(1)} s after the backup`;
    });
  },
};

const inPlace: Scenario = {
  id: 'S30c',
  title: 'a restore in place stops nobody for a bad backup, can be aborted, and goes to a time',
  needs: ['operator', 'local-bucket'],
  // The cluster is stopped and gets another ID on purpose, and its members go all at once.
  without: ['identity', 'quorum', 'changes', 'events'],
  play: async (stage) => {
    await stage.startOperator();
    return await withBucket(stage, async (bucket) => {
      const archive = { s3: { ...recordAt(bucket, 's3'), prefix: 'logs' }, interval: '1s' };
      const tls = { client: { auto: true }, peer: { auto: true } };
      await stage.create({ replicas: 3, storage: { size: '1Gi' }, tls, archive });
      await callWith(stage, 'main-client-tls');
      await stage.ready(3, 150_000);
      const put = (value: string): Promise<unknown> =>
        stage.client(stage.leader()).kv.put('state', value);
      await put('saved');
      await save(stage, 'good', bucket);
      await put('noted');
      await stage.says('Archived', { reason: 'LogArchived' }, 120_000);
      const time = new Date().toISOString();
      await failHarmlessly(stage, bucket);
      await put('newest');
      const first = stage.cluster().status?.clusterID;
      await request(stage, 'good');
      await stage.within(120_000, 'the old members are gone', () => {
        return stage.cluster().status?.restoring?.phase === 'Starting';
      });
      await expectEnd(stage, '@abort', { result: 'Aborted', state: 'newest' });
      if (stage.cluster().status?.clusterID !== first) throw new Error('another cluster returned');
      await expectEnd(stage, 'good', { result: 'Restored', state: 'saved' });
      // A moment of the cluster before that restore.
      await expectEnd(stage, `@${time}`, { result: 'Restored', state: 'noted' });
      stage.writer.start();
      await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
      return 'failed without a stop, aborted, restored from a backup and to a time';
    });
  },
};

async function failHarmlessly(stage: Stage, bucket: Json): Promise<void> {
  const lives = (): string =>
    stage
      .voters()
      .map((name) => stage.life(name))
      .join();
  const before = lives();
  await save(stage, 'lost', bucket);
  const path = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}/etcdbackups/lost/status`;
  await stage.world.kube.patch(path, { status: { file: 'missing.db' } });
  await expectEnd(stage, 'lost', { result: 'Failed', state: 'noted' });
  if (lives() !== before) throw new Error('a member was stopped for a backup that is missing');
}

async function request(stage: Stage, value: string): Promise<void> {
  await stage.annotate({ [ANNOTATION_RESTORE]: value });
  await stage.within(30_000, `${value} is answered`, () => {
    const { metadata, status } = stage.cluster();
    const isRemoved = metadata.annotations?.[ANNOTATION_RESTORE] === undefined;
    return isRemoved && status?.restoreRequest?.value === value;
  });
}

async function expectEnd(
  stage: Stage,
  value: string,
  wanted: { readonly result: string; readonly state: string },
): Promise<void> {
  await request(stage, value);
  await stage.within(
    150_000,
    `${value} ends`,
    () => stage.cluster().status?.restoring === undefined,
  );
  const { result, message } = stage.cluster().status?.lastRestore ?? {};
  if (result !== wanted.result) throw new Error(`${value}: ${result}: ${message}`);
  await stage.ready(3, 150_000);
  const { kvs } = await stage.client(stage.leader()).kv.get('state');
  const state = Buffer.from(kvs[0]?.value ?? []).toString();
  if (state !== wanted.state) throw new Error(`after ${value} the key is "${state}"`);
}

async function awaitSchedule(stage: Stage, path: string): Promise<void> {
  await until('the operator has seen the schedule', async () => {
    const schedule = await stage.world.kube.get(path);
    const [condition] = listAt(recordAt(schedule, 'status'), 'conditions');
    return condition?.['observedGeneration'] === recordAt(schedule, 'metadata')['generation'];
  });
}

/** A bucket, with its keys in a Secret. */
async function withBucket(stage: Stage, use: (bucket: Json) => Promise<string>): Promise<string> {
  const server = await S3Server.start();
  try {
    await createKeys(stage, server);
    const { bucket, url: endpoint } = server;
    return await use({ s3: { bucket, endpoint, credentialsSecretRef: { name: 'bucket' } } });
  } finally {
    await server.stop();
  }
}

export async function createKeys(stage: Stage, { credentials }: S3Server): Promise<void> {
  await stage.world.kube.create(`${stage.core}/secrets`, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'bucket' },
    stringData: credentials,
  });
}

/** Resolves with the backup when it is stored. */
async function save(stage: Stage, name: string, bucket: Json): Promise<EtcdBackup> {
  const { kube } = stage.world;
  const path = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}/etcdbackups`;
  await kube.create(path, {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind: 'EtcdBackup',
    metadata: { name },
    spec: { clusterName: 'main', bucket, resources: { limits: { cpu: 0.5, memory: '1Gi' } } },
  });
  return await until(
    `${name} is stored`,
    async () => {
      const backup = decodeBackup(await kube.get(`${path}/${name}`));
      const { phase, conditions = [] } = backup.status ?? {};
      if (phase === 'Succeeded') return backup;
      throw new Error(conditions.map(({ reason, message }) => `${reason}: ${message}`).join('; '));
    },
    120_000,
  );
}

export const BACKUP_SCENARIOS: readonly Scenario[] = [saved, savedFirst, inPlace];
