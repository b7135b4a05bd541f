// Goal: the threads of V8 and RocksDB yield to requests, and those that sync the log do not.
// Method: the priorities of a real member's threads. A failure means slow writes on a busy machine.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { constants, getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { PROGRAMS } from '../../support/programs.ts';

const mayLower =
  process.platform === 'linux' &&
  getPriority() < constants.priority.PRIORITY_LOW &&
  !/^Seccomp:\s*[12]/m.test(readFileSync('/proc/self/status', 'utf8'));

/** The names of the threads with a lower priority than the event loop's. */
async function loweredThreads(nodeFlags) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcd-ts-threads-'));
  const flags = ['listen-peer', 'listen-client', 'advertise-client'].map(
    (name) => `--${name}-urls=http://127.0.0.1:0`,
  );
  const child = spawn(process.execPath, [...nodeFlags, PROGRAMS.etcd, ...flags], { cwd });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
    rmSync(cwd, { recursive: true });
  });
  for await (const line of createInterface(child.stderr))
    if (line.includes('ready to serve client requests')) break;
  expect(getPriority(child.pid)).toBe(getPriority());
  return readdirSync(`/proc/${child.pid}/task`)
    .filter((id) => getPriority(Number(id)) > getPriority())
    .map((id) => readFileSync(`/proc/${child.pid}/task/${id}/comm`, 'utf8').trim())
    .map((name) => (/^(?:etcd|libuv|rocksdb)/.test(name) ? name : 'V8'))
    .sort();
}

const ROCKSDB = ['rocksdb:high', ...Array(3).fill('rocksdb:low')];

it.runIf(mayLower)('lowers the threads of V8 and RocksDB', async () => {
  expect(await loweredThreads([])).toEqual([...Array(5).fill('V8'), ...ROCKSDB]);
});

it.runIf(mayLower)("lowers none of libuv's threads when V8 has fewer", async () => {
  expect(await loweredThreads(['--v8-pool-size=1'])).toEqual(['V8', 'V8', ...ROCKSDB]);
});
