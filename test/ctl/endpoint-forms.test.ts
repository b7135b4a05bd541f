// etcdctl takes endpoints as etcd's guides and users' scripts write them. A failure means a script
// that works with Go's etcdctl and not with ours.
import { afterAll, expect, it } from 'vitest';
import { ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

const [server, etcdctl] = await Promise.all([ServerProcess.start(), Tool.make('etcdctl')]);
afterAll(async () => {
  etcdctl.remove();
  await server.remove();
});

it.each([
  [':PORT', 'endpoint status'],
  ['http://[127.0.0.1]:PORT', 'member list'],
  ['127.0.0.1:PORT,', 'member list'],
  ['127.0.0.1:PORT, http://', 'member list'],
  ['HTTP://user:secret@127.0.0.1:PORT?x', 'member list'],
])('reaches the member at "%s" for %s', async (form, command) => {
  const endpoints = form.replace('PORT', String(server.clientPort));
  const flags = [`--endpoints=${endpoints}`, '--dial-timeout=1m', '--command-timeout=1m'];
  const { status, stderr } = await etcdctl.run([...flags, ...command.split(' ')]);
  expect([status, stderr]).toEqual([0, '']);
});

it('reports an empty entry as unhealthy, beside the health of the others', async () => {
  const flags = [`--endpoints=${server.endpoint},`, '--command-timeout=1m'];
  const { status, stdout, stderr } = await etcdctl.run([...flags, 'endpoint', 'health']);
  expect(status).toBe(1);
  expect(stdout + stderr).toContain(`${server.endpoint} is healthy`);
  expect(stderr).toMatch(/ is unhealthy: .*bad endpoint ""/);
});
