// etcdctl's limit, quota and top users against a real member, through kill -9, a restore and the
// swap back to Go etcd.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { addTenants, clientAs } from '../server/tenants/shared-etcd.ts';
import { Tool } from '../support/tool-process.ts';
import { EtcdctlRig } from './etcdctl-rig.ts';

it('sets, shows, keeps and removes limits and quotas', async () => {
  const rig = await EtcdctlRig.start(['--bcrypt-cost=4']);
  const etcdutl = await Tool.make('etcdutl');
  onTestFinished(() => rig.remove().then(() => etcdutl.remove()));
  const { server } = rig;
  await addTenants(clientAs('root', server.endpoint));
  const out = (line, user = 'root') => rig.out([`--user=${user}:PASSWORD`, ...line.split(' ')]);
  const error = async (line) =>
    (await rig.failure(['--user=root:PASSWORD', ...line.split(' ')]))[1];
  await out('limit set role noisy --requests-per-second 500 --bytes-per-second 1.5MB');
  await out('limit set role noisy --leases 7');
  await out('quota set /noisy/ --max-bytes 1KiB --max-keys 1');
  await out('put /noisy/a 12', 'noisy');
  expect(await out('top users --duration 10ms')).toMatch(/"noisy" . +0.0 /);
  expect(await error('quota set /a --max-keys 1.5')).toContain('must be a whole number');
  expect(await error('limit set noisy --leases 1')).toContain('"user NAME" or "role NAME"');
  expect(await error('quota remove /other/')).toContain('has no quota');

  await server.restart();
  const snapshot = join(etcdutl.directory, 'snapshot.db');
  await error(`snapshot save ${snapshot}`);
  await server.kill();
  rmSync(server.dataDir, { recursive: true });
  expect(
    (await etcdutl.run(['snapshot', 'restore', snapshot, '--data-dir', server.dataDir])).status,
  ).toBe(0);
  await server.restart();
  expect(await error('put /noisy/b 1')).toContain(
    'Error: etcdserver: quota exceeded: prefix "/noisy/" is limited to 1 keys',
  );
  expect(await out('limit list')).toMatch(/role . "noisy" . +500 . +1.5 MB . +- . +7 /);
  expect(JSON.parse(await out('quota list -w json'))).toMatchObject([
    { maxBytes: 1024, usedBytes: 10 },
  ]);

  const swapBack = () =>
    server.kill('SIGTERM').then(() => etcdutl.run(['swap-back', '--data-dir', server.dataDir]));
  expect((await swapBack()).stderr).toContain('etcdctl quota remove --all');
  await server.restart();
  await out('quota remove --all');
  await out('limit remove role noisy');
  expect(await out('limit list')).not.toContain('noisy');
  expect((await swapBack()).status).toBe(0);
});
