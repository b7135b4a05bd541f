// Goal: a member's directory goes to Go etcd's layout and comes back with every write, and the dry
// run tells what a start would do without touching anything. Method: the real server and etcdutl;
// test/cluster/mixed.ts does the same with Debian's etcd. A failure means no way back.
import { cpSync, existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';
import { until } from '../support/until.ts';

let etcdutl: Tool;
let etcdctl: Tool;
const members: ServerProcess[] = [];

beforeAll(async () => {
  [etcdutl, etcdctl] = await Promise.all([Tool.make('etcdutl'), Tool.make('etcdctl')]);
});

afterAll(async () => {
  await Promise.all(members.map((member) => member.remove()));
  for (const tool of [etcdutl, etcdctl]) tool.remove();
});

async function start(...flags: readonly string[]) {
  members.push(await ServerProcess.start(flags));
  return members.at(-1) as ServerProcess;
}

/** Puts so many times; resolves with the version of the key. */
async function write({ endpoint }: ServerProcess, count: number) {
  const client = new EtcdClient({ endpoints: [endpoint], ...PATIENT });
  try {
    for (let index = 0; index < count; index++) await client.kv.put('a', 'x');
    return (await client.kv.get('a')).kvs[0]?.version;
  } finally {
    client.close();
  }
}

function listing(directory: string) {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const { size, mtimeMs } = statSync(join(directory, name));
    return `${name} ${size} ${mtimeMs}`;
  });
}

it('swaps back, and takes the newer of a database and a stale store', async () => {
  const member = await start('--snapshot-count=5', '--cluster-version-max=3.6');
  const at = (path: string) => join(member.dataDir, 'member', path);
  const swap = (...flags: string[]) =>
    etcdutl.run(['swap-back', '--data-dir', member.dataDir, ...flags]);
  await write(member, 3);
  expect((await swap()).stderr).toContain('the member is running');
  await member.kill('SIGTERM');
  cpSync(at('rocks'), join(member.dataDir, 'stale'), { recursive: true });
  await member.restart();
  await write(member, 20);
  await member.kill('SIGTERM');
  expect((await swap('--target-version=3.5')).stderr).toContain('etcdctl downgrade enable 3.5');
  expect(existsSync(at('snap/db'))).toBe(false);

  expect((await swap('--target-version=3.6')).stdout).toContain('ready for Go etcd 3.6 or later');
  expect([existsSync(at('rocks')), statSync(at('snap/db')).size % 4096]).toEqual([false, 0]);
  expect(await swap()).toMatchObject({ status: 0, stdout: expect.stringContaining('already') });

  renameSync(join(member.dataDir, 'stale'), at('rocks'));
  const { stdout } = await etcdutl.run(['hashkv', member.dataDir, '-w', 'json']);
  expect(JSON.parse(stdout).hashRevision).toBe(24);
  await member.restart();
  expect(await write(member, 1)).toBe(24);
});

it('starts on a directory whose conversion was killed before the store was moved', async () => {
  const member = await start();
  await write(member, 3);
  await member.kill('SIGTERM');
  await etcdutl.run(['swap-back', '--data-dir', member.dataDir]);
  renameSync(join(member.dataDir, 'member/rocks.old'), join(member.dataDir, 'member/rocks'));
  await member.restart();
  expect(await write(member, 1)).toBe(4);
});

it('restores from member/snap/db, as the recipes of etcd do', async () => {
  const member = await start();
  await write(member, 3);
  await member.kill('SIGTERM');
  const [database, target] = [join(member.dataDir, 'member/snap/db'), join(member.dataDir, 'new')];
  await etcdutl.run(['snapshot', 'restore', database, '--skip-hash-check', '--data-dir', target]);
  expect(
    JSON.parse((await etcdutl.run(['hashkv', target, '-w', 'json'])).stdout).hashRevision,
  ).toBe(1_000_000_004);
});

it('checks settings and a directory without changing it', async () => {
  const member = await start('--cluster-version-max=3.5', '--enable-v2', '--snapshot-count=5');
  await fetch(`http://${member.endpoint}/v2/keys/a?value=1`, { method: 'PUT' });
  // A member that stops gives up the snapshot that it is saving.
  const saved = () => member.output.split('saved snapshot').length;
  const earlier = saved();
  await until('a snapshot that began after the put is saved', async () => {
    await write(member, 6);
    return saved() >= earlier + 2;
  });
  await member.kill('SIGTERM');
  await etcdutl.run(['swap-back', '--data-dir', member.dataDir]);
  const before = listing(member.dataDir);
  const check = (...flags: string[]) =>
    etcdutl.run(['check', '--', 'etcd', '--name=a', `--data-dir=${member.dataDir}`, ...flags]);
  const good = await check('--enable-v2', '--experimental-initial-corrupt-check');
  expect(good.status).toBe(0);
  expect(good.stdout).toMatch(/^warning: .*use --feature-gates=InitialCorruptCheck=true$/m);
  expect(good.stdout).toMatch(/^change: .*snap\/db would be copied/m);
  expect(good.stdout).toMatch(/^change: .*from 3.5.0 to 3.7.0 .*--cluster-version-max=3.5/m);
  for (const [flags, cause] of [
    [[], 'add --enable-v2'],
    [['--proxy=on'], '--proxy was removed'],
    [['--nothing'], 'not defined: -nothing'],
    [['--enable-v2', '--peer-trusted-ca-file=/dev/null'], '/dev/null: '],
  ] as const) {
    const { status, stdout } = await check(...flags);
    expect([status, stdout]).toEqual([1, expect.stringMatching(`refused: .*${cause}`)]);
  }
  expect(listing(member.dataDir)).toEqual(before);
  rmSync(join(member.dataDir, 'member/wal'), { recursive: true });
  expect((await check()).stdout).toMatch(/^refused: .*write-ahead log .* is missing/m);
});

it('refuses pasted flags instead of taking them for keys, and reads a file from Windows', async () => {
  const member = await start();
  const ctl = etcdctl.with(
    `--endpoints=${member.endpoint}`,
    '--command-timeout=120s',
    '--dial-timeout=120s',
  );
  await write(member, 1);
  for (const pasted of ['\u2013prefix', '\u2014prefix', '-\u2013prefix', '\u201c--prefix\u201d']) {
    const { status, stderr } = await ctl.run(['del', '/app/', pasted]);
    expect([status, stderr]).toEqual([1, expect.stringMatching(/typographic.*write --prefix/)]);
  }
  expect((await ctl.run(['put', '\u2013a', '--', '\u2013lease'])).stdout).toBe('OK\n');
  const stdin = Buffer.from('\ufeffversion("a") = "1"\r\n\r\nput a y\r\n\r\n\r\n', 'utf16le');
  expect((await ctl.run(['txn'], { stdin })).stdout).toContain('SUCCESS');
  expect((await ctl.run(['get', 'a', '--print-value-only'])).stdout).toBe('y\n');
});
