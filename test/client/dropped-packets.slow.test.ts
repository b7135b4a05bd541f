// Goal: a connection attempt that gets no answer is given up. Method: dropped-packets.ts in a
// network namespace of its own. A failure means minutes of errors after a member's restart, while
// the kernel repeats a SYN that a stale NAT entry swallows.
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { run } from '../support/run.ts';

const canFilter = spawnSync('unshare', ['--net', 'iptables', '--list']).status === 0;

it.skipIf(!canFilter)('all callers connect anew', { timeout: 180_000 }, async () => {
  const script = `${import.meta.dirname}/dropped-packets.ts`;
  const alone = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const args = [...alone, process.execPath, script];
  const { stdout, stderr } = await run('unshare', args, { timeoutMs: 170_000 });
  expect(stdout, stderr).toBe('peers ok\nclient ok\netcdctl ok\noperator ok\n');
});
