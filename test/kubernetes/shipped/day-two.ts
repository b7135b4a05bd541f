// What a cluster meets after its first day: policies of its namespace, changed Secrets, a database
// that fills twice, and the uninstall.
import { match, ok, rejects, strictEqual } from 'node:assert';
import { randomBytes } from 'node:crypto';
import { listAt, recordAt } from '../../../operator/kube/decode.ts';
import { seconds, until } from '../../support/until.ts';
import { shellBlocks } from './examples.ts';
import { PLAIN_TEXT } from './features.ts';
import { connect, endpointsOf } from './traffic.ts';
import { ours, STEP_MS, type Workspace } from './workspace.ts';

const ONE = { replicas: 1, storage: { size: '1Gi' }, tls: PLAIN_TEXT };
const AUTH = { enabled: true, rootSecretRef: { name: 'etcd-root' } };

/** Also restores the last time that the status shows from before a restore in place. */
export async function runLimitRange(space: Workspace): Promise<string> {
  const limit = {
    type: 'Container',
    max: { cpu: '900m', memory: '1Gi' },
    min: { memory: '150Mi' },
    defaultRequest: { cpu: '20m', memory: '150Mi' },
  };
  await space.rig.kube.create(`${space.core}/limitranges`, {
    metadata: { name: 'small' },
    spec: { limits: [limit] },
  });
  await space.create(ours('EtcdCluster', 'main', { ...ONE, archive: await archiveOf(space) }));
  await space.ready('main');
  await space.kubectl('wait', 'pod', '--all', '--for=condition=Ready', '--timeout=0');
  const bucket = { s3: await space.s3({ bucket: 'etcd-backups' }) };
  await space.create(ours('EtcdBackup', 'empty', { clusterName: 'main', bucket }));
  await space.condition('EtcdBackup', 'empty', 'Ready');
  await space.condition('EtcdCluster', 'main', 'Archived');
  await space.etcdctl('main', 'put', 'later', 'yes');
  await space.shell('kubectl etcd-ts restore main empty --yes');
  strictEqual(await space.etcdctl('main', 'get', 'later'), '');
  const status = await space.condition('EtcdCluster', 'main', 'Archived');
  const end = listAt(recordAt(status, 'archive'), 'restorable')[0]?.['until'];
  await space.shell(`kubectl etcd-ts restore main --to-time=${end} --yes`);
  strictEqual(await space.etcdctl('main', 'get', 'later'), 'later\nyes\n');
  return '';
}

export async function runChangedSecrets(space: Workspace): Promise<string> {
  const change = (name: string, stringData: unknown) =>
    space.rig.kube.patch(`${space.core}/secrets/${name}`, { stringData });
  const logIn = async (password: string): Promise<unknown> => {
    const access = { space, cluster: 'main', credentials: { user: 'root', password } };
    const client = connect(access, await endpointsOf(access));
    return await client.kv.get('any').finally(() => client.close());
  };
  await space.secret('etcd-root', { password: 'old' });
  const archive = await archiveOf(space);
  await space.create(ours('EtcdCluster', 'main', { ...ONE, auth: AUTH, archive }));
  await space.ready('main');
  await space.condition('EtcdCluster', 'main', 'Archived');

  const sinceMs = performance.now();
  await change('etcd-root', { password: 'new' });
  await change('s3-keys', { AWS_SECRET_ACCESS_KEY: 'mistyped' });
  match(await space.reason('main', 'Archived', 'ArchiveBehind'), /is denied access/);
  const reported = seconds(performance.now() - sinceMs);
  await change('s3-keys', space.rig.store.keys);
  await space.condition('EtcdCluster', 'main', 'Archived');
  await until('the new password works', () => logIn('new'), STEP_MS / 2);
  await rejects(logIn('old'), /authentication failed/);
  return `wrong keys reported after ${reported}`;
}

export async function runFullTwice(space: Workspace): Promise<string> {
  const spec = {
    ...ONE,
    options: { quotaBackendBytes: '32Mi' },
    maintenance: { noSpaceRemedy: true },
  };
  await space.create(ours('EtcdCluster', 'main', spec));
  await space.ready('main');
  const access = { space, cluster: 'main' };
  const client = connect(access, await endpointsOf(access));
  const fill = async (): Promise<void> => {
    for (let count = 0; count < 200; count++) await client.kv.put('one', randomBytes(1_000_000));
  };
  const blocked: string[] = [];
  try {
    while (blocked.length < 2) {
      await rejects(fill(), /database space exceeded/);
      const sinceMs = performance.now();
      await until('writes are accepted again', () => client.kv.put('small', ''), STEP_MS / 2);
      blocked.push(seconds(performance.now() - sinceMs));
    }
  } finally {
    client.close();
  }
  return `writes were refused for ${blocked.join(' and ')}`;
}

export async function runUninstall(space: Workspace): Promise<string> {
  await space.secret('etcd-root', { password: 'root' });
  await space.create(ours('EtcdCluster', 'main', { ...ONE, auth: AUTH }));
  await space.create(ours('EtcdUser', 'shop', { clusterName: 'main' }));
  await space.condition('EtcdUser', 'shop', 'Ready');
  try {
    await space.shell(shellBlocks('install.md', 'Uninstalling').join(''));
    // Another procedure may have installed the CRD of Kamaji.
    const left = await space.kubectl('get', 'crds,pods', '--output=name');
    strictEqual(left.replace(/^.*\.kamaji\.clastix\.io\n/m, ''), '');
    ok((await space.kubectl('get', 'pvc', '--output=name')).includes('data-main-'));
  } finally {
    await space.rig.kubectl.installOperator();
  }
  return '';
}

async function archiveOf(space: Workspace): Promise<unknown> {
  return { s3: await space.s3({ bucket: 'etcd-archive' }), interval: '1s', verify: false };
}
