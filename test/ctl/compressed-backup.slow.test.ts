// Goal: compressed backups and archives restore to the member's data with every tool, also with
// encryption, and gzip opens them. Method: the programs, and a member that is restarted with other
// settings. A failure means a backup that its owner cannot restore.

import { mkdirSync, readdirSync, readFileSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { withinRoom } from '../../ctl/backup/disk-room.ts';
import { newKeyPair } from '../support/age-keys.ts';
import { TestCluster } from '../support/cluster.ts';
import { Pods } from '../support/pods.ts';
import { Tool } from '../support/tool-process.ts';
import { until } from '../support/until.ts';

const [backup, utl] = [await Tool.make('etcd-ts-backup'), await Tool.make('etcdutl')];
const pathOf = (name) => join(utl.directory, name);
const own = await newKeyPair();
const KEY = `--age-identity-file=${pathOf('key')}`;
const BUCKET = `--bucket=file://${utl.directory}`;
const env = { TMPDIR: pathOf('tmp') };
const cluster = await TestCluster.start({
  size: 1,
  args: [
    `--archive-url=file://${pathOf('archive')}`,
    '--archive-interval=100ms',
    '--archive-compress',
  ],
});
const member = cluster.member('a');
const saved = {};
const archived = (end) =>
  readdirSync(pathOf('archive'), { recursive: true })
    .filter((name) => name.endsWith(end))
    .map((name) => pathOf(`archive/${name}`));

async function json(tool, ...args) {
  const { status, stdout, stderr } = await tool.run(args, { env });
  expect(status, stderr).toBe(0);
  return stdout.startsWith('{') ? JSON.parse(stdout) : undefined;
}

async function expectSaved(...args) {
  expect(await json(utl, 'hashkv', ...args, '-w', 'json')).toMatchObject({
    hash: saved.plain.hash,
  });
}

beforeAll(async () => {
  mkdirSync(env.TMPDIR);
  writeFileSync(pathOf('key'), own.identity);
  const pods = new Pods();
  let pod = 0;
  const write = async (count) => {
    for (const end = pod + count; pod < end; pod++) {
      await member.client.kv.put(pods.key(pod), pods.value(pod));
    }
  };
  await member.whenLogged('verified a base');
  await write(100);
  await member.stop();
  member.addFlag('--archive-compress=false');
  await cluster.restart(member);
  // Enough for the next base to be streamed.
  await write(800);
  await member.stop();
  member.addFlag('--archive-compress');
  member.addFlag(`--archive-age-recipient=${own.recipient}`);
  member.addFlag(`--archive-age-identity-file=${pathOf('key')}`);
  await cluster.restart(member);
  await until('a second base', () => member.log.split('verified a base').length > 2);
  await write(100);
  const save = ['--compress', BUCKET, `--endpoints=${member.endpoint}`];
  saved.plain = await json(backup, 'save', 'plain', ...save);
  saved.sealed = await json(backup, 'save', 'sealed', ...save, `--age-recipient=${own.recipient}`);
  await member.stop();
});

afterAll(async () => {
  await cluster.close();
  for (const tool of [backup, utl]) tool.remove();
});

it.each(['plain', 'sealed'])('restores the %s backup with each tool', async (name) => {
  expect(statSync(pathOf(name)).size).toBe(saved[name].sizeBytes);
  expect(saved[name].sizeBytes).toBeLessThan(4e6);
  await expectSaved(name, KEY);
  await json(utl, 'snapshot', 'restore', name, KEY, `--data-dir=${name}.dir`);
  await expectSaved(`${name}.dir`);
  const into = [`--directory=${name}.volume`, `--sha256=${saved[name].sha256}`];
  expect(
    (await json(backup, 'restore', name, BUCKET, KEY, '--bump-revision=0', ...into)).hash,
  ).toBe(saved.plain.hash);
});

it('restores an archive whose settings have changed, from each base', async () => {
  for (const end of ['.db.gz', '.log.gz', '.log', '.db.gz.age', '.log.gz.age']) {
    expect(archived(end), end).not.toEqual([]);
  }
  const heads = archived('.json').filter((name) => name.includes('/head/'));
  expect(JSON.parse(readFileSync(heads.sort().at(-1), 'utf8')).format).toBe(5);
  await json(utl, 'restore', '--archive=archive', KEY, '--bump-revision=0', '--data-dir=end');
  await expectSaved('end');
  await json(
    utl,
    'restore',
    '--archive=archive',
    '--to-revision=800',
    '--bump-revision=0',
    '--data-dir=earlier',
  );
  expect((await json(utl, 'hashkv', 'earlier', '-w', 'json')).hashRevision).toBe(800);
});

it('holds snapshots that gzip opens', async () => {
  for (const [i, file] of [pathOf('plain'), ...archived('.db.gz')].entries()) {
    writeFileSync(pathOf(`opened-${i}`), gunzipSync(readFileSync(file)));
    await json(utl, 'snapshot', 'restore', `opened-${i}`, `--data-dir=opened-${i}.dir`);
  }
});

it('refuses a cut file, and one above the quota, and leaves nothing', async () => {
  writeFileSync(pathOf('cut'), readFileSync(pathOf('plain')).subarray(0, -9));
  const before = readdirSync(utl.directory);
  for (const [tool, args, words] of [
    [utl, ['snapshot', 'restore', 'cut', '--data-dir=no'], 'cut is damaged'],
    [backup, ['restore', 'cut', BUCKET, `--directory=${pathOf('no')}`], 'cut is damaged'],
    [
      backup,
      ['restore', 'plain', BUCKET, `--directory=${pathOf('no')}`, '--quota-bytes=8000000'],
      'quota',
    ],
  ]) {
    const { status, stderr } = await tool.run(args, { env });
    expect([status, stderr]).toEqual([1, expect.stringContaining(words)]);
    expect(stderr).not.toContain('    at ');
  }
  expect(readdirSync(utl.directory)).toEqual(before);
});

it('stops unpacking at the quota, before it has read the end of the file', async () => {
  writeFileSync(pathOf('endless'), gzipSync(Buffer.alloc(64e6)).subarray(0, -9));
  const args = [
    'restore',
    'endless',
    BUCKET,
    `--directory=${pathOf('no')}`,
    '--quota-bytes=8000000',
  ];
  const { status, stderr } = await backup.run(args, { env });
  expect([status, stderr]).toEqual([1, expect.stringContaining('unpacks to more than the quota')]);
});

it('stops unpacking where the disk ends', async () => {
  const { bavail, bsize } = statfsSync(utl.directory);
  const chunks = Array.from({ length: 8 }, () => ({ length: (bavail * bsize) / 5 }));
  let count = 0;
  const unpack = async () => {
    for await (const _ of withinRoom(utl.directory, 2, chunks)) count++;
  };
  await expect(unpack()).rejects.toThrow('the unpacked snapshot needs more');
  expect(count).toBe(2);
});
