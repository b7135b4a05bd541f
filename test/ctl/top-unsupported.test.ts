// `etcdctl top` against a server without that service, as Go etcd is.

import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { Tool } from '../support/tool-process.ts';

it.each(['keys', 'prefixes', 'history'])('top %s says that it needs etcd-ts', async (form) => {
  const server = new Server();
  const bind = promisify(server.bindAsync.bind(server));
  const port = await bind('127.0.0.1:0', ServerCredentials.createInsecure());
  onTestFinished(() => server.forceShutdown());
  const etcdctl = await Tool.make('etcdctl');
  onTestFinished(() => etcdctl.remove());
  const timeouts = ['--dial-timeout=60s', '--command-timeout=60s'];
  const result = await etcdctl.run([`--endpoints=127.0.0.1:${port}`, ...timeouts, 'top', form]);
  expect(result).toMatchObject({ status: 4, stderr: expect.stringContaining('etcd-ts') });
});
