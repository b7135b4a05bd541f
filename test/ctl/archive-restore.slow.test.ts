// Goal: `etcdutl restore` gives back any moment of a member that archived its log, although the
// member was killed in between: HashKV, leases and users are those of that moment. Method: a real
// member is written to, asked and killed; its archive is restored to what it said. A failure means
// that a restored cluster has other data than the lost one.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { putOp } from '../../client/op.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

/** A second is told from the next. */
const QUIET_MS = 50;

interface Moment {
  readonly time: string;
  readonly revision: number;
  /** As etcdutl prints it. */
  readonly hashKv: string;
}

let utl: Tool;
let directory: string;
let server: ServerProcess;
let client: EtcdClient;
const moments: Moment[] = [];

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ts-archive-'));
  const url = pathToFileURL(join(directory, 'archive')).href;
  [utl, server] = await Promise.all([
    Tool.make('etcdutl'),
    ServerProcess.start(['--archive-url', url, '--archive-interval', '100ms']),
  ]);
  client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  // Only what comes after the first base can be restored.
  await waitFor(() => server.output.includes('wrote a base to the archive'));
  await write('before');
  moments.push(await observe());
  // The times of what was not archived before the kill are lost.
  await waitFor(() => isArchived(moments[0]));
  await write('between');
  await server.restart();
  await write('after');
  moments.push(await observe());
  await waitFor(() => isArchived(moments[1]));
  await server.kill();
}, 300_000);

afterAll(async () => {
  client.close();
  await server.remove();
  utl.remove();
  rmSync(directory, { recursive: true, force: true });
});

describe('etcdutl restore', () => {
  it('gives back what was there at a time, and at a revision', async () => {
    for (const [i, { time, revision, hashKv }] of moments.entries()) {
      const targets = [
        ['--to-time', time],
        ['--to-revision', String(revision)],
      ];
      for (const target of targets) {
        const name = `${i}${target[0]}`;
        expect(await restore(name, ...target)).toMatchObject({ status: 0 });
        const told = await utl.run(['hashkv', join(directory, name)]);
        expect(told.stdout).toBe(hashKv);
      }
    }
  });

  it('refuses what the archive does not have, and leaves nothing behind', async () => {
    const refused = [
      [['--to-time', '2001-01-01T00:00:00Z'], 'the archive begins at'],
      [['--to-time', '2101-01-01T00:00:00Z'], 'the archive ends at'],
      [['--to-revision', '999999'], 'can restore up to revision'],
      [['--to-time', 'yesterday'], '--to-time must be like'],
    ] as const;
    for (const [target, reason] of refused) {
      const { status, stderr } = await restore('refused', ...target);
      expect(stderr).toContain(reason);
      expect(status).not.toBe(0);
    }
    expect(readdirSync(directory)).not.toContain('refused');
  });

  it('is done by the agent of the operator, too', async () => {
    const agent = await Tool.make('etcd-ts-backup');
    const bucket = `--bucket=${pathToFileURL(join(directory, 'archive')).href}`;
    const at = (time: string, volume: string): ReturnType<Tool['run']> =>
      agent.run([
        'restore',
        `--to-time=${time}`,
        bucket,
        '--bump-revision=0',
        `--directory=${join(directory, volume)}`,
      ]);
    try {
      const [{ time = '', revision, hashKv } = { revision: 0, hashKv: '' }] = moments;
      const { stdout } = await at(time, 'moment');
      const { name, hash, compactRevision } = JSON.parse(stdout);
      expect(name).toBe(`the archive at ${time}`);
      expect(`${hash}, ${revision}, ${compactRevision}\n`).toBe(hashKv);
      const end = JSON.parse((await at('latest', 'end')).stdout);
      expect(end.revision).toBeGreaterThanOrEqual(moments.at(-1)?.revision ?? 0);
      const refused = await at('2101-01-01T00:00:00Z', 'refused-volume');
      expect(refused.stderr).toContain('the archive ends at');
      expect(readdirSync(directory)).not.toContain('refused-volume');
    } finally {
      agent.remove();
    }
  });

  it('gives a member that starts, with leases and users', async () => {
    const member = await ServerProcess.prepare();
    const restored = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
    try {
      const peer = `http://127.0.0.1:${member.peerPort}`;
      const end = await utl.run([
        ...['restore', '--archive', join(directory, 'archive'), '--data-dir', member.dataDir],
        ...['--initial-cluster', `default=${peer}`, '--initial-advertise-peer-urls', peer],
      ]);
      expect(end).toMatchObject({ status: 0 });
      await member.restart();
      expect((await restored.leases.list()).leases).toHaveLength(3);
      expect((await restored.auth.userList()).users).toEqual(['after', 'before', 'between']);
    } finally {
      restored.close();
      await member.remove();
    }
  });
});

describe('etcdutl archive', () => {
  async function inspect(archive: string, ...args: string[]) {
    const work = args[0] === 'verify' ? [`--work-dir=${join(directory, 'work')}`] : [];
    const { status, stdout } = await utl.run([
      'archive',
      ...args,
      ...work,
      '--archive',
      archive,
      '-w',
      'json',
    ]);
    return { status, ...JSON.parse(stdout) };
  }

  /** A copy of the archive, and the path of its last segment. */
  function copy(name: string): readonly [string, string] {
    const archive = join(directory, name);
    cpSync(join(directory, 'archive'), archive, { recursive: true });
    const names = readdirSync(archive, { recursive: true, encoding: 'utf8' }).sort();
    return [archive, join(archive, names.findLast((each) => each.endsWith('.log')) ?? '')];
  }

  it('verifies a whole archive, and shows every moment in a range', async () => {
    const told = await inspect(join(directory, 'archive'), 'verify', '--all');
    expect(told).toMatchObject({ status: 0, format: 3, problems: [] });
    expect(told.end.revision).toBe(moments.at(-1)?.revision);
    const ranges: { from: string; until: string }[] = told.restorable;
    const isShown = ({ time }: Moment): boolean =>
      ranges.some(({ from, until }) => from <= time && time <= until);
    expect(moments.map(isShown)).toEqual([true, true]);
    expect(readdirSync(join(directory, 'work'))).toEqual([]);
  });

  it('finds a damaged segment by verifying, and a missing one by looking', async () => {
    const [archive, segment] = copy('damaged');
    writeFileSync(segment, readFileSync(segment).fill(0xff, 130, 134));
    const told = await inspect(archive, 'verify');
    expect(told).toMatchObject({ status: 1, problems: [expect.stringContaining('is damaged')] });
    rmSync(segment);
    expect(await inspect(archive, 'status')).toMatchObject({
      status: 1,
      restorable: told.restorable,
      problems: [expect.stringContaining('of the raft log are missing')],
    });
    const dataDir = join(directory, 'never');
    const refused = await utl.run(['restore', '--archive', archive, '--data-dir', dataDir]);
    expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining('--to-revision') });
    expect(readdirSync(directory)).not.toContain('never');
  });
});

function restore(name: string, ...target: readonly string[]): ReturnType<Tool['run']> {
  const dataDir = join(directory, name);
  rmSync(dataDir, { recursive: true, force: true });
  return utl.run([
    ...['restore', '--archive', join(directory, 'archive'), '--data-dir', dataDir],
    '--bump-revision=0',
    ...target,
  ]);
}

async function isArchived(moment: Moment | undefined): Promise<boolean> {
  return (await restore('try', '--to-time', moment?.time ?? '')).status === 0;
}

/** Something of every kind; one lease of two stays. */
async function write(name: string): Promise<void> {
  const { kv, leases, auth } = client;
  const puts = Array.from({ length: 200 }, (_, i) => kv.put(`key/${i % 40}`, `${name} ${i}`));
  await Promise.all(puts);
  await kv.txn({ success: [putOp('a', name), putOp('b', name)] });
  await kv.delete('key/7');
  const [kept, ended] = await Promise.all([leases.grant(600), leases.grant(600)]);
  await kv.put(`leased/${name}`, 'x', { lease: kept.id });
  await kv.put('ended', 'x', { lease: ended.id });
  await leases.revoke(ended.id);
  const { header } = await kv.get('a');
  await kv.compact((header?.revision ?? 0) - 50);
  await auth.userAdd(name, 'secret');
}

async function observe(): Promise<Moment> {
  // A revision is reached before what came after its write, such as a compaction.
  const { header } = await client.kv.put('observed', 'x');
  const revision = header?.revision ?? 0;
  const { hash, compactRevision } = await client.maintenance.hashKv(server.endpoint, revision);
  await delay(QUIET_MS);
  const time = new Date().toISOString();
  await delay(QUIET_MS);
  return { time, revision, hashKv: `${hash}, ${revision}, ${compactRevision}\n` };
}

async function waitFor(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await delay(QUIET_MS);
}
