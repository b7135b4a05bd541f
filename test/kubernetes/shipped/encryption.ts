// The commands of docs/operator/encryption.md on a running cluster: encryption is switched on, the
// key is rotated, lost and found, and a time before the rotation is restored.
import { deepStrictEqual, doesNotMatch, match, ok, strictEqual } from 'node:assert';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { listAt, recordAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import { shellBlocks } from './examples.ts';
import { ours, STEP_MS, type Workspace } from './workspace.ts';

const KNOWN = 'a-known-value';

export async function runEncryption(space: Workspace): Promise<string> {
  const { kube, store, folder } = space.rig;
  const home = mkdtempSync(join(folder, 'age-'));
  const follow = (heading: string) =>
    space.shell(shellBlocks('encryption.md', heading).join(''), home);
  const publicKey = async (file: string) =>
    (await space.shell(`age-keygen -y ${file}`, home)).trim();
  const archive = { azure: await space.azure('log'), interval: '1s' };
  await space.create(
    ours('EtcdCluster', 'main', { replicas: 1, storage: { size: '1Gi' }, archive }),
  );
  // A backup that went to the member through this proxy would fail.
  const env = [
    { name: 'HTTPS_PROXY', value: '127.0.0.1:1' },
    { name: 'NO_PROXY', value: '.storage.svc' },
  ];
  const backup = {
    clusterName: 'main',
    bucket: { azure: await space.azure('saved') },
    pod: { env },
  };
  await space.create(ours('EtcdBackupSchedule', 'hourly', { schedule: '0 0 1 1 *', backup }));
  await space.condition('EtcdCluster', 'main', 'Archived');

  for (const heading of ['Keys', 'Backups', 'The archive']) await follow(heading);
  const offline = await publicKey('offline.key');
  const first = [await publicKey('etcd.key'), offline].sort().join();
  await awaitKeys(space, ['', first]);
  await space.etcdctl('main', 'put', 'secret', KNOWN);
  const time = new Date().toISOString();
  const schedule = recordAt(await kube.get(space.path('EtcdBackupSchedule', 'hourly')), 'spec');
  strictEqual(
    String((await space.backUp('now', recordAt(schedule, 'backup')))['recipients']),
    first,
  );
  await space.etcdctl('main', 'put', 'secret', 'later');
  await follow('Rotate a key');
  const keys = ['', first, [await publicKey('next.key'), offline].sort().join()];
  await awaitKeys(space, keys);

  const secret = `${space.core}/secrets/etcd-age`;
  await kube.patch(secret, { data: { 'etcd.key': null } });
  const pods = async () =>
    (await space.voters('main')).map((pod) => recordAt(pod, 'metadata')['uid']);
  const before = await pods();
  match((await space.plugin('restore', 'main', 'now', '--yes')).stderr, /wrong key/);
  deepStrictEqual(await pods(), before);
  await kube.patch(secret, {
    stringData: { found: readFileSync(join(home, 'offline.key'), 'utf8') },
  });
  await space.shell(`kubectl etcd-ts restore main --to-time=${time} --yes`);
  strictEqual(await space.etcdctl('main', 'get', 'secret'), `secret\n${KNOWN}\n`);
  await awaitKeys(space, keys, 2);

  const azurite = await store.azurite(kube);
  ok((await azurite.scan(`${space.namespace}/`, 'age-encryption.org')).length > 0);
  deepStrictEqual(await azurite.scan(`${space.namespace}/`, KNOWN), []);
  const told = await space.shell(
    'kubectl etcd-ts report main; find . -type f -exec zcat -f {} +; kubectl get events -o yaml; kubectl logs -l etcd-ts.io/role=voter --all-containers --tail=-1',
    mkdtempSync(join(folder, 'report-')),
  );
  match(told, /the archive is encrypted/);
  doesNotMatch(told, new RegExp(`AGE-SECRET|${KNOWN}|${azurite.credentials.AZURE_STORAGE_KEY}`));
  return '';
}

/** Until the status names these sets of recipients, of which the end needs only the last. */
export async function awaitKeys(
  space: Workspace,
  sets: readonly string[],
  rangeCount = 1,
): Promise<void> {
  await until(
    'the status names the keys',
    async () => {
      await pause(400);
      const archive = recordAt(await space.ready('main'), 'archive');
      deepStrictEqual(
        listAt(archive, 'keys').map((key) => [String(key['recipients']), 'until' in key]),
        sets.map((set, i) => [set, i < sets.length - 1]),
      );
      strictEqual(listAt(archive, 'restorable').length, rangeCount);
      return true;
    },
    STEP_MS / 2,
  );
}
