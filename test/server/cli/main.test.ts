// Goal: the etcd command itself leaves with etcd's exit codes and outputs, and ends by the signal
// it was told to. Method: the sources are run in processes of their own. A failure means that
// scripts and supervisors misread how we ended.

import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { PROGRAMS } from '../../support/programs.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const SIGNALS = pathToFileURL(resolve(ROOT, 'server/host/signals.ts')).href;

interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function etcd(args: readonly string[], environment: Record<string, string> = {}): Ended {
  const env = { PATH: process.env['PATH'] ?? '', ...environment };
  return spawnSync(process.execPath, [PROGRAMS.etcd, ...args], {
    env,
    encoding: 'utf8',
  });
}

function logLines(text: string): Record<string, unknown>[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line));
}

describe('etcd', () => {
  it('prints the four version lines of etcd, then its own', () => {
    const { status, stdout, stderr } = etcd(['--version']);
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(stdout).toMatch(
      /^etcd Version: 3\.7\.1\nGit SHA: \S+\nGo Version: node\d\S+\nGo OS\/Arch: \w+\/\w+\netcd-ts Version: \d+\.\d+\.\d+\S*\n$/,
    );
  });

  it('prints a bad flag before the usage', () => {
    const { status, stdout, stderr } = etcd(['--bad']);
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
    expect(stderr).toMatch(/^flag provided but not defined: -bad\nUsage:\n/);
  });

  it('logs why a configuration is refused', () => {
    const { status, stdout, stderr } = etcd(['--heartbeat-interval=0'], { ETCD_NAME: 'a' });
    expect({ status, stdout }).toEqual({ status: 1, stdout: '' });
    expect(logLines(stderr)).toMatchObject([
      { level: 'info', msg: 'recognized and used environment variable' },
      { level: 'info', msg: 'Running: ', args: ['etcd', '--heartbeat-interval=0'] },
      {
        level: 'warn',
        msg: 'failed to verify flags',
        error: '--heartbeat-interval must be >0 (set to 0ms)',
      },
    ]);
  });

  it('refuses outputs it cannot open and files it cannot read', () => {
    const output = etcd(['--log-outputs=/nowhere/x.log']);
    expect(output.status).toBe(1);
    expect(logLines(output.stderr).at(-1)?.['error']).toContain('couldn\'t open sink "/nowhere/x');
    const file = etcd([], { ETCD_CONFIG_FILE: '/nowhere/etcd.yml' });
    expect(file.status).toBe(1);
    expect(logLines(file.stderr).at(-1)).toMatchObject({
      error: 'open /nowhere/etcd.yml: no such file or directory',
    });
  });
});

describe('a member that could not serve', () => {
  it('is refused before it writes anything', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-main-'));
    const taken = createServer();
    await new Promise<void>((done) => taken.listen(0, '127.0.0.1', done));
    const address = taken.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    const free = ['--listen-peer-urls=http://127.0.0.1:0', `--data-dir=${folder}/data`];
    const addressUrl = `http://127.0.0.1:${port}`;
    const busy = [`--listen-client-urls=${addressUrl}`, `--advertise-client-urls=${addressUrl}`];
    const secure = [
      '--listen-client-urls=https://127.0.0.1:0',
      '--advertise-client-urls=https://127.0.0.1:0',
      '--cert-file=/nope.crt',
      '--key-file=/nope.key',
    ];
    for (const [flags, reason] of [
      [busy, `listen tcp 127.0.0.1:${port}: bind: address already in use`],
      [secure, 'cannot load TLS files: stat /nope.crt: no such file or directory'],
    ] as const) {
      const { status, stderr } = etcd([...free, ...flags]);
      expect(status).toBe(1);
      expect(stderr).toContain(reason);
      expect(existsSync(`${folder}/data`)).toBe(false);
    }
    await new Promise((done) => taken.close(done));
    const both = etcd([`--listen-peer-urls=${addressUrl}`, `--data-dir=${folder}/data`, ...busy]);
    expect(both.stderr).toContain('bind: address already in use');
    expect(existsSync(`${folder}/data`)).toBe(false);
    rmSync(folder, { recursive: true });
  });
});

describe('stopOnSignal', () => {
  it.each(['SIGTERM', 'SIGINT'] as const)(
    'takes two %s close together for one, stops in order and ends by it',
    async (signal) => {
      const script = `
import { stopOnSignal } from ${JSON.stringify(SIGNALS)};
const say = (text) => process.stdout.write(text + '\\n');
const logger = { info: (message, fields) => say(fields.signal), error: say };
stopOnSignal(logger, () => new Promise((done) => {
  process.once(${JSON.stringify(signal)}, () => { say('stopped'); done(); });
}));
setInterval(() => {}, 1000);
say('ready');
`;
      const args = ['--input-type=module', '-e', script];
      const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      let output = '';
      child.stdout.on('data', (part) => {
        output += String(part);
        // The second one comes while it stops.
        if (output.endsWith('ready\n') || /(?:terminated|interrupt)\n$/.test(output)) {
          child.kill(signal);
        }
      });
      const ended = await new Promise((done) => {
        child.on('close', (code, by) => done({ code, by }));
      });
      expect(ended).toEqual({ code: null, by: signal });
      expect(output).toBe(`ready\n${signal === 'SIGTERM' ? 'terminated' : 'interrupt'}\nstopped\n`);
    },
  );
});
