// Goal: what earlier releases stored opens whole, and what a later one stored is refused untouched.
// Method: the data directory, backup and archive of a member of each released format, which was
// killed after compacting and defragmenting, with the keys and HashKV that it reported. A failure
// means that an upgrade loses data, or that a downgrade destroys it.
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/index.ts';
import { unpackFixture } from '../../support/format-fixtures.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { Tool } from '../../support/tool-process.ts';

let utl: Tool;

beforeAll(async () => {
  utl = await Tool.make('etcdutl');
});

afterAll(() => utl.remove());

async function prepare(flags: readonly string[] = []): Promise<ServerProcess> {
  const member = await ServerProcess.prepare(flags);
  onTestFinished(() => member.remove());
  return member;
}

async function call({ endpoint }: ServerProcess, route: string, body: object, token = '') {
  const request = { method: 'POST', body: JSON.stringify(body), headers: { authorization: token } };
  return JSON.parse(await (await fetch(`http://${endpoint}/v3/${route}`, request)).text());
}

/** Returns the token of root. Format 1 had no users. */
async function expectWhole(member: ServerProcess, folder: string, format: number): Promise<string> {
  const login = { name: 'root', password: 'pw' };
  const { token = '' } = await call(member, 'auth/authenticate', login);
  expect(token !== '').toBe(format > 1);
  const { kvs } = await call(member, 'kv/range', { key: 'AA==', range_end: 'AA==' }, token);
  const { header, hash, compact_revision } = await call(member, 'maintenance/hashkv', {}, token);
  const revisions = {
    revision: Number(header.revision),
    compactRevision: Number(compact_revision),
  };
  const expected = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8'));
  expect({ ...revisions, hash, kvs }).toEqual(expected);
  const { leases } = await call(member, 'lease/leases', {}, token);
  expect(leases).toEqual([{ ID: kvs.at(-1).lease }]);
  return token;
}

/** Restores with these arguments, and starts the member. */
async function restored(...args: readonly string[]): Promise<ServerProcess> {
  const member = await prepare();
  const peer = `http://127.0.0.1:${member.peerPort}`;
  const cluster = [`--initial-cluster=default=${peer}`, `--initial-advertise-peer-urls=${peer}`];
  const end = await utl.run([
    ...args,
    '--bump-revision=0',
    `--data-dir=${member.dataDir}`,
    ...cluster,
  ]);
  expect(end).toMatchObject({ status: 0 });
  await member.restart();
  return member;
}

describe.each([1, 2, 3])('format %i', (format) => {
  it('has a data directory that starts, and is converted', async () => {
    const [folder, member] = [unpackFixture(`${format}-member`), await prepare()];
    cpSync(join(folder, 'data'), member.dataDir, { recursive: true });
    await member.restart();
    await expectWhole(member, folder, format);
    expect(readFileSync(join(member.dataDir, 'member/rocks/FORMAT'), 'utf8')).toBe('3\n');
    if (format < 3) await expect.poll(() => member.output).toContain('converted the store');
    await member.kill();
    await member.restart();
    await expectWhole(member, folder, format);
  });

  it('has a backup that restores', async () => {
    const folder = unpackFixture(`${format}-member`);
    await expectWhole(
      await restored('snapshot', 'restore', join(folder, 'backup.db')),
      folder,
      format,
    );
  });
});

it.each(['data', 'backup.db', 'archive'])(
  'keeps the quota and limits in the %s of 0.2.0',
  async (name) => {
    const folder = unpackFixture('3-tenants');
    const path = join(folder, name);
    const restore =
      name === 'archive' ? ['restore', `--archive=${path}`] : ['snapshot', 'restore', path];
    const member = await (name === 'data' ? prepare() : restored(...restore));
    if (name === 'data') {
      cpSync(path, member.dataDir, { recursive: true });
      await member.restart();
    }
    await expectWhole(member, folder, 3);
    const credentials = { user: 'shop', password: 'pw' };
    await using shop = new EtcdClient({ endpoints: [member.endpoint], credentials });
    await shop.kv.put('/shop/last', '');
    await expect(shop.kv.put('/shop/more', '')).rejects.toThrow('is limited to 41 keys');
    await shop.leases.grant(60);
    await expect(shop.leases.grant(60)).rejects.toThrow('is limited to 2 leases');
  },
);

it('restores an archive of format 2, and continues its chain', async () => {
  const folder = unpackFixture('2-member');
  const archive = join(folder, 'archive');
  await expectWhole(await restored('restore', `--archive=${archive}`), folder, 2);

  // The head names a login, which this build archives without its token.
  const member = await prepare([
    `--archive-url=${pathToFileURL(archive).href}`,
    '--archive-interval=100ms',
  ]);
  cpSync(join(folder, 'data'), member.dataDir, { recursive: true });
  await member.restart();
  const token = await expectWhole(member, folder, 2);
  const { header } = await call(member, 'kv/put', { key: btoa('upgraded') }, token);
  const { hash } = await call(member, 'maintenance/hashkv', {}, token);
  const verify = ['archive', 'verify', '--all', `--archive=${archive}`, '-w', 'json'];
  await expect
    .poll(async () => JSON.parse((await utl.run(verify)).stdout))
    .toMatchObject({
      format: 3,
      restorable: [{}],
      end: { revision: Number(header.revision), hash },
      problems: [],
    });
  expect(member.output).toContain('continuing the archive');
});

it.each([
  [4, 'encrypted', 'backup.db.age'],
  [5, 'compressed', 'backup.db.gz.age'],
])('restores an archive of format %i, %s on its way, and its backup', async (format, how, file) => {
  const folder = unpackFixture(`${format}-${how}`);
  const { hash } = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8'));
  const json = async (...args: string[]) =>
    JSON.parse(
      (await utl.run([...args, `--age-identity-file=${folder}/test.key`, '-w', 'json'])).stdout,
    );
  expect(await json('archive', 'verify', '--all', `--archive=${folder}/archive`)).toMatchObject({
    format,
    verifiedBases: 2,
    end: { hash },
    problems: [],
  });
  expect(await json('hashkv', `${folder}/${file}`)).toMatchObject({ hash });
});

it('refuses a newer store by name, in the member and in the tools, and changes nothing', async () => {
  const [folder, member] = [unpackFixture('2-member'), await prepare(['--force-new-cluster'])];
  const { dataDir } = member;
  cpSync(join(folder, 'data'), dataDir, { recursive: true });
  writeFileSync(join(dataDir, 'member/rocks/FORMAT'), '4\n');
  const files = (): string[] =>
    readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).map(
      (name) => `${name} ${statSync(join(dataDir, name)).mtimeMs}`,
    );
  const before = files();
  const refusal =
    /store format 4, and this build supports formats up to 3: use a newer release of etcd-ts(?!;)/;
  await expect(member.restart()).rejects.toThrow(refusal);
  for (const args of [
    ['defrag', `--data-dir=${dataDir}`],
    ['migrate', `--data-dir=${dataDir}`, '--target-version=3.6'],
    ['hashkv', dataDir],
    ['swap-back', `--data-dir=${dataDir}`],
    ['snapshot', 'save', join(folder, 'saved.db'), `--data-dir=${dataDir}`],
  ]) {
    expect(await utl.run(args)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(refusal),
    });
  }
  expect(files()).toEqual(before);
});
