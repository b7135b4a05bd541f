// Backups and restores: docs/backup.md, docs/restore.md and docs/archive.md.
import { match, ok, rejects } from 'node:assert';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { S3Mock } from '../../support/s3-mock.ts';
import { until } from '../../support/until.ts';
import { type Block, block } from '../blocks.ts';
import { Cluster, issueCertificates } from '../cluster.ts';
import type { Fill } from '../machine.ts';
import { type Procedure, type Site, SWITCH } from '../site.ts';

const STEPS = {
  stop: block('docs/restore.md', 'systemctl stop'),
  start: block('docs/restore.md', 'member list'),
};
const SNAPSHOT = {
  ...STEPS,
  save: block('docs/backup.md', 'snapshot status'),
  unit: block('docs/backup.md', '[Service]'),
  timer: block('docs/backup.md', '[Timer]'),
  settings: block('docs/backup.md', 'ETCDCTL_CACERT'),
  enable: block('docs/backup.md', 'systemctl enable'),
  restore: block('docs/restore.md', 'snapshot restore'),
};
const ARCHIVE = {
  enable: block('docs/archive.md', 'file:///mnt/archive'),
  verify: block('docs/archive.md', 'archive verify'),
  toTime: block('docs/restore.md', '--to-time'),
};
const S3 = block('docs/archive.md', 's3://');
const FROM_S3 = block('docs/operator/restore.md', 'etcdutl restore');

export const BACKUPS: readonly Procedure[] = [
  { name: 'snapshot', isCluster: true, blocks: SNAPSHOT, run: snapshot },
  { name: 'point-in-time', isCluster: true, blocks: ARCHIVE, run: pointInTime },
  { name: 's3', blocks: { S3, FROM_S3 }, run: archiveInS3 },
];

async function snapshot(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const { first } = cluster;
  const revisionOf = async (file: string): Promise<number> =>
    JSON.parse(await first.sh(`etcdutl snapshot status ${file} -w json`)).revision;
  const before = await cluster.revision();
  await first.follow(SNAPSHOT.save, async () => ok((await revisionOf('backup.db')) >= before));

  for (const file of [SNAPSHOT.unit, SNAPSHOT.timer, SNAPSHOT.settings]) await first.save(file);
  await first.sh("sed -i 's/https/http/; /etcd\\//d' /etc/default/etcd-backup");
  if (site.isSecure) {
    await rejects(first.sh('systemctl start etcd-backup'), /TLS/);
    await first.save(SNAPSHOT.settings);
  }
  await first.follow(SNAPSHOT.enable, async () =>
    ok((await revisionOf('/var/backups/etcd-??.db')) >= before),
  );
  await restore(cluster, SNAPSHOT.restore, await revisionOf('backup.db'));
  await restoreAlone(cluster, 'etcdutl snapshot restore backup.db');
}

async function pointInTime(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const { first } = cluster;
  const archived = async (folder: string, revision: number): Promise<void> => {
    await until(`revision ${revision} is archived`, async () => {
      await pause(1000);
      const output = await first.sh(`etcdutl archive verify --archive ${folder}`);
      return Number(/the end has revision (\d+)/.exec(output)?.[1]) > revision;
    });
  };
  for (const machine of cluster.members)
    await machine.follow(ARCHIVE.enable, () => cluster.check());
  await archived('/mnt/archive', 0);
  const earlier = await cluster.revision();
  await cluster.check();
  // A pause in the writes makes it certain which revision belongs to the time.
  await cluster.stopWriting();
  await pause(500);
  const [revision, time] = [await cluster.revision(), new Date().toISOString()];
  await pause(500);
  cluster.write();
  await archived('/mnt/archive', revision);
  await first.follow(ARCHIVE.verify, /restorable .* to .*verified/s);
  const { header } = await cluster.client(first).maintenance.status();
  const folder = (await first.sh(`ls -d /mnt/archive/*${header.clusterId.toString(16)}`)).trim();

  await restore(cluster, ARCHIVE.toTime, revision, { '2026-12-24T14:00:00Z': time });
  await restore(cluster, ARCHIVE.toTime, earlier, {
    '--to-time 2026-12-24T14:00:00Z': `--to-revision ${earlier}`,
    '/mnt/archive': folder,
  });
  await restoreAlone(cluster, `etcdutl restore --archive ${folder}`);
}

async function restore(
  cluster: Cluster,
  command: Block,
  revision: number,
  fill?: Fill,
): Promise<void> {
  await cluster.each((machine) =>
    machine.follow(STEPS.stop, () => machine.sh('rm -r /var/lib/etcd.old')),
  );
  await cluster.stopWriting();
  cluster.rewind(revision);
  const outputs = await cluster.each((machine) =>
    machine.follow(command, /restored membership/, fill),
  );
  cluster.write();
  await cluster.each((machine) => machine.follow(STEPS.start, /started/));
  await cluster.check();
  for (const output of outputs) match(output, /"members":"infra1=.*,infra2=.*,infra3=/);
}

/** The mistake that the page describes. */
async function restoreAlone(cluster: Cluster, command: string): Promise<void> {
  const { first } = cluster;
  await cluster.each((machine) => machine.sh('systemctl kill etcd; rm -r /var/lib/etcd'));
  await first.sh(`${command} --data-dir /var/lib/etcd`);
  await rejects(first.sh('systemctl start etcd'));
  match(first.log, /infra1, infra2, infra3, but the data directory was restored as a cluster of 1/);
}

async function archiveInS3(site: Site): Promise<void> {
  const machine = await site.machine(1);
  await issueCertificates(machine);
  await machine.sh('issue minio minio -addext subjectAltName=DNS:minio');
  const [key, cert] = ['key', 'crt'].map((end) => readFileSync(join(site.home, `minio.${end}`)));
  const s3 = await S3Mock.start({ key, cert });
  createServer((socket) => {
    pipeline(socket, connect(Number(new URL(s3.url).port), '127.0.0.1'), socket, () =>
      socket.destroy(),
    );
  }).listen(9000, SWITCH);
  Object.assign(site.environment, s3.credentials, {
    NODE_EXTRA_CA_CERTS: join(site.home, 'ca.crt'),
  });
  const verify = `etcdutl archive verify --archive s3://${s3.bucket}/PREFIX --s3-endpoint https://minio:9000`;
  const isArchived = async (): Promise<void> => {
    await machine.sh('etcdctl put a b');
    await until('the put is archived', async () =>
      (await machine.sh(verify)).includes('revision 2,'),
    );
  };
  await machine.follow(S3, isArchived, { BUCKET: s3.bucket });

  const time = new Date().toISOString();
  await machine.sh('etcdctl put a later; systemctl stop etcd');
  const isRestored = async (): Promise<void> => {
    await machine.type('etcd --data-dir past');
    match(await machine.sh('etcdctl get a'), /^a\nb\n$/);
  };
  await machine.follow(FROM_S3, isRestored, {
    '...': s3.credentials['AWS_ACCESS_KEY_ID'],
    'etcd-archive': `${s3.bucket}/PREFIX`,
    'minio.example.com': 'minio:9000',
    '2026-12-24T14:00:00Z': time,
  });
}
