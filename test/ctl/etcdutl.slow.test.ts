// Goal: etcdutl tells what is in a snapshot, and makes a directory from it with which a member
// starts with exactly those keys, in a cluster of its own. Method: a snapshot saved by etcdctl from
// the real server, restored, and a server started on the result. A failure means that backups
// cannot be trusted.
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ServerProcess } from '../support/server-process.ts';
import { Tool, type ToolEnd } from '../support/tool-process.ts';
import { EtcdctlRig } from './etcdctl-rig.ts';

let rig: EtcdctlRig;
let utl: Tool;
let snapshot: string;
let lastRevision: number;

beforeAll(async () => {
  [rig, utl] = await Promise.all([EtcdctlRig.start(), Tool.make('etcdutl')]);
  for (const key of ['a', 'b', 'c']) await rig.out(['put', key, key.toUpperCase()]);
  await rig.out(['put', 'a', 'A2']);
  await rig.out(['del', 'b']);
  await rig.out(['compaction', '3']);
  lastRevision = await rig.revision();
  snapshot = join(utl.directory, 'snapshot.db');
  await rig.run(['snapshot', 'save', snapshot]);
});

afterAll(async () => {
  utl.remove();
  await rig.remove();
});

/** A path in the folder of this test. */
function under(path: string): string {
  return `${utl.directory}/${path}`;
}

/** Flags with which a prepared member's directory is restored. */
function flagsFor(member: ServerProcess): readonly string[] {
  const peer = `http://127.0.0.1:${member.peerPort}`;
  return [
    ...['--data-dir', member.dataDir],
    ...['--initial-cluster', `default=${peer}`],
    ...['--initial-advertise-peer-urls', peer],
  ];
}

describe('snapshot status', () => {
  it('tells revision, keys, size and version', async () => {
    const { status, stdout } = await utl.run(['snapshot', 'status', snapshot, '-w', 'json']);
    expect(status).toBe(0);
    const found: unknown = JSON.parse(stdout);
    const totalSize = readFileSync(snapshot).length - 32;
    expect(found).toEqual({
      hash: expect.any(Number),
      revision: lastRevision,
      totalKey: 2,
      totalSize,
      // Empty in files of stores that do not carry it.
      version: expect.stringMatching(/^(?:3\.7\.0)?$/),
    });
    const hash = Number(/"hash":(\d+)/.exec(stdout)?.[1]).toString(16);
    const simple = await utl.run(['snapshot', 'status', snapshot]);
    expect(simple.stdout).toMatch(
      new RegExp(`^${hash}, ${lastRevision}, 2, \\d+ kB, (3\\.7\\.0)?\n$`),
    );
    const table = await utl.run(['-w', 'table', 'snapshot', 'status', snapshot]);
    expect(table.stdout).toContain('│ TOTAL KEYS │ TOTAL SIZE │ VERSION │\n');
  });

  it('refuses what is no snapshot', async () => {
    expect(await utl.run(['snapshot', 'status', 'nofile'])).toMatchObject({
      status: 1,
      stderr: 'Error: stat nofile: no such file or directory\n',
    });
    const junk = join(utl.directory, 'junk');
    writeFileSync(junk, 'junk');
    expect(await utl.run(['snapshot', 'status', junk])).toMatchObject({
      status: 1,
      stderr: 'Error: invalid database\n',
    });
    expect((await utl.run(['snapshot', 'status'])).status).toBe(128);
  });
});

describe('hashkv', () => {
  it('is the hash that the member tells', async () => {
    for (const revision of [0, lastRevision - 1, 3]) {
      const [file, member] = await Promise.all([
        utl.run(['hashkv', snapshot, '--rev', String(revision)]),
        rig.out(['endpoint', 'hashkv', '-w', 'json', '--rev', String(revision)]),
      ]);
      const expected = /"hash":(\d+).*"compact_revision":(\d+)/.exec(member);
      // A member answers for the compact revision with the hash from before the compaction.
      if (revision === 3) expect(file.status).toBe(0);
      else
        expect(file.stdout).toBe(
          `${expected?.[1]}, ${revision || lastRevision}, ${expected?.[2]}\n`,
        );
    }
    expect((await utl.run(['hashkv', snapshot, '--rev', '2'])).stderr).toBe(
      'Error: mvcc: required revision has been compacted\n',
    );
    expect((await utl.run(['hashkv', snapshot, '--rev', '99'])).stderr).toBe(
      'Error: mvcc: required revision is a future revision\n',
    );
  });
});

describe('snapshot restore', () => {
  it('makes a member of a new cluster with the same keys', async () => {
    const member = await ServerProcess.prepare();
    try {
      const restored = await utl.run(['snapshot', 'restore', snapshot, ...flagsFor(member)]);
      expect(restored.status).toBe(0);
      await member.restart();
      const there = rig.tool.with('--endpoints', member.endpoint);
      expect((await there.run(['get', '', '--prefix'])).stdout).toBe('a\nA2\nc\nC\n');
      expect((await there.run(['get', 'a', '--rev=4', '--print-value-only'])).stdout).toBe('A\n');
      const peer = `http://127.0.0.1:${member.peerPort}`;
      expect((await there.run(['member', 'list'])).stdout).toMatch(
        new RegExp(`^[0-9a-f]+, started, default, ${peer}, http://${member.endpoint}, false\n$`),
      );
      const [here, hash] = await Promise.all([
        rig.out(['endpoint', 'hashkv', '-w', 'json']),
        there.run(['endpoint', 'hashkv', '-w', 'json']),
      ]);
      const pattern = /"hash":\d+,"compact_revision":\d+,"hash_revision":\d+/;
      expect(pattern.exec(hash.stdout)?.[0]).toBe(pattern.exec(here)?.[0]);
      expect((await there.run(['put', 'd', 'D'])).stdout).toBe('OK\n');
    } finally {
      await member.remove();
    }
  });

  it('lets the revision jump, and takes what was before for compacted', async () => {
    const member = await ServerProcess.prepare();
    try {
      const bump = ['--bump-revision', '1000', '--mark-compacted'];
      expect(
        (await utl.run(['snapshot', 'restore', snapshot, ...flagsFor(member), ...bump])).status,
      ).toBe(0);
      await member.restart();
      const there = rig.tool.with('--endpoints', member.endpoint);
      const all = await there.run(['get', 'a', '--prefix', '-w', 'json']);
      expect(all.stdout).toContain(`"revision":${lastRevision + 1000},`);
      expect((await there.run(['watch', 'a', `--rev=${lastRevision}`])).stderr).toContain(
        'watch was canceled (etcdserver: mvcc: required revision has been compacted)',
      );
    } finally {
      await member.remove();
    }
  });

  it('refuses files that were changed, and leaves nothing behind', async () => {
    const member = await ServerProcess.prepare();
    const changed = join(utl.directory, 'changed.db');
    copyFileSync(snapshot, changed);
    const bytes = readFileSync(changed);
    bytes.writeUInt8((bytes.at(5000) ?? 0) ^ 1, 5000);
    writeFileSync(changed, bytes);
    const mismatch = await utl.run(['snapshot', 'restore', changed, ...flagsFor(member)]);
    expect(mismatch.status).toBe(1);
    expect(mismatch.stderr).toMatch(/\nError: expected sha256 \[[\d ]+\], got \[[\d ]+\]\n$/);
    const bare = join(utl.directory, 'bare.db');
    writeFileSync(bare, readFileSync(snapshot).subarray(0, -32));
    const missing = await utl.run(['snapshot', 'restore', bare, ...flagsFor(member)]);
    expect(missing.stderr).toContain('snapshot missing hash but --skip-hash-check=false\n');
    expect(readdirSync(member.dataDir)).toEqual([]);
    const trusting = ['snapshot', 'restore', bare, '--skip-hash-check', ...flagsFor(member)];
    expect((await utl.run(trusting)).status).toBe(0);
    expect((await utl.run(trusting)).stderr).toContain(
      `Error: data-dir ${JSON.stringify(member.dataDir)} not empty or could not be read\n`,
    );
    await member.remove();
  });

  it.each([
    ['inside of the member', 'r1', 'r1/member/wal'],
    ['deeper in the member', 'r2', 'r2/member/logs/wal/'],
    ['under a name that a restore might use', 'r5', 'r5/member/scratch'],
    ['beside the member', 'r3', 'r3/wal'],
    ['somewhere else', 'r4/', 'w4//deep/wal'],
  ])('puts the log %s', async (_where, dataDir, walDir) => {
    const places = ['--data-dir', under(dataDir), '--wal-dir', under(walDir)];
    const { status, stderr } = await utl.run(['snapshot', 'restore', snapshot, ...places]);
    expect({ status, stderr: status === 0 ? '' : stderr }).toEqual({ status: 0, stderr: '' });
    expect(readdirSync(under(walDir)).some((name) => name.endsWith('.wal'))).toBe(true);
    expect(readdirSync(join(under(dataDir), 'member')).includes('snap')).toBe(true);
  });

  it.each([
    ['the data directory itself', 'q', 'q'],
    ['above it', 'q/data', 'q'],
    ["the member's snapshots", 'q', 'q/member/snap'],
    ['the member', 'q', 'q/member'],
    ['the unfinished member', 'q', 'q/member.part/wal'],
  ])('refuses a log in %s, and leaves nothing behind', async (_where, dataDir, walDir) => {
    const places = ['--data-dir', under(dataDir), '--wal-dir', under(walDir)];
    const { status, stderr } = await utl.run(['snapshot', 'restore', snapshot, ...places]);
    expect(status).toBe(1);
    expect(stderr).toContain("overlaps the member's other data\n");
    expect(existsSync(under('q'))).toBe(false);
  });

  it('leaves nothing of a place that it cannot write', async () => {
    const places = ['--data-dir', under('p'), '--wal-dir', '/dev/null/wal'];
    const { status, stderr } = await utl.run(['snapshot', 'restore', snapshot, ...places]);
    expect(status).toBe(1);
    expect(stderr).toContain('mkdir /dev/null/wal: not a directory');
    expect(existsSync(under('p'))).toBe(false);
  });

  it.each([
    ['beside', 'v1', 'v1.log'],
    ['in', 'v2', 'v2/log'],
  ])("takes new volumes, with the log's %s that of the data", async (_, dataDir, walDir) => {
    for (const path of [dataDir, walDir])
      mkdirSync(under(`${path}/lost+found`), { recursive: true });
    const places = ['--data-dir', under(dataDir), '--wal-dir', under(walDir)];
    const failed = await utl.run(['snapshot', 'restore', under('missing.db'), ...places]);
    expect([failed.status, readdirSync(under(walDir))]).toEqual([1, ['lost+found']]);
    expect((await utl.run(['snapshot', 'restore', snapshot, ...places])).status).toBe(0);
    const files = ['0000000000000000-0000000000000000.wal', 'lost+found'];
    expect(readdirSync(under(walDir)).sort()).toEqual(files);

    const again = await utl.run(['snapshot', 'restore', snapshot, '--wal-dir', under(walDir)]);
    expect(again.stderr).toContain('exists and is not empty');
    expect(readdirSync(under(walDir)).sort()).toEqual(files);
  });

  it('refuses flags that contradict each other', async () => {
    const refused = async (...flags: readonly string[]): Promise<string> => {
      const { stderr } = await utl.run([
        'snapshot',
        'restore',
        snapshot,
        '--data-dir',
        'x',
        ...flags,
      ]);
      return stderr;
    };
    expect(await refused('--name', 'other')).toBe(
      'Error: couldn\'t find local name "other" in the initial cluster configuration\n',
    );
    expect(await refused('--initial-advertise-peer-urls', 'http://h:1')).toBe(
      'Error: --initial-cluster has default=http://localhost:2380 but missing from --initial-advertise-peer-urls=http://h:1\n',
    );
    expect(await refused('--initial-cluster', 'default=nonsense')).toBe(
      'Error: URL scheme must be http, https, unix, or unixs: nonsense\n',
    );
    expect(await refused('--bump-revision', '5')).toBe(
      'Error: --mark-compacted required if --revision-bump > 0\n',
    );
    expect(existsSync(join(utl.directory, 'x'))).toBe(false);
  });
});

describe('a stopped member', () => {
  it('gives its data, and is not changed', async () => {
    const member = await ServerProcess.start();
    try {
      const there = rig.tool.with('--endpoints', member.endpoint);
      for (const key of ['x', 'y']) await there.run(['put', key, key]);
      const hashOf = (text: string): string | undefined => /"hash":\d+/.exec(text)?.[0];
      const live = hashOf((await there.run(['endpoint', 'hashkv', '-w', 'json'])).stdout);
      const running = await utl.run(['snapshot', 'status', member.dataDir]);
      expect(running.stderr).toContain('the member is running; use etcdctl snapshot save\n');
      await member.kill('SIGTERM');
      const before = readdirSync(member.dataDir, { recursive: true });
      const hash = await utl.run(['hashkv', member.dataDir, '-w', 'json']);
      expect(hashOf(hash.stdout)).toBe(live);
      const file = join(utl.directory, 'stopped.db');
      const saved = await utl.run(['snapshot', 'save', file, '--data-dir', member.dataDir]);
      expect(saved.stdout).toBe(`Snapshot saved at ${file}\n`);
      expect((await utl.run(['snapshot', 'status', file])).stdout).toContain(', 3, 2, ');
      const restored = ['snapshot', 'restore', member.dataDir, '--data-dir', under('again')];
      expect((await utl.run(restored)).status).toBe(0);
      expect(readdirSync(member.dataDir, { recursive: true })).toEqual(before);
    } finally {
      await member.remove();
    }
  });

  it('gives its own data beside a stray database, and without a pointer to it', async () => {
    const member = await ServerProcess.start();
    try {
      const there = rig.tool.with('--endpoints', member.endpoint);
      await there.run(['put', 'x', 'x']);
      await there.run(['defrag']);
      await member.kill('SIGTERM');
      const expectOwn = async (warning: string): Promise<void> => {
        const { stdout, stderr } = await utl.run(['snapshot', 'status', member.dataDir]);
        expect(stdout).toContain(', 2, 1, ');
        expect(stderr).toContain(warning);
      };
      copyFileSync(snapshot, join(member.dataDir, 'member/snap/db'));
      await expectOwn('ignoring a bbolt database');
      const pointer = join(member.dataDir, 'member/rocks/CURRENT');
      writeFileSync(pointer, 'damaged');
      await expectOwn('CURRENT is missing or damaged');
      rmSync(pointer);
      await expectOwn('CURRENT is missing or damaged');
      mkdirSync(join(member.dataDir, 'member/rocks/0000000000000003'));
      const unsure = await utl.run(['snapshot', 'status', member.dataDir]);
      expect(unsure.stderr).toContain('is missing; there is 0000000000000002, 0000000000000003\n');
    } finally {
      await member.remove();
    }
  });

  it('is saved before its first start after a restore, to where a file can be', async () => {
    await utl.run(['snapshot', 'restore', snapshot, '--data-dir', under('unstarted')]);
    const save = (file: string): Promise<ToolEnd> =>
      utl.run(['snapshot', 'save', file, '--data-dir', under('unstarted')]);
    expect((await save('nowhere/x')).stderr).toBe(
      'Error: could not open nowhere/x.part (open nowhere/x.part: no such file or directory)\n',
    );
    const refusal = `Error: could not open ${under('')} (is a directory)\n`;
    expect((await save(under(''))).stderr).toBe(refusal);
    expect((await rig.run(['snapshot', 'save', under('')])).stderr).toBe(refusal);
    expect((await save('unstarted.db')).status).toBe(0);
    const again = await utl.run(['snapshot', 'restore', 'unstarted.db', '--data-dir', 'twice']);
    expect(again.status).toBe(0);
    expect((await utl.run(['snapshot', 'status', 'twice'])).stdout).toContain(
      `, ${lastRevision}, 2, `,
    );
  });

  it('is told from other directories', async () => {
    const { status, stderr } = await utl.run(['snapshot', 'status', utl.directory]);
    expect(status).toBe(1);
    expect(stderr).toBe(`Error: ${utl.directory} is not the data directory of a member\n`);
  });
});

describe('the store of a stopped member', () => {
  it('is defragmented and migrated, and starts again', async () => {
    const member = await ServerProcess.start();
    const dataDir = ['--data-dir', member.dataDir];
    try {
      const there = rig.tool.with('--endpoints', member.endpoint);
      await there.run(['put', 'a', 'b']);
      const locked = await utl.run(['defrag', ...dataDir, '--timeout', '10ms']);
      expect(locked.status).toBe(1);
      expect(locked.stderr).toContain(`Error: Failed to defragment etcd data[${member.dataDir}] (`);
      await member.kill('SIGTERM');
      expect(await utl.run(['defrag', ...dataDir])).toEqual({
        status: 0,
        stdout: '',
        stderr: expect.stringContaining('"msg":"finished defragmenting directory"'),
      });
      const migrate = ['migrate', ...dataDir, '--target-version'];
      expect((await utl.run([...migrate, '3.7'])).stderr).toContain('storage version up-to-date');
      for (const [version, reason] of [
        ['9.0', 'changing major storage version is not supported'],
        ['3.9', 'version "3.8.0" is not supported'],
      ]) {
        expect(await utl.run([...migrate, version])).toMatchObject({
          status: 1,
          stderr: `Error: cannot create migration plan: ${reason}\n`,
        });
      }
      expect((await utl.run([...migrate, '3.9', '--force'])).stderr).toContain('forcefully set');
      expect((await utl.run([...migrate, '3.7'])).stderr).not.toContain('"warn"');
      for (const version of ['3.6', '3.5']) {
        const lowered = await utl.run([...migrate, version]);
        expect(lowered.status).toBe(0);
        expect(lowered.stderr).toMatch(/updated storage version.*\n.*cluster version is unchanged/);
      }
      await member.restart();
      expect((await there.run(['get', 'a'])).stdout).toBe('a\nb\n');
    } finally {
      await member.remove();
    }
  });

  it.each([
    ['3', 'wrong target version format, expected "X.Y", got "3"'],
    ['3.x', 'failed to parse target version: 3.x.0 is not in dotted-tri format'],
    ['3.4', 'target version "3.4" not supported. Minimal "3.5"'],
  ])('is not migrated to %s', async (version, message) => {
    const migrate = ['migrate', '--data-dir', '/nothing', '--target-version', version];
    expect(await utl.run(migrate)).toMatchObject({ status: 128, stderr: `Error: ${message}\n` });
  });

  it('has to be named', async () => {
    expect((await utl.run(['migrate'])).stderr).toBe(
      'Error: required flag(s) "data-dir", "target-version" not set\n',
    );
  });
});

describe('the program', () => {
  it('tells its version and helps', async () => {
    const { stdout } = await utl.run(['version']);
    expect(stdout).toBe('etcdutl version: 3.7.1\nAPI version: 3.7\n');
    expect((await utl.run(['snapshot', 'restore', '--help'])).stdout).toContain(
      '--skip-hash-check',
    );
  });
});

it('restores into NAME.etcd without --data-dir, and never over an earlier restore', async () => {
  const restore = () => utl.run(['snapshot', 'restore', snapshot]);
  expect((await restore()).status).toBe(0);
  expect(existsSync(under('default.etcd/member/wal'))).toBe(true);
  expect((await restore()).stderr).toContain('data-dir "default.etcd" not empty');
});
