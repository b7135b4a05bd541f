// Goal: a failed CI run can be repeated from its commit, and its last lines name the cause. Method:
// .ci/run in a repository of its own, with a stand-in for npm. A failure means a red run that
// nobody can explain.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { PART_STEPS } from '../choose-steps.ts';
import { ROOT } from '../support/paths.ts';

const NPM = `#!/bin/sh
echo "npm $*"
case "$*" in *--priorities*) ;; *) exit 0 ;; esac
echo 'seed 7 failed: leases 1 never end'
echo 'replay: sim --seed 7'
seq 100
exit 1
`;

let folder: string;

function commit(message: string, date: string = '2026-01-01T00:00:00Z') {
  const who = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const args = [...who, '-c', 'commit.gpgsign=false', 'commit', '-q', '--allow-empty'];
  execFileSync('git', [...args, '-m', message], {
    cwd: folder,
    env: { ...process.env, GIT_COMMITTER_DATE: date },
  });
}

function ci(settings: Record<string, string>) {
  const env = { PATH: `${folder}:${process.env.PATH}`, ...settings };
  const { status, stdout, stderr } = spawnSync(join(folder, '.ci/run'), { env, encoding: 'utf8' });
  return {
    status,
    stderr,
    lines: stdout.trim().split('\n'),
    seed: /--seeds (\d+)/.exec(stdout)?.[1],
  };
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-ci-'));
  cpSync(join(ROOT, '.ci'), join(folder, '.ci'), { recursive: true });
  symlinkSync(join(ROOT, 'test'), join(folder, 'test'));
  writeFileSync(join(folder, 'npm'), NPM, { mode: 0o755 });
  execFileSync('git', ['init', '-q'], { cwd: folder });
  commit('first');
});

afterEach(() => rmSync(folder, { recursive: true }));

it('ends with the cause of a failure, and how to repeat it', () => {
  // As on a busy machine, the output of a step is copied after the step has ended.
  const tee = `#!/bin/sh\nsleep 0.3\nPATH='${process.env.PATH}' exec tee "$@"\n`;
  writeFileSync(join(folder, 'tee'), tee, { mode: 0o755 });
  const { status, lines } = ci({ CI_ONLY: 'sim-priorities client', SEED: '5' });
  expect(status).toBe(1);
  expect(lines.slice(-4)).toEqual([
    'seed 7 failed: leases 1 never end',
    'replay: sim --seed 7',
    'ci: in 0 minutes, with SEED=5; failed: sim-priorities',
    '1 passed, 1 failed',
  ]);
});

it('takes the same seed in each run of a commit, and another for the next commit', () => {
  const { status, seed } = ci({ CI_ONLY: 'sim-quotas' });
  expect([status, seed]).toEqual([0, expect.stringMatching(/^\d+$/)]);
  expect(ci({ CI_ONLY: 'sim-quotas' }).seed).toBe(seed);
  commit('second');
  expect(ci({ CI_ONLY: 'sim-quotas' }).seed).not.toBe(seed);
  expect(ci({ CI_ONLY: 'sim-quotas', SEED: `${seed}` }).seed).toBe(seed);
});

it.each(['x', '-1', '08', '1234567890'])('refuses the seed %s', (seed) => {
  const { status, stderr } = ci({ CI_ONLY: 'sim-quotas', SEED: seed });
  expect([status, stderr]).toEqual([2, expect.stringContaining('SEED is a number')]);
});

it('runs the steps of the chosen part, and leaves out what they include', () => {
  const CI_SKIP = 'packages etcd get-kubernetes workflows';
  const { status, lines } = ci({ CI_PART: '3', CI_SKIP });
  const passed = lines.flatMap((line) => /^passed: (\S+)/.exec(line)?.[1] ?? []);
  expect(status).toBe(0);
  expect(passed).toEqual(
    expect.arrayContaining(['test', 'long', 'sim', 'crash', 'robustness-short']),
  );
  for (const name of ['crash-short', 'robustness', 'kind']) expect(passed).not.toContain(name);
  expect(ci({ CI_PART: '99', CI_SKIP }).status).toBe(2);
});

it('runs the steps of a changed folder, and only those of the hash without a history', () => {
  const CI_SKIP = 'packages etcd get-kubernetes go-tests go-integration workflows';
  mkdirSync(join(folder, 'server/raft'), { recursive: true });
  writeFileSync(join(folder, 'server/raft/raft.ts'), '');
  execFileSync('git', ['add', 'server'], { cwd: folder });
  commit('second', '2026-01-02T00:00:00Z');
  commit('third', '2026-01-02T01:00:00Z');
  const expectChoice = (changed: string): readonly string[] => {
    const { stderr, lines } = ci({ CI_SKIP });
    expect(stderr).toContain(`changed: ${changed}`);
    const listed = (label: string): string[] =>
      new RegExp(`${label}.*: (.*)`).exec(stderr)?.[1].split(' ') ?? [];
    const chosen = [...listed('for these'), ...listed('by the hash')].filter(
      (name) => name !== 'none',
    );
    const ran = lines.flatMap((line) => /^(?:passed|FAILED): (\S+)/.exec(line)?.[1] ?? []);
    expect(ran).toEqual(expect.arrayContaining(['test', 'long']));
    const numbered = ran.filter((name) => PART_STEPS.some((step) => step.name === name));
    expect(numbered.sort()).toEqual(chosen.sort());
    return chosen;
  };
  expect(expectChoice('server/raft\n')).toContain('sim');
  rmSync(join(folder, '.git'), { recursive: true });
  expect(expectChoice('no folder')).not.toEqual([]);
});
