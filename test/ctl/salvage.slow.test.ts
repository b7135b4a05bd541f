// `etcdutl snapshot salvage` on the tables of a real member, with bits flipped at seeded places. The
// snapshot is restored and read. A failure means a wrong value, or a loss that was not reported.

import * as fs from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient, putOp } from '../../client/index.ts';
import { Prng } from '../../lib/base/prng.ts';
import { startServer } from '../../server/embed/index.ts';
import { flipBit } from '../support/faulty-disk.ts';
import { freePorts } from '../support/free-ports.ts';
import { Tool } from '../support/tool-process.ts';

let utl: Tool;
let run = 0;
const wanted = new Map<string, { value: string; revision: number }>();

async function withMember<T>(
  dataDir: string,
  use: (client: EtcdClient) => Promise<T>,
  credentials?,
) {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const flags = { 'listen-client-urls': url, 'advertise-client-urls': url, 'data-dir': dataDir };
  await using server = await startServer({
    flags: { ...flags, 'listen-peer-urls': 'http://127.0.0.1:0' },
  });
  const client = new EtcdClient({ endpoints: [...server.clientUrls], credentials });
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

beforeAll(async () => {
  utl = await Tool.make('etcdutl');
  const put = async (client, keys: string[], text: string) => {
    const value = (key) => `${text}-${key}-`.padEnd(200, '.');
    const { header } = await client.kv.txn({ success: keys.map((key) => putOp(key, value(key))) });
    for (const key of keys) wanted.set(key, { value: value(key), revision: header.revision });
  };
  const batch = (at: number) => Array.from({ length: 100 }, (_, i) => `k${at}-${i}`);
  // Each start turns RocksDB's log into a table, so there are three.
  await withMember(`${utl.directory}/whole`, async (client) => {
    await put(client, ['changed', 'deleted'], 'OLD');
    for (let at = 0; at < 40; at++) await put(client, batch(at), 'FIRST');
    await client.kv.compact(10, { physical: true });
  });
  await withMember(`${utl.directory}/whole`, async (client) => {
    await put(client, ['changed'], 'NEW');
    for (let at = 35; at < 45; at++) await put(client, batch(at), 'SECOND');
    await client.kv.delete('deleted');
    wanted.delete('deleted');
    for (let at = 45; at < 50; at++) await put(client, batch(at), 'SECOND');
  });
  await withMember(`${utl.directory}/whole`, (client) => put(client, ['last'], 'LAST'));
  await withMember(`${utl.directory}/whole`, async () => undefined);
});

afterAll(() => utl.remove());

const contentOf = (folder: string) =>
  fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes('rocks/') && fs.statSync(`${folder}/${name}`).isFile())
    .map((name) => `${name} ${fs.readFileSync(`${folder}/${name}`, 'base64')}`);

async function resetRoot(dataDir: string) {
  const { status } = await utl.run(['reset-password', `--data-dir=${dataDir}`], { stdin: 'new' });
  expect(status).toBe(0);
  return { user: 'root', password: 'new' };
}

/** Resolves with the report and the keys that differ, all of which the report must cover. */
async function salvage(damage: (dataDir: string) => void) {
  const dataDir = `${utl.directory}/${run++}`;
  fs.cpSync(`${utl.directory}/whole/member`, `${dataDir}/member`, { recursive: true });
  damage(dataDir);
  const before = contentOf(dataDir);
  const saved = await utl.run(['snapshot', 'salvage', `${dataDir}.db`, `--data-dir=${dataDir}`]);
  expect(saved.status, saved.stderr).toBe(0);
  expect(contentOf(dataDir).join() === before.join(), 'the directory is unchanged').toBe(true);
  await utl.run([
    'snapshot',
    'restore',
    `${dataDir}.db`,
    `--data-dir=${dataDir}.restored`,
    '--bump-revision=0',
  ]);
  const { kvs, header } = await withMember(
    `${dataDir}.restored`,
    (client) => client.kv.get('', { prefix: true }),
    /^closed: /m.test(saved.stdout) ? await resetRoot(`${dataDir}.restored`) : undefined,
  );
  const found = new Map(kvs.map(({ key, value }) => [String(key), String(value)]));
  const ranges = [...saved.stdout.matchAll(/^lost: revisions? (\d+)(?: to (\d+))?$/gm)];
  const differing = [...wanted].filter(([key, { value }]) => found.get(key) !== value);
  for (const [key, { revision }] of differing) {
    const isListed = ranges.some(([, from, to = from]) => revision >= +from && revision <= +to);
    expect(isListed || saved.stdout.includes(`of "${key}" at`), `${key}:\n${saved.stdout}`).toBe(
      true,
    );
    expect(found.get(key) ?? 'OLD-').toMatch(/^(OLD|FIRST)-/);
  }
  const lost = differing.map(([key]) => key);
  return { report: saved.stdout, lost, revision: header.revision, dataDir };
}

it('loses nothing of a store that is whole', async () => {
  expect(await salvage(() => undefined)).toMatchObject({
    report: expect.stringMatching(/^no damage found\nSnapshot saved/),
    lost: [],
  });
});

it('names the key whose value is damaged, where snapshot save gives up', async () => {
  const { report, lost, dataDir } = await salvage((at) => flipBit(at, /\.sst$/, 'FIRST-k20-7-'));
  expect(report).toContain(
    'put of "k20-7" at revision 23; the snapshot has no version of this key',
  );
  expect(lost.length).toBeLessThan(60);
  const save = await utl.run(['snapshot', 'save', `${dataDir}.2.db`, `--data-dir=${dataDir}`]);
  expect([save.status, save.stderr]).toEqual([1, expect.stringContaining('snapshot salvage')]);
});

it('reads the tables before one that is damaged in its first block', async () => {
  const { report, lost } = await salvage((at) => flipBit(at, /\.sst$/, 'NEW-changed'));
  expect(report).toContain('"changed" at revision 43; the snapshot has the older revision 2');
  expect(lost).toContain('changed');
  expect(lost.length).toBeLessThan(60);
});

it('keeps the revision when the newest record is lost', async () => {
  const { lost, revision } = await salvage((at) => flipBit(at, /\.sst$/, 'LAST-last'));
  expect([lost, revision]).toEqual([['last'], wanted.get('last').revision]);
});

it('warns when the small buckets are damaged', async () => {
  const { report, lost } = await salvage((at) => flipBit(at, /\.sst$/, 'consistent_index'));
  expect([report, lost]).toEqual([expect.stringContaining('lost: possibly leases, users'), []]);
});

const tablesOf = (dataDir: string) =>
  fs
    .readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sst'))
    .map((name) => `${dataDir}/${name}`);

const HARMS = {
  missing: (file: string) => fs.rmSync(file),
  cut: (file: string) => fs.truncateSync(file, fs.statSync(file).size - 100),
  'without a footer': (file: string) => {
    const bytes = fs.readFileSync(file);
    fs.writeFileSync(file, bytes.fill(0, bytes.length - 100));
  },
};

it.each(
  Object.keys(HARMS).flatMap((harm) =>
    ['FIRST-k20-', 'SECOND-k40-', 'LAST-last', 'consistent_index'].map((text) => [text, harm]),
  ),
)('saves the other tables when the one with %s is %s', async (text, harm) => {
  const { report, lost, revision } = await salvage((at) =>
    HARMS[harm](tablesOf(at).findLast((file) => fs.readFileSync(file).includes(text))),
  );
  expect(report).toMatch(/^damaged: \d+\.sst (is missing|has)/);
  expect(revision).toBe(wanted.get('last').revision);
  expect(lost.length).toBeLessThan(wanted.size - 1000);
  expect(lost.length === 0).toBe(text === 'consistent_index');
});

it.each([1, 2, 3])('reports every loss of five flipped bits, under seed %i', async (seed) => {
  const prng = new Prng(seed);
  const { lost } = await salvage((at) => {
    for (const batch of [3, 12, 13, 37, 48]) {
      flipBit(at, /\.sst$/, `${batch < 35 ? 'FIRST' : 'SECOND'}-k${batch}-${prng.below(100)}-`);
    }
  });
  expect(lost.length).toBeGreaterThanOrEqual(5);
  expect(lost.length).toBeLessThan(300);
});

describe('a salvage that may have lost users', () => {
  const OLD_ROOT = { user: 'root', password: 'old' };
  const read = (client) => client.kv.getString('secret');

  beforeAll(async () => {
    const dataDir = `${utl.directory}/users`;
    await withMember(dataDir, async ({ kv, auth }) => {
      await kv.put('secret', 'value');
      for (const user of ['root', 'deleted-user']) {
        await auth.userAdd(user, 'old');
        await auth.userGrantRole(user, 'root');
      }
      await auth.enable();
    });
    const change = async ({ auth }) => {
      await auth.userDelete('deleted-user');
      await auth.roleAdd('later-role');
    };
    await withMember(dataDir, change, OLD_ROOT);
    await withMember(dataDir, async () => undefined);
  });

  it.each([
    ['the record that authentication is on', 'authEnabled'],
    ['the deletion of a user', 'later-role'],
  ])('comes back closed without %s', async (_, text) => {
    const dataDir = `${utl.directory}/${text}`;
    fs.cpSync(`${utl.directory}/users`, dataDir, { recursive: true });
    flipBit(dataDir, /\.sst$/, text);
    const saved = await utl.run(['snapshot', 'salvage', `${text}.db`, `--data-dir=${dataDir}`]);
    const restored = `${dataDir}.restored`;
    await utl.run(['snapshot', 'restore', `${text}.db`, `--data-dir=${restored}`]);
    await expect(withMember(restored, read)).rejects.toThrow('user name is empty');
    for (const user of ['deleted-user', 'root']) {
      const login = withMember(restored, read, { user, password: user === 'root' ? '*' : 'old' });
      await expect(login).rejects.toThrow('authentication failed');
    }
    expect(saved.stdout).toMatch(/^closed: .* etcdutl reset-password/m);
    expect(await withMember(restored, read, await resetRoot(restored))).toBe('value');
  });

  it('comes back closed if both logs have lost that authentication was enabled', async () => {
    const dataDir = `${utl.directory}/logs`;
    await withMember(dataDir, (client) => client.kv.put('secret', 'value'));
    await withMember(dataDir, async ({ auth }) => {
      await auth.userAdd('early-user', 'old');
      await auth.userAdd('root', 'old');
      await auth.userGrantRole('root', 'root');
      await auth.enable();
    });
    for (const files of [/\.log$/, /\.wal$/]) flipBit(dataDir, files, 'early-user');
    await utl.run(['snapshot', 'salvage', 'logs.db', `--data-dir=${dataDir}`]);
    await utl.run(['snapshot', 'restore', 'logs.db', `--data-dir=${dataDir}.restored`]);
    await expect(withMember(`${dataDir}.restored`, read)).rejects.toThrow('user name is empty');
  });
});

it('neither a salvage nor a save calls the copy of a damaged bbolt file good', async () => {
  await utl.run(['snapshot', 'save', 'whole.db', '--data-dir=whole']);
  await utl.run(['snapshot', 'restore', 'whole.db', '--data-dir=bbolt']);
  expect((await utl.run(['snapshot', 'save', 'good.db', '--data-dir=bbolt'])).status).toBe(0);
  const file = `${utl.directory}/bbolt/member/snap/db`;
  const bytes = fs.readFileSync(file);
  const at = bytes.indexOf('FIRST-k20-0-');
  fs.writeFileSync(file, bytes.fill(0, at, at + 65_536));
  for (const command of ['salvage', 'save']) {
    const { status, stderr } = await utl.run(['snapshot', command, 'bad.db', '--data-dir=bbolt']);
    expect([status, stderr]).toEqual([1, expect.stringContaining('snap/db is damaged: ')]);
    expect(fs.existsSync(`${utl.directory}/bad.db`)).toBe(false);
  }
});

describe('the copy of a bbolt file with intact pages', () => {
  const save = (command: string, dataDir: string) =>
    utl.run(['snapshot', command, `${dataDir}.db`, `--data-dir=${dataDir}`]);

  /** A restored directory, whose bbolt file `change` has edited. */
  async function restoredWith(dataDir: string, change: (bytes: Buffer) => Buffer) {
    await utl.run(['snapshot', 'restore', 'records.db', `--data-dir=${dataDir}`]);
    const file = `${utl.directory}/${dataDir}/member/snap/db`;
    fs.writeFileSync(file, change(fs.readFileSync(file)));
  }

  beforeAll(async () => {
    await withMember(`${utl.directory}/records`, async (client) => {
      await client.kv.put('some-key', 'value');
      await client.leases.grant(600, { id: 0x7777_7777n });
      await client.auth.userAdd('some-user', 'secret');
      await client.auth.roleAdd('some-role');
      await client.kv.compact(2, { physical: true });
      await client.maintenance.activateAlarm({ memberId: 0x6666_6666n, alarm: 1 });
    });
    await save('save', 'records');
  });

  it.each([
    ['key', '\x0a\x08some-key'],
    ['lease', '\x08\xf7\xee\xdd\xbb\x07'],
    ['authUsers', '\x0a\x09some-user'],
    ['authRoles', '\x0a\x09some-role'],
    ['alarm', '\x08\xe6\xcc\x99\xb3\x06'],
    ['meta', '(?<=finishedCompactRev.{8})_'],
  ])('is refused for a damaged record of the bucket %s', async (bucket, record) => {
    const garble = (found: string) => '\xff'.repeat(found.length);
    await restoredWith(bucket, (bytes) =>
      Buffer.from(bytes.toString('latin1').replace(new RegExp(record, 'gs'), garble), 'latin1'),
    );
    for (const command of ['salvage', 'save']) {
      const { status, stderr } = await save(command, bucket);
      const cause = `snap/db is damaged: a record of the bucket "${bucket}" cannot be decoded`;
      expect([status, stderr]).toEqual([1, expect.stringContaining(cause)]);
      expect(fs.existsSync(`${utl.directory}/${bucket}.db`)).toBe(false);
    }
  });

  it('can be restored although stray bytes follow the last page', async () => {
    await restoredWith('stray', (bytes) => Buffer.concat([bytes, Buffer.alloc(100)]));
    expect((await save('save', 'stray')).status).toBe(0);
    const { status } = await utl.run(['snapshot', 'restore', 'stray.db', '--data-dir=from-stray']);
    expect(status).toBe(0);
    const read = (client) => client.kv.getString('some-key');
    expect(await withMember(`${utl.directory}/from-stray`, read)).toBe('value');
  });
});
