// Static volumes that still hold the data of a deleted cluster are bound for a restore in place, a
// restore to a copy, a new cluster and a new member. Each must refuse its volume and say so.
import { deepStrictEqual, match, notStrictEqual, ok, strictEqual } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../lib/base/message-of.ts';
import { SERVER_VERSION } from '../../../lib/base/version.ts';
import { type Json, recordAt } from '../../../operator/kube/decode.ts';
import { onNode } from '../nodes/local-volumes.ts';
import { NODES_FOLDER } from '../nodes/plan.ts';
import { ours, type Workspace } from './workspace.ts';

const NODE = 'node1';
const BACKUP = 'nightly';
const REFUSAL = /holds other data/;

let offered = 0;

export async function runUsedVolumes(space: Workspace): Promise<string> {
  const [leftover] = await Promise.all([leaveData(space), startWithBackup(space)]);
  const bootstrap = { restore: { backupName: BACKUP } };
  const cases = {
    'in place, then a new member': restoreInPlace(space, leftover).then(() =>
      addMember(space, leftover),
    ),
    copy: refusedCluster(space, 'copy', leftover, { bootstrap }),
    'new cluster': refusedCluster(space, 'fresh', leftover, {}),
    'same name, other image': sameName(space, leftover),
  };
  const failures = await Promise.all(
    Object.entries(cases).map(([name, done]) =>
      done.then(
        () => [],
        (error: unknown) => [`${name}: ${messageOf(error)}`],
      ),
    ),
  );
  ok(failures.flat().length === 0, failures.flat().join('\n'));
  return Object.keys(cases).join('; ');
}

/** Resolves with the directory of a deleted cluster. */
async function leaveData(space: Workspace): Promise<string> {
  const directory = await start(space, 'other');
  await space.kubectl('delete', 'etcdcluster', 'other');
  await space.kubectl('delete', 'pvc', '--selector=etcd-ts.io/cluster=other');
  return directory;
}

async function startWithBackup(space: Workspace): Promise<void> {
  await start(space, 'main');
  const bucket = { s3: await space.s3({ bucket: 'etcd-backups' }) };
  await space.backUp(BACKUP, { clusterName: 'main', bucket });
}

async function start(space: Workspace, cluster: string): Promise<string> {
  const directory = await offerVolume(space, cluster);
  await create(space, cluster, {});
  await space.ready(cluster);
  await space.etcdctl(cluster, 'put', 'owner', cluster);
  return directory;
}

async function restoreInPlace(space: Workspace, leftover: string): Promise<void> {
  const pods = async () =>
    (await space.voters('main')).map((pod) => recordAt(pod, 'metadata')['uid']);
  const restore = () => space.plugin('restore', 'main', BACKUP, '--yes', '--timeout=2m');
  const before = await pods();
  const used = await offerVolume(space, 'main', leftover);
  const refused = await restore();
  notStrictEqual(refused.code, 0, refused.stdout);
  deepStrictEqual(await pods(), before, `the member was stopped: ${refused.stdout}`);
  match(refused.stderr, REFUSAL);
  checkUnchanged(used, leftover);

  await space.etcdctl('main', 'put', 'owner', 'a mistake');
  await offerVolume(space, 'main');
  const done = await restore();
  strictEqual(done.code, 0, done.stderr);
  const { message } = recordAt(await space.ready('main'), 'lastRestore');
  match(String(message), /nightly.* at revision \d{13,}, hash \d+/);
  strictEqual(await space.etcdctl('main', 'get', 'owner'), 'owner\nmain\n');
  const kept = await space.kubectl(
    'get',
    'pvc',
    '-l',
    'etcd-ts.io/cluster=main,etcd-ts.io/released=true',
    '-o',
    'name',
  );
  strictEqual(kept.trim().split('\n').length, 2, 'the old and the refused volume are kept');
}

async function addMember(space: Workspace, leftover: string): Promise<void> {
  const used = await offerVolume(space, 'main', leftover);
  await space.kubectl('scale', 'etcdcluster/main', '--replicas=2');
  match(await space.reason('main', 'Degraded', 'VolumeNotEmpty'), REFUSAL);
  checkUnchanged(used, leftover);
}

async function refusedCluster(
  space: Workspace,
  cluster: string,
  leftover: string,
  spec: Json,
): Promise<void> {
  const used = await offerVolume(space, cluster, leftover);
  await create(space, cluster, spec);
  match(await space.reason(cluster, 'Progressing', 'VolumeNotEmpty'), REFUSAL);
  checkUnchanged(used, leftover);
  await space.kubectl('delete', 'etcdcluster', cluster, '--wait=false');
}

/** Nothing checks the volume before this image starts, and the old peer URLs look like its own. */
async function sameName(space: Workspace, leftover: string): Promise<void> {
  await offerVolume(space, 'other', leftover);
  await create(space, 'other', { image: { tag: `v${SERVER_VERSION}` } });
  await space.reason('other', 'Progressing', 'VolumeNotEmpty');
  deepStrictEqual(await space.voters('other'), []);
}

function checkUnchanged(directory: string, original: string): void {
  execFileSync('diff', ['--recursive', '--brief', original, directory]);
}

async function create(space: Workspace, cluster: string, spec: Json): Promise<void> {
  const storage = { size: '1Gi', storageClassName: `${space.namespace}-${cluster}` };
  await space.create(ours('EtcdCluster', cluster, { replicas: 1, storage, ...spec }));
}

/** For the next claim of `cluster`. Resolves with its directory. */
async function offerVolume(space: Workspace, cluster: string, content?: string): Promise<string> {
  offered += 1;
  const name = `static-${offered}`;
  const path = join(NODES_FOLDER, NODE, 'volumes', name);
  mkdirSync(path, { recursive: true });
  if (content !== undefined) execFileSync('cp', ['--archive', `${content}/.`, path]);
  await space.rig.kube.create('/api/v1/persistentvolumes', {
    metadata: { name },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      storageClassName: `${space.namespace}-${cluster}`,
      persistentVolumeReclaimPolicy: 'Retain',
      local: { path },
      nodeAffinity: onNode(NODE),
    },
  });
  return path;
}
