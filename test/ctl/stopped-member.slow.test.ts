// The tools that read a stopped member, on a directory whose store is behind its Raft log, as after
// a power cut. A failure means that an acknowledged write is missing, and that nobody is told.

import * as fs from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TestCluster } from '../support/cluster.ts';
import { flipBit } from '../support/faulty-disk.ts';
import { mustRun } from '../support/run.ts';
import { Tool } from '../support/tool-process.ts';
import { retried } from '../support/until.ts';

const LOGGED_WRITES = 50;

let utl: Tool;
let cluster: TestCluster;
let wanted: { revision: number; hash: number };
let copies = 0;

beforeAll(async () => {
  utl = await Tool.make('etcdutl');
  cluster = await TestCluster.start({ size: 1 });
  const member = cluster.member('a');
  const rocks = `${member.dataDir}/member/rocks`;
  fs.cpSync(`${member.dataDir}/member/wal`, `${cluster.root}/old-wal`, { recursive: true });
  for (const key of ['NEEDLE', 'other']) await member.client.kv.put(key, key.repeat(5000));
  await member.stop();
  await cluster.restart(member);
  await member.stop();
  fs.cpSync(rocks, `${cluster.root}/old`, { recursive: true });
  await cluster.restart(member);
  const { id } = await member.client.leases.grant(600);
  for (let i = 0; i < LOGGED_WRITES; i++) await member.client.kv.put(`k${i}`, 'v', { lease: id });
  const revision = await cluster.compareHashes();
  wanted = { revision, hash: (await member.hashKv(revision)).hash };
  await member.kill();
  fs.rmSync(rocks, { recursive: true });
  fs.renameSync(`${cluster.root}/old`, rocks);
});

afterAll(async () => {
  await cluster.close();
  utl.remove();
});

function copy(): string {
  const dataDir = `${utl.directory}/${copies++}`;
  fs.cpSync(cluster.member('a').dataDir, dataDir, { recursive: true });
  return dataDir;
}

async function contentOf(path: string, ...flags: string[]): Promise<typeof wanted> {
  const { stdout, stderr } = await utl.run(['hashkv', path, '-w', 'json', ...flags]);
  expect(stdout, stderr).not.toBe('');
  const { hash, hashRevision } = JSON.parse(stdout);
  return { hash, revision: hashRevision };
}

const save = (command: string, dataDir: string, ...flags: string[]) =>
  utl.run(['snapshot', command, `${dataDir}.db`, `--data-dir=${dataDir}`, ...flags]);

it.each(['save', 'salvage'])('snapshot %s applies the log, wherever it is', async (command) => {
  const dataDir = copy();
  await save(command, dataDir);
  expect(await contentOf(`${dataDir}.db`)).toEqual(wanted);

  fs.renameSync(`${dataDir}/member/wal`, `${dataDir}.wal`);
  fs.rmSync(`${dataDir}.db`);
  await save(command, dataDir, `--wal-dir=${dataDir}.wal`);
  expect(await contentOf(`${dataDir}.db`)).toEqual(wanted);
  expect(fs.readdirSync(utl.directory).join()).not.toMatch(/etcd-store|\.part/);
});

it.each(['ours', 'Go etcd'])(
  'only a salvage reads a member of %s without its log',
  async (kind) => {
    const dataDir = copy();
    if (kind !== 'ours') await utl.run(['swap-back', `--data-dir=${dataDir}`]);
    fs.renameSync(`${dataDir}/member/wal`, `${dataDir}.wal`);
    for (const command of [
      ['snapshot', 'save', `${dataDir}.db`, `--data-dir=${dataDir}`],
      ['snapshot', 'restore', dataDir, `--data-dir=${dataDir}.restored`],
      ['snapshot', 'status', dataDir],
      ['hashkv', dataDir],
    ]) {
      const { status, stderr } = await utl.run(command);
      expect([status, stderr]).toEqual([
        1,
        expect.stringMatching(/no log in .*--wal-dir.*salvage/),
      ]);
    }
    expect(['db', 'restored'].filter((end) => fs.existsSync(`${dataDir}.${end}`))).toEqual([]);
    expect(await contentOf(dataDir, `--wal-dir=${dataDir}.wal`)).toEqual(wanted);

    const { stdout } = await save('salvage', dataDir);
    expect(stdout).toMatch(/^lost: .*there is no log in/m);
    expect(stdout).not.toContain('no damage found\n');
    expect((await contentOf(`${dataDir}.db`)).revision).toBe(wanted.revision - LOGGED_WRITES);
    if (kind === 'ours') return;
    const bare = ['restore', `${dataDir}/member/snap/db`, '--skip-hash-check', '--data-dir=bare'];
    expect((await utl.run(['snapshot', ...bare])).status).toBe(0);
  },
);

it('refuses the log that a member left behind when it got a --wal-dir', async () => {
  const dataDir = copy();
  const { stderr } = await save('save', dataDir, `--wal-dir=${cluster.root}/old-wal`);
  expect(stderr).toMatch(/^Error: the log in .* before the database/);
});

it('hashkv and restore apply it too, also to the database of Go etcd', async () => {
  const dataDir = copy();
  await utl.run([
    'snapshot',
    'restore',
    dataDir,
    `--data-dir=${dataDir}.restored`,
    '--bump-revision=0',
  ]);
  expect(await contentOf(`${dataDir}.restored`)).toEqual(wanted);
  expect((await utl.run(['swap-back', `--data-dir=${dataDir}`])).status).toBe(0);
  expect(await contentOf(dataDir)).toEqual(wanted);
});

it('a salvage adds the log to a damaged store', async () => {
  const dataDir = copy();
  flipBit(dataDir, /\.sst$/, 'NEEDLENEEDLE');
  const { stdout } = await save('salvage', dataDir);
  expect(stdout).toContain('lost: put of "NEEDLE"');
  expect(stdout).toMatch(new RegExp(`recovered: .* revisions 4 to ${wanted.revision}; one that`));
  expect((await contentOf(`${dataDir}.db`)).revision).toBe(wanted.revision);
});

it("a salvage replaces the damaged end of the store's own log", async () => {
  const dataDir = copy();
  flipBit(dataDir, /\.log$/, 20);
  expect((await save('salvage', dataDir)).stdout).toMatch(/^damaged: .*\nrecovered: /);
  expect(await contentOf(`${dataDir}.db`)).toEqual(wanted);
});

it('names a damaged log, and the index after which writes are missing', async () => {
  const dataDir = copy();
  flipBit(dataDir, /\.wal$/, 'k25');
  expect((await save('save', dataDir)).stderr).toMatch(/^Error: .*crc mismatch.*after index \d+/);
  expect((await save('salvage', dataDir)).stdout).toMatch(
    /^lost: .* from entry \d+ .*crc mismatch/m,
  );
});

it("does not apply another member's log", async () => {
  const dataDir = copy();
  await TestCluster.run({ size: 1 }, async (other) => {
    for (let i = 0; i < 20; i++) await other.anyClient().kv.put('foreign', '');
    await other.member('a').stop();
    const { stderr } = await save('save', dataDir, `--wal-dir=${other.root}/a/member/wal`);
    expect(stderr).toContain('which the database does not know');
  });
});

it.each([
  ['tar', 'tar -cf packed saved.db', 'tar -xf FILE'],
  ['tar', 'tar -czf packed saved.db', 'tar -xf FILE'],
  ['zip', String.raw`printf 'PK\3\4' | cat - saved.db > packed`, 'unzip FILE'],
  ['zstd', String.raw`printf '\50\265\57\375' | cat - saved.db > packed`, 'zstd -dc FILE'],
  ['xz', String.raw`printf '\3757zXZ\0' | cat - saved.db > packed`, 'xz -dc FILE'],
])('names %s as the packing after %s', async (name, pack, unpack) => {
  await utl.run(['snapshot', 'save', 'saved.db', `--data-dir=${copy()}`]);
  await mustRun('sh', ['-c', pack], { cwd: utl.directory });
  for (const command of [['status'], ['restore', '--data-dir=unpacked']]) {
    const { status, stderr } = await utl.run(['snapshot', ...command, 'packed']);
    expect([status, stderr]).toEqual([1, expect.stringMatching(`with ${name}; .*${unpack}`)]);
  }
});

it("a member ignores another history's database of the same index, even with its own ID", async () => {
  await TestCluster.run({ size: 1 }, async (own) => {
    const member = own.member('a');
    for (const key of ['foreign', 'own']) {
      await member.stop();
      member.wipe();
      await own.restart(member);
      await member.whenLogged(/cluster version/);
      await retried('a put', () => member.client.kv.put(key, ''));
      await member.stop();
      await utl.run(['snapshot', 'save', `${own.root}/${key}.db`, `--data-dir=${member.dataDir}`]);
      if (key === 'foreign') await own.restart(member);
    }
    const [foreign, ownFile] = [`${own.root}/foreign.db`, `${own.root}/own.db`];
    for (const [file, isTaken] of [
      [foreign, false],
      [ownFile, true],
    ] as const) {
      const dataDir = `${file}.etcd`;
      fs.cpSync(member.dataDir, dataDir, { recursive: true });
      fs.copyFileSync(file, `${dataDir}/member/snap/db`);
      const process = await own.launch(member, [`--data-dir=${dataDir}`]);
      await process.ready();
      await member.stop();
      expect(process.log.includes('took over the bbolt database')).toBe(isTaken);
      expect(process.log.includes('ignoring a bbolt database')).toBe(!isTaken);
    }
  });
});
