// The scenario of the archive of the log (S30b): it is turned on under a cluster that is
// written to, before the keys of its bucket are there, and gives back a second that was noted: by
// hand, and as a new cluster when the old one is lost.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ETCDUTL_BIN } from '../../support/paths.ts';
import { mustRun } from '../../support/run.ts';
import { S3Server } from '../../support/s3-server.ts';
import { until } from '../../support/until.ts';
import type { Scenario } from '../scenario.ts';
import { CLUSTER, type Stage } from '../stage.ts';
import { createKeys } from './backups.ts';
import { isGone } from './changes.ts';

const PREFIX = 'logs';
/** The last key of the moment, and one that came after it. */
const NOTED = 'noted';
const LATER = 'noted/later';
/** A new leader dates what it got from the old one by its own clock, a heartbeat later. */
const QUIET_MS = 300;

interface Moment {
  readonly time: string;
  readonly revision: number;
  readonly hash: number;
}

const archived: Scenario = {
  id: 'S30b',
  title: 'the log is archived in S3, and a lost cluster comes back as it was at a given second',
  needs: ['operator', 'local-bucket'],
  play: async (stage) => {
    const server = await S3Server.start();
    const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-archive-'));
    try {
      const spec = { storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } } };
      await stage.settle(3, spec);
      const { bucket, url: endpoint } = server;
      const s3 = { bucket, prefix: PREFIX, endpoint, credentialsSecretRef: { name: 'bucket' } };
      await stage.patch({ archive: { s3, interval: '1s' } });
      await stage.says('Archived', { status: 'Unknown' });
      // Nobody waits for keys.
      await stage.ready(3, 150_000);
      await createKeys(stage, server);
      const took = await stage.says('Archived', { reason: 'LogArchived' }, 120_000);
      if (stage.cluster().status?.archive?.lastVerifiedBaseTime === undefined) {
        throw new Error('no base was verified');
      }
      const moment = await note(stage);
      await stage.client(stage.leader()).kv.put(LATER, 'x');
      await restore(server, folder, moment);
      await stage.told();
      stage.take(...stage.voters());
      await stage.delete();
      await isGone(stage);
      stage.oracle.forgetCluster();
      const archive = { s3, interval: '1s' };
      const bootstrap = { restore: { s3, toTime: moment.time } };
      await stage.create({ replicas: 3, ...spec, archive, bootstrap });
      const born = await stage.ready(3, 150_000);
      const keys = await stage.client(stage.leader()).kv.get(NOTED, { prefix: true });
      const found = keys.kvs.map(({ key }) => Buffer.from(key).toString()).join(' ');
      if (found !== NOTED) throw new Error(`of that moment and after it there is: ${found}`);
      await stage.says('Archived', { reason: 'LogArchived' }, 120_000);
      return `archived ${took.toFixed(1)} s after its keys came; restored and Ready in ${born.toFixed(1)} s`;
    } finally {
      rmSync(folder, { recursive: true, force: true });
      await server.stop();
    }
  },
};

/** What the leader has while nothing is written. */
async function note(stage: Stage): Promise<Moment> {
  await stage.writer.stop();
  const leader = stage.leader();
  const client = stage.client(leader);
  const { header } = await client.kv.put(NOTED, 'x');
  const revision = header?.revision ?? 0;
  const endpoint = stage.world.clientUrl(stage.member(leader)) ?? '';
  const { hash } = await client.maintenance.hashKv(endpoint, revision);
  const time = new Date().toISOString();
  await pause(QUIET_MS);
  return { time, revision, hash };
}

/** As docs/operator/restore.md says it; until the archive has come to the moment. */
async function restore(server: S3Server, folder: string, moment: Moment): Promise<void> {
  const dataDir = join(folder, CLUSTER);
  const env = { ...process.env, ...server.credentials };
  const args = [
    'restore',
    `--archive=s3://${server.bucket}/${PREFIX}`,
    `--s3-endpoint=${server.url}`,
    `--to-time=${moment.time}`,
    `--data-dir=${dataDir}`,
    // A raised revision would change the hash.
    '--bump-revision=0',
  ];
  await until('the moment is restored', () => mustRun(ETCDUTL_BIN, args, { env }), 60_000);
  const told = await mustRun(ETCDUTL_BIN, ['hashkv', dataDir, '--write-out=json']);
  const { hash, hashRevision } = JSON.parse(told);
  if (hash !== moment.hash || hashRevision !== moment.revision) {
    const wanted = `${moment.hash} at ${moment.revision}`;
    throw new Error(`restored ${hash} at ${hashRevision}, and the members had ${wanted}`);
  }
}

export const ARCHIVE_SCENARIOS: readonly Scenario[] = [archived];
