// Commands without a deadline wait for their member. They must say why they cannot connect, also
// when the reason has not changed since their first attempt.
import { expect, it, onTestFinished } from 'vitest';
import { ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

it('says that the member expects TLS', async () => {
  const member = await ServerProcess.start(['--auto-tls'], 'https');
  onTestFinished(() => member.remove());
  const ctl = await Tool.make('etcdctl', ['--endpoints', member.endpoint]);
  onTestFinished(() => ctl.remove());
  const check = async (command: string) => {
    const running = ctl.start(command.split(' '));
    let said = '';
    running.process.stderr.on('data', (part) => {
      said += part;
    });
    try {
      await expect.poll(() => said, { timeout: 60_000 }).toMatch(/waiting for a connection.*TLS/);
    } finally {
      await running.stop('SIGKILL');
    }
  };
  await Promise.all(['snapshot save backup.db', 'watch key'].map(check));
});
