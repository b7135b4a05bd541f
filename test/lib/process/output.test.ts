// Goal: a program whose reader has left ends silently by SIGPIPE, as others do, and one whose
// output is full says so and fails. Method: each program prints its help to a pipe without a
// reader, and to a full device. A failure means that
// `| head -1` ends in a stack trace, or that a script takes a file that lacks its end for a whole one.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';

const ROOT = resolve(import.meta.dirname, '../../..');
const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-output-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const PROGRAMS: readonly (readonly [name: string, command: readonly string[]])[] = [
  ['etcd', ['server/cli/main.ts', '--help']],
  ['etcdctl', ['ctl/etcdctl.ts', '--help']],
  ['etcdutl', ['ctl/etcdutl.ts', '--help']],
  ['the operator', ['operator/cli/main.ts', '--help']],
];

/** Descriptor 5 is the end for writing of a pipe that nobody reads. */
const TO_NOBODY = 'mkfifo "$0" && exec 4<>"$0" 5>"$0" 4>&- && rm "$0" && exec "$@" >&5 5>&-';

const PRINT = `import { flushOutput, writeOut } from ${JSON.stringify(resolve(ROOT, 'lib/process/output.ts'))};
const big = new Uint8Array(200_000).fill(120);
writeOut(['a', big, '\\n']);
writeOut(Array.from({ length: 300_000 }, () => 'b'));
await flushOutput();
process.exit(0);`;

function run(
  shell: string,
  command: readonly string[],
): { readonly status: number | null; readonly signal: string | null; readonly stderr: string } {
  const args = [process.execPath, ...command];
  const { status, signal, stderr } = spawnSync('sh', ['-c', shell, join(directory, 'f'), ...args], {
    cwd: ROOT,
    encoding: 'utf8',
    timeout: 25_000,
  });
  return { status, signal, stderr };
}

describe('a program', () => {
  it.each(PROGRAMS)('ends by SIGPIPE when its reader has left: %s', (_, command) => {
    const { stderr, ...end } = run(TO_NOBODY, command);
    expect(end).toEqual({ status: null, signal: 'SIGPIPE' });
    expect(stderr).not.toMatch(/Error|^ +at /m);
  });

  it('fails with the reason when its output is full', () => {
    const stderr = 'Error: write /dev/stdout: no space left on device\n';
    const end = run('exec "$@" >/dev/full', ['ctl/etcdctl.ts', '--help']);
    expect(end).toEqual({ status: 1, signal: null, stderr });
  });
});

describe('output', () => {
  const eval_ = ['--input-type=module', '-e', PRINT];

  it('arrives whole, in order, however many pieces it has', () => {
    const file = join(directory, 'whole');
    expect(run(`exec "$@" >"${file}"`, eval_)).toMatchObject({ status: 0, stderr: '' });
    const text = readFileSync(file, 'utf8');
    expect(text).toBe(`a${'x'.repeat(200_000)}\n${'b'.repeat(300_000)}`);
  });

  it('is not taken for whole when a file takes only a part of it', () => {
    // The system cuts the first write at the limit, and refuses the second.
    const limited = `trap '' XFSZ; ulimit -f 100; exec "$@" >"${join(directory, 'part')}"`;
    const stderr = 'Error: write /dev/stdout: file too large\n';
    expect(run(limited, eval_)).toEqual({ status: 1, signal: null, stderr });
  });
});
