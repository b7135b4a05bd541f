// etcdctl still runs the commands that etcd 3.6 moved to etcdutl. A failure breaks backup and
// recovery scripts that were written for etcd 3.5.
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

const server = await ServerProcess.start();
const etcdctl = await Tool.make('etcdctl', [`--endpoints=${server.endpoint}`, '--dial-timeout=1m']);
afterAll(async () => {
  etcdctl.remove();
  await server.remove();
});

it('checks and restores a snapshot, and defragments a directory, with a warning', async () => {
  expect((await etcdctl.run(['snapshot', 'save', 'a b.db'])).status).toBe(0);
  const status = await etcdctl.run(['-w', 'json', 'snapshot', 'status', 'a b.db']);
  expect(JSON.parse(status.stdout)).toHaveProperty('totalSize');
  expect(status.stderr).toBe('Deprecated: Use `etcdutl snapshot status` instead.\n\n');
  const piped = `${etcdctl.commandLine} -w json snapshot status /dev/stdin <'a b.db' 2>/dev/null`;
  expect(String(execSync(piped, { cwd: etcdctl.directory }))).toBe(status.stdout);

  const flags = ['--name', 'b', '--initial-cluster=b=http://localhost:2380', '--skip-hash-check'];
  expect((await etcdctl.run(['snapshot', 'restore', 'a b.db', ...flags])).status).toBe(0);
  expect(existsSync(`${etcdctl.directory}/b.etcd/member/wal`)).toBe(true);

  await server.kill('SIGTERM');
  const defrag = await etcdctl.run(['defrag', '--data-dir', server.dataDir]);
  expect([defrag.status, defrag.stderr]).toEqual([0, expect.stringContaining('finished defrag')]);
});

it('fails as etcdutl does', async () => {
  const { status, stderr } = await etcdctl.run(['snapshot', 'status', 'missing.db']);
  expect([status, stderr]).toEqual([1, expect.stringMatching(/Error: .*missing.db/)]);
});
