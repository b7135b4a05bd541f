// Goal: a member shares its client port with --socket-reuse-port, and only then. Method: another
// listener on that port. A failure means that two members cannot take turns on an address.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ServerProcess } from '../../support/server-process.ts';

it.each([
  [['--socket-reuse-port'], 'listening'],
  [[], 'EADDRINUSE'],
])('beside a member with the flags %j, another listener gets %s', async (flags, outcome) => {
  const member = await ServerProcess.start(flags);
  onTestFinished(() => member.remove());
  const server = createServer();
  onTestFinished(() => void server.close());
  server.listen({ host: '127.0.0.1', port: member.clientPort, reusePort: true });
  const seen = await once(server, 'listening').then(
    () => 'listening',
    ({ code }) => code,
  );
  expect(seen).toBe(outcome);
});
