// Goal: a backup in a bucket becomes a new cluster with exactly the keys of the old one, and with
// revisions that no client has seen; what is damaged or would not fit is refused before anything is
// written. Method: the program as the operator's agent runs it, between the real server and a real
// bucket, S3 included. A failure means that there is no way back after a disaster.
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { chooseMember, type MemberAnswer } from '../../ctl/backup/source-member.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { startTestS3, type TestS3 } from '../support/test-s3.ts';
import { Tool } from '../support/tool-process.ts';

let server: ServerProcess;
let s3: TestS3;
let tool: Tool;
let folder: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-backup-'));
  [server, s3, tool] = await Promise.all([
    ServerProcess.start(),
    startTestS3(),
    Tool.make('etcd-ts-backup'),
  ]);
  const client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  for (const key of ['a', 'b', 'c']) await client.kv.put(key, key.toUpperCase());
  await client.kv.delete('b');
  client.close();
});

afterAll(async () => {
  await Promise.all([server.remove(), s3.stop()]);
  tool.remove();
  rmSync(folder, { recursive: true, force: true });
});

interface Report {
  readonly revision: number;
  readonly sha256: string;
  readonly hash: number;
  readonly sizeBytes: number;
}

/** What the program printed, after it succeeded. */
async function report(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Report> {
  const { status, stdout, stderr } = await tool.run(args, { env });
  expect(status, stderr).toBe(0);
  return JSON.parse(stdout);
}

function save(name: string, bucket: readonly string[]): readonly string[] {
  return ['save', name, ...bucket, `--endpoints=${server.endpoint}`, `--scratch=${folder}`];
}

describe('in S3', () => {
  it('a cluster is saved and comes back, once', async () => {
    const bucket = [`--bucket=s3://${s3.bucket}/etcd`, `--s3-endpoint=${s3.url}`];
    const lastWords = join(folder, 'last-words');
    const saved = await report(
      [...save('main/one.db', bucket), `--report=${lastWords}`],
      s3.credentials,
    );
    expect(saved).toMatchObject({
      revision: 5,
      raftIndex: expect.any(Number),
      version: expect.any(String),
    });
    expect(JSON.parse(readFileSync(lastWords, 'utf8'))).toEqual(saved);
    const again = await tool.run(save('main/one.db', bucket), { env: s3.credentials });
    expect(again).toMatchObject({ status: 1, stderr: expect.stringContaining('already') });

    const member = await ServerProcess.prepare(['--data-dir', join(folder, 'volume/data')]);
    const restore = [
      ...['restore', 'main/one.db', ...bucket, `--directory=${folder}/volume`],
      ...[`--peer-url=http://127.0.0.1:${member.peerPort}`, `--sha256=${saved.sha256}`],
      '--bump-revision=1000',
    ];
    const restored = await report(restore, s3.credentials);
    expect(restored).toMatchObject({ revision: 1005, compactRevision: 1005 });
    try {
      await member.restart();
      const client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
      const { kvs, header } = await client.kv.get('a', { prefix: true });
      expect(kvs.map(({ value }) => Buffer.from(value).toString())).toEqual(['A']);
      expect(header?.revision).toBe(1005);
      const { hash } = await client.maintenance.hashKv(member.endpoint, restored.revision);
      expect(hash).toBe(restored.hash);
      client.close();
      // The container is started again: nothing is fetched, nothing raised twice.
      expect(await report(restore)).toEqual(restored);
    } finally {
      await member.remove();
    }
  });
});

describe('in a folder', () => {
  const bucket = (): readonly string[] => [`--bucket=${pathToFileURL(join(folder, 'b')).href}`];

  it('what was saved is listed, replaced on request, and deleted', async () => {
    await report(save('x-1.db', bucket()));
    await report([...save('x-2.db', bucket()), '--replaces=x-1.db']);
    const { stdout } = await tool.run(['list', ...bucket()]);
    expect(stdout).toMatch(/^\{"name":"x-2.db","sizeBytes":\d+\}\n$/);
    await report(['delete', 'x-1.db', 'x-2.db', ...bucket()]);
    expect((await tool.run(['list', ...bucket()])).stdout).toBe('');
  });

  it.each([
    ['of another hash', ['--sha256=00'], 'has SHA-256'],
    ['larger than the quota', ['--quota-bytes=1000'], 'the quota of the member is 1.0 kB'],
    ['that is not there', [], 'there is no backup missing.db'],
  ])('nothing is written from a backup %s', async (_what, flags, words) => {
    const name = words.includes('missing') ? 'missing.db' : 'good.db';
    if (!existsSync(join(folder, 'b/good.db'))) await report(save('good.db', bucket()));
    const volume = mkdtempSync(join(folder, 'refused-'));
    const args = ['restore', name, ...bucket(), `--directory=${volume}`, ...flags];
    const refused = await tool.run(args);
    expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining(words) });
    expect(readdirSync(volume)).toEqual([]);
  });

  describe('a volume with data', () => {
    const restore = (volume: string, name: string, ...flags: readonly string[]) => [
      ...['restore', name, ...bucket(), `--directory=${volume}`, ...flags],
    ];
    const claim = (volume: string, member: string) => [
      'claim-volume',
      `--directory=${volume}`,
      `--member=${member}`,
    ];
    const refuses = async (volume: string, args: readonly string[]) => {
      const before = readdirSync(volume, { recursive: true });
      const stderr = expect.stringContaining('holds other data');
      expect(await tool.run(args)).toMatchObject({ status: 1, stderr });
      expect(readdirSync(volume, { recursive: true })).toEqual(before);
    };

    it('of a restore serves only its own request', async () => {
      const volume = mkdtempSync(join(folder, 'used-'));
      const name = 'used.db';
      await report(save(name, bucket()));
      const restored = await report(restore(volume, name));
      await refuses(volume, restore(volume, name, '--sha256=00'));
      await refuses(volume, restore(volume, 'another.db'));
      await refuses(volume, restore(volume, name, '--initial-cluster-token=another'));
      await refuses(volume, claim(volume, 'm1'));
      expect(await report(restore(volume, name))).toEqual(restored);
      rmSync(join(volume, 'etcd-ts-owner'));
      await refuses(volume, restore(volume, name));
    });

    it('of a member serves only that member', async () => {
      const volume = mkdtempSync(join(folder, 'member-'));
      mkdirSync(join(volume, 'lost+found'));
      await report(claim(volume, 'never-started'));
      await report(claim(volume, 'm1'));
      mkdirSync(join(volume, 'data/anything'), { recursive: true });
      await report(claim(volume, 'm1'));
      await refuses(volume, claim(volume, 'm2'));
      await refuses(volume, restore(volume, 'another.db'));
    });
  });

  it('a restore that was killed is begun anew', async () => {
    await report(save('killed.db', bucket()));
    const volume = mkdtempSync(join(folder, 'killed-'));
    const args = ['restore', 'killed.db', ...bucket(), `--directory=${volume}`];
    const first = await report(args);
    // As it is before the last rename.
    rmSync(join(volume, 'restored.json'));
    rmSync(join(volume, 'data/member'), { recursive: true });
    writeFileSync(join(volume, 'data/part'), 'x');
    writeFileSync(join(volume, 'snapshot.part'), 'x');
    const again = await report(args);
    expect(again.revision).toBeGreaterThan(Number(first.revision));
    expect(readdirSync(join(volume, 'data'))).toEqual(['member']);
    // As the operator of release 0.7.0 asks for the same restore.
    expect(await report([...args, '--bump-revision=1000000000'])).toEqual(again);
  });
});

it('a snapshot is taken from the follower that is furthest on', () => {
  const answer = (memberId: bigint, changes: Partial<MemberAnswer> = {}): MemberAnswer => ({
    endpoint: `m${memberId}`,
    memberId,
    leaderId: 1n,
    isLearner: false,
    isCorrupt: false,
    appliedIndex: 10,
    sizeBytes: 0,
    ...changes,
  });
  const chosen = (...answers: readonly MemberAnswer[]): bigint | undefined =>
    chooseMember(answers)?.memberId;
  expect(
    chosen(answer(1n, { appliedIndex: 20 }), answer(2n), answer(3n, { appliedIndex: 12 })),
  ).toBe(3n);
  expect(chosen(answer(1n), answer(2n, { isLearner: true }), answer(3n, { isCorrupt: true }))).toBe(
    1n,
  );
  expect(chosen(answer(2n, { leaderId: 0n }))).toBeUndefined();
});

it.each(['on', 'off', 'unknown'])(
  'a restore closes data, with an administrator, in which authentication is %s',
  async (state) => {
    const directory = join(folder, `admin-${state}`);
    const locked = await ServerProcess.start(['--bcrypt-cost=4']);
    const copy = await ServerProcess.prepare([`--data-dir=${directory}/data`]);
    const clients: EtcdClient[] = [];
    const connect = ({ endpoint }: ServerProcess, user: string, password: string) => {
      clients.push(
        new EtcdClient({ endpoints: [endpoint], credentials: { user, password }, ...PATIENT }),
      );
      return clients.at(-1) as EtcdClient;
    };
    try {
      const { auth, kv } = connect(locked, 'root', 'old');
      await kv.put('a', '1');
      if (state !== 'unknown') {
        for (const user of ['root', 'operator']) await auth.userAdd(user, 'old');
        await auth.userGrantRole('root', 'root');
      }
      if (state === 'on') await auth.enable();
      const bucket = `--bucket=${pathToFileURL(`${directory}-bucket`)}`;
      await report(['save', 'a.db', bucket, `--endpoints=${locked.endpoint}`, '--user=root:old']);
      mkdirSync(directory);
      const peer = `--peer-url=http://127.0.0.1:${copy.peerPort}`;
      await report(['restore', 'a.db', bucket, `--directory=${directory}`, peer], {
        ETCD_TS_ADMIN_USER: 'operator',
        ETCD_TS_ADMIN_PASSWORD: 'new',
      });
      await copy.restart();
      expect((await connect(copy, 'operator', 'new').auth.userList()).users).toEqual([
        'operator',
        'root',
      ]);
      const asRoot = connect(copy, 'root', 'old').kv.get('a');
      if (state === 'unknown') await expect(asRoot).rejects.toThrow('authentication failed');
      else expect((await asRoot).count).toBe(1);
      await expect(connect(copy, 'operator', 'old').kv.get('a')).rejects.toThrow(
        'authentication failed',
      );
    } finally {
      for (const client of clients) client.close();
      await Promise.all([locked.remove(), copy.remove()]);
    }
  },
);
