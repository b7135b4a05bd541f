// Goal: the tools write and read encrypted snapshots, and refuse a wrong key or a damaged file
// without leaving anything. Method: the programs, a real member, age and Go's etcdutl. A failure
// means a backup that others can read, or that its owner cannot.

import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { newKeyPair } from '../support/age-keys.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';
import { until } from '../support/until.ts';

const KNOWN = 'a known value ';
const GO_ETCDUTL = process.env['ETCDUTL_BIN'] ?? '';
const [backup, utl] = [await Tool.make('etcd-ts-backup'), await Tool.make('etcdutl')];
const pathOf = (name: string): string => join(utl.directory, name);
const [own, other] = [await newKeyPair(), await newKeyPair()];
const [KEY = '', WRONG = ''] = ['key', 'wrong'].map(
  (name) => `--age-identity-file=${pathOf(name)}`,
);
const BUCKET = `--bucket=file://${utl.directory}`;
const TO = `--age-recipient=${own.recipient}`;
const env = { TMPDIR: pathOf('tmp') };
const member = await ServerProcess.start([
  `--archive-url=file://${pathOf('archive')}`,
  '--archive-interval=100ms',
  `--archive-age-recipient=${own.recipient}`,
]);
let saved: { hash: number; sha256: string; recipients: string[] };

async function json(tool: Tool, ...args: string[]) {
  const { status, stdout, stderr } = await tool.run(args, { env });
  expect(status, stderr).toBe(0);
  return stdout.startsWith('{') ? JSON.parse(stdout) : undefined;
}

async function expectSaved(...args: string[]): Promise<void> {
  expect(await json(utl, 'hashkv', ...args, '-w', 'json')).toMatchObject({ hash: saved.hash });
}

beforeAll(async () => {
  mkdirSync(env.TMPDIR);
  writeFileSync(pathOf('key'), own.identity);
  writeFileSync(pathOf('wrong'), other.identity);
  await until('there is a base', () => member.output.includes('wrote a base'));
  await using client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  for (const key of 'abc') await client.kv.put(key, KNOWN.repeat(70_000));
  saved = await json(backup, 'save', 'saved', BUCKET, TO, `--endpoints=${member.endpoint}`);
  await member.kill('SIGTERM');
});

afterAll(async () => {
  await member.remove();
  for (const tool of [backup, utl]) tool.remove();
});

it('stores no plaintext, and restores with each tool', async () => {
  expect(saved.recipients).toEqual([own.recipient]);
  await json(utl, 'snapshot', 'save', 'stopped', `--data-dir=${member.dataDir}`, TO);
  await expectSaved('stopped', KEY);
  expect(spawnSync('grep', ['-r', KNOWN, utl.directory]).status).toBe(1);
  const restored = await json(
    backup,
    'restore',
    '--bump-revision=0',
    'saved',
    BUCKET,
    WRONG,
    KEY,
    '--directory=volume',
    `--sha256=${saved.sha256}`,
  );
  expect(restored.hash).toBe(saved.hash);
  await json(utl, 'snapshot', 'restore', 'saved', KEY, '--data-dir=one');
  await json(utl, 'restore', '--archive=archive', KEY, '--bump-revision=0', '--data-dir=two');
  for (const directory of ['one', 'two']) await expectSaved(directory);
  expect(member.output).toContain('cannot verify the encrypted archive');
});

it.runIf(existsSync(GO_ETCDUTL) && spawnSync('age', ['--version']).status === 0)(
  "is restored by age and Go's etcdutl, and reads what age wrote",
  async () => {
    const options = { cwd: utl.directory, stdio: 'pipe' } as const;
    execFileSync('age', ['-d', '-i', 'key', '-o', 'plain', 'saved'], options);
    execFileSync(GO_ETCDUTL, ['snapshot', 'restore', 'plain', '--data-dir=go'], options);
    await expectSaved('go');
    execFileSync('age', ['-r', own.recipient, '-o', 'theirs', 'plain'], options);
    await expectSaved('theirs', KEY);
  },
);

it.each([
  ['missing key', 'saved', []],
  ['wrong key', 'saved', [WRONG]],
  ['is damaged', 'cut', [KEY]],
])('refuses with "%s" and leaves nothing', async (words, name, keys) => {
  if (name === 'cut') {
    writeFileSync(pathOf('cut'), readFileSync(pathOf('saved')).subarray(0, -1));
    const base = readdirSync(pathOf('archive'), { recursive: true }).find((each) =>
      each.includes('.db.age'),
    );
    const path = pathOf(`archive/${base}`);
    truncateSync(path, statSync(path).size - 1);
  }
  const target = pathOf('refused');
  for (const [tool, ...args] of [
    [backup, 'restore', name, BUCKET, `--directory=${target}`],
    [utl, 'snapshot', 'restore', name, `--data-dir=${target}`, '--skip-hash-check'],
    [utl, 'snapshot', 'status', name],
    [utl, 'restore', '--archive=archive', `--data-dir=${target}`],
    [utl, 'archive', 'verify', '--archive=archive'],
  ] as const) {
    const { status, stdout, stderr } = await tool.run([...args, ...keys], { env });
    expect([status, stdout + stderr]).toEqual([1, expect.stringContaining(words)]);
    expect(stdout.includes('problem')).toBe(name === 'cut' && args[1] === 'verify');
    expect([existsSync(target), readdirSync(env.TMPDIR)]).toEqual([false, []]);
  }
});

it('takes an empty recipient for a mistake', async () => {
  const { stderr } = await backup.run([
    'save',
    'x',
    BUCKET,
    '--age-recipient=',
    `--endpoints=${member.endpoint}`,
  ]);
  expect(stderr).toContain('--age-recipient is empty');
});
