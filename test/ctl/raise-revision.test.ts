// Goal: raising the revision of a stopped member loses nothing, whether it succeeds, fails or was
// interrupted. Method: the program on the data directory of the real server, which was killed. A
// failure means that the recovery of a quorum destroys the last copy of the data.
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { raisedRevision } from '../../lib/base/revision-raise.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

it('a member goes on with its keys, leases and IDs, at a raised revision', async () => {
  const [server, tool] = await Promise.all([ServerProcess.start(), Tool.make('etcd-ts-backup')]);
  const volume = mkdtempSync(join(tmpdir(), 'etcd-ts-raise-'));
  const client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  onTestFinished(async () => {
    client.close();
    await server.remove();
    tool.remove();
    rmSync(volume, { recursive: true });
  });
  symlinkSync(server.dataDir, join(volume, 'data'));
  const raise = tool.with(
    'raise-revision',
    `--directory=${volume}`,
    `--peer-url=http://127.0.0.1:${server.peerPort}`,
    `--scratch=${volume}`,
  );
  const { id: lease } = await client.leases.grant(600);
  const { header: before } = await client.kv.put('a', 'A', { lease });
  expect((await raise.run(['--bump-revision=1000'])).stderr).toContain('the member is running');
  await server.kill();
  expect((await raise.run(['--bump-revision=0'])).stderr).toContain('must not be 0');
  expect((await raise.run(['--bump-revision=1000'])).stdout).toBe('{"revision":1002}\n');
  // As a crash between the two renames leaves it, after etcd was started on it once more.
  for (const name of ['replaced', 'raised']) mkdirSync(join(volume, name));
  renameSync(join(server.dataDir, 'member'), join(volume, 'raised/member'));
  mkdirSync(join(server.dataDir, 'member'));
  expect((await raise.run(['--bump-revision=1000'])).stdout).toBe('{"revision":2002}\n');
  await server.restart();
  expect(await client.kv.get('a')).toMatchObject({
    header: { revision: 2002, clusterId: before?.clusterId, memberId: before?.memberId },
    kvs: [{ modRevision: 2, lease }],
  });
  await expect(client.kv.get('a', { revision: 2 })).rejects.toMatchObject({ code: 'compacted' });
  await server.kill();
  const ofClock = raisedRevision(0, Date.now());
  const { revision } = JSON.parse((await raise.run([])).stdout);
  expect(revision).toBeGreaterThanOrEqual(ofClock);
  await server.restart();
  expect((await client.kv.get('a')).header?.revision).toBe(revision);
});
