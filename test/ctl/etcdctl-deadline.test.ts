// A command that is no stream ends after --command-timeout, and one that is meant to last outlives
// it. A failure is a script that hangs, or a lock that an outage ends.
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/free-ports.ts';
import { Tool } from '../support/tool-process.ts';

async function withoutMember(): Promise<Tool> {
  const [port] = await freePorts(1);
  const flags = [`--endpoints=127.0.0.1:${port}`, '--command-timeout=100ms'];
  const tool = await Tool.make('etcdctl', flags);
  onTestFinished(() => tool.remove());
  return tool;
}

it.each([
  ...['lease list', 'lease timetolive 1', 'lease keep-alive --once 1', 'txn', 'check perf'],
  ...['user list', 'user add a:b', 'role add a', 'role grant-permission a read k', 'top prefixes'],
])('%s gives up', async (command) => {
  const tool = await withoutMember();
  const { stderr } = await tool.run(command.split(' '), { stdin: '\nput a b\n\n\n' });
  expect(stderr).toMatch(/^Error: context deadline exceeded/);
});

it.each(['lock a', 'elect a b', 'watch a', 'lease keep-alive 1', 'make-mirror 127.0.0.1:1'])(
  '%s goes on waiting',
  async (command) => {
    const running = (await withoutMember()).start(command.split(' '));
    onTestFinished(async () => void (await running.stop('SIGKILL')));
    let said = '';
    running.process.stderr.on('data', (part) => {
      said += part;
    });
    await expect.poll(() => said, { timeout: 60_000 }).toMatch(/waiting for a connection/);
  },
);
