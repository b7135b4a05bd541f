// Goal: a member's disk is judged before anything on it changes. What cannot be used is refused and
// stays as it was; --force-new-cluster goes on with an intact store whose log is lost.
// Method: the disk of a member that has applied some entries, with parts removed, damaged or in the
// way. A failure means data destroyed by a start, or no way to data that is there.

import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { EntryType } from '../../../lib/proto/gen/raft.ts';
import { bootstrapLog, initialCluster } from '../../../server/cluster/bootstrap.ts';
import { formatId, memberJson } from '../../../server/cluster/member.ts';
import { type OpenStorage, openStorage } from '../../../server/member/boot/open-storage.ts';
import type { LoneMember } from '../../../server/member/parts/storage-options.ts';
import { allRevisions } from '../../support/all-revisions.ts';

const NAMES = ['a', 'b', 'c'];
const CLUSTER = initialCluster(
  NAMES.map((name, i) => ({ name, peerUrls: [`http://127.0.0.1:${i + 1}`] })),
  'token',
);
const SELF = CLUSTER.members.find(({ name }) => name === 'a');
const ALONE: LoneMember = { name: 'a', peerUrls: ['http://127.0.0.1:1'], clusterToken: 'token' };
const ENTRY_COUNT = 50;
const LIVE = 'member/rocks/0000000000000001';

let dataDir: string;
let warnings: string[];
let logger: Logger;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'open-storage-'));
  warnings = [];
  logger = { ...SILENT_LOGGER, warn: (message) => void warnings.push(message) };
});

afterEach(() => rmSync(dataDir, { recursive: true }));

function open(forceNewCluster?: LoneMember): Promise<OpenStorage> {
  return openStorage({
    dataDir,
    walDir: '',
    logger,
    defragThresholdMegabytes: 0,
    wal: {
      fillAhead: false,
      onFatal: (error) => {
        throw error;
      },
    },
    forceNewCluster,
    foundCluster: async () => ({
      memberId: SELF?.id ?? 0n,
      clusterId: CLUSTER.clusterId,
      log: bootstrapLog(CLUSTER.members),
      others: [],
    }),
  });
}

async function close({ wal, backend }: OpenStorage): Promise<void> {
  await new Promise<void>((resolve) => wal.close(resolve));
  await backend.close();
}

/** A member that has applied entries; its disk is closed. */
async function filled(): Promise<void> {
  const storage = await open();
  const { backend, wal, hardState } = storage;
  const first = storage.log.lastIndex + 1;
  for (const member of CLUSTER.members) {
    backend.put('members', utf8Bytes(formatId(member.id)), utf8Bytes(memberJson(member)));
  }
  for (let index = first; index < first + ENTRY_COUNT; index++) {
    const entry = { type: EntryType.normal, term: 1, index, data: utf8Bytes('entry') };
    wal.append([entry], { ...hardState, commit: index }, true);
    backend.putRevision(index, 0, false, utf8Bytes(`value ${index}`));
    backend.put('meta', utf8Bytes('consistent_index'), bytesOf(index));
    backend.put('meta', utf8Bytes('term'), bytesOf(1));
    backend.commit();
  }
  await close(storage);
}

function bytesOf(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(value));
  return bytes;
}

/** Every file with its content, and every directory. */
function disk(): string[] {
  const entries = readdirSync(dataDir, { recursive: true, withFileTypes: true });
  return entries
    .map((entry) => {
      const path = join(entry.parentPath, entry.name);
      return `${path} ${entry.isFile() ? readFileSync(path, 'base64').slice(0, 100_000) : ''}`;
    })
    .sort();
}

async function expectRefused(reason: RegExp, forced?: LoneMember): Promise<void> {
  const before = disk();
  await expect(open(forced)).rejects.toThrow(reason);
  expect(disk()).toEqual(before);
}

async function expectData(storage: OpenStorage): Promise<void> {
  const records = allRevisions(storage.backend);
  expect(records.length).toBe(ENTRY_COUNT);
  expect(utf8Text(records.at(-1)?.value ?? new Uint8Array())).toMatch(/^value /);
  await close(storage);
}

describe('the disk of a member', () => {
  it('is opened again as it was', async () => {
    await filled();
    await expectData(await open());
    expect(warnings).toEqual([]);
  });

  it('without its log is refused, and --force-new-cluster goes on with the store', async () => {
    await filled();
    const wal = join(dataDir, 'member/wal');
    renameSync(wal, `${dataDir}-wal`);
    await expectRefused(/write-ahead log in .* is missing, .*--force-new-cluster.*operations.md/);
    // Put back, all is well.
    renameSync(`${dataDir}-wal`, wal);
    await expectData(await open());
    rmSync(wal, { recursive: true });
    const forced = await open(ALONE);
    expect(forced.metadata.nodeId).toBe(SELF?.id);
    expect(forced.position.index).toBe(ENTRY_COUNT + NAMES.length);
    // The other two are removed, committed at once.
    expect(forced.log.lastIndex).toBe(forced.position.index + 2);
    expect(forced.hardState.commit).toBe(forced.log.lastIndex);
    expect(warnings.join()).toContain('the last writes before the member ended may be missing');
    await expectData(forced);
    // From now on it is a member like any other.
    const again = await open();
    expect(again.snapshotIndex).toBe(ENTRY_COUNT + NAMES.length);
    expect(again.log.lastIndex).toBe(again.position.index + 2);
    await expectData(again);
  });

  it.each([
    ['damaged', /crc mismatch|malformed|unexpected/],
    ['shortened', /the store is at index 53, but the log ends at index/],
  ])('with a %s log is refused and can be forced', async (damage, reason) => {
    await filled();
    const wal = join(dataDir, 'member/wal');
    const segment = join(wal, readdirSync(wal).find((name) => name.endsWith('.wal')) ?? '');
    const bytes = readFileSync(segment);
    const end = bytes.findLastIndex((byte) => byte !== 0);
    if (damage === 'damaged') bytes[Math.floor(end / 2)] = (bytes[Math.floor(end / 2)] ?? 0) ^ 0xff;
    else bytes.fill(0, Math.floor(end / 2 / 512) * 512);
    writeFileSync(segment, bytes);
    await expectRefused(reason);
    await expectData(await open(ALONE));
    expect(readdirSync(wal).filter((name) => name.endsWith('.broken')).length).toBe(1);
    await expectData(await open());
  });

  it('keeps what it had not heard to be committed when it is forced', async () => {
    await filled();
    const before = await open();
    const last = before.log.lastIndex;
    const entry = { type: EntryType.normal, term: 1, index: last + 1, data: utf8Bytes('entry') };
    before.wal.append([entry], before.hardState, true);
    await close(before);
    const forced = await open(ALONE);
    expect(forced.log.entry(last + 1).data).toEqual(utf8Bytes('entry'));
    expect(forced.hardState.commit).toBe(last + NAMES.length);
    expect(forced.hardState.commit).toBe(forced.log.lastIndex);
    await close(forced);
  });

  it('goes on without the file of its snapshot', async () => {
    await filled();
    rmSync(join(dataDir, 'member/wal'), { recursive: true });
    await expectData(await open(ALONE));
    rmSync(join(dataDir, 'member/snap'), { recursive: true });
    await expectData(await open());
  });

  it('goes on when no file of a snapshot can be read', async () => {
    await filled();
    rmSync(join(dataDir, 'member/wal'), { recursive: true });
    await expectData(await open(ALONE));
    const snap = join(dataDir, 'member/snap');
    const names = readdirSync(snap);
    for (const name of names) writeFileSync(join(snap, name), 'x');
    await expectData(await open());
    expect(readdirSync(snap)).toEqual(names.map((name) => `${name}.broken`));
  });

  it.each([
    'member/snap/0000000000000009-0000000000000099.snap',
    'member/wal/0.tmp',
    'member/rocks/CURRENT',
    `${LIVE}/000999.log`,
    `${LIVE}/index.image`,
  ])('is refused by name when %s is a named pipe', async (name) => {
    await filled();
    rmSync(join(dataDir, name), { force: true });
    execFileSync('mkfifo', [join(dataDir, name)]);
    await expectRefused(new RegExp(`${name} is not a regular file`));
  });

  it('starts beside named pipes that it does not open', async () => {
    await filled();
    const names = ['.touch', 'member/snap/pipe', 'member/wal/pipe', `${LIVE}/pipe`];
    execFileSync('mkfifo', names, { cwd: dataDir });
    await expectData(await open());
    for (const name of names) expect(existsSync(join(dataDir, name))).toBe(true);
  });

  it('without its store is refused when the log has not everything', async () => {
    await filled();
    rmSync(join(dataDir, 'member/wal'), { recursive: true });
    await expectData(await open(ALONE));
    rmSync(join(dataDir, 'member/rocks'), { recursive: true });
    const reason = /the store in .* is missing, and the log starts after index 53/;
    await expectRefused(reason);
    await expectRefused(reason, ALONE);
  });

  it.each([
    '.touch/file',
    'member/snap/.touch/file',
    'member/snap/db.tmp/file',
    'member/snap/0000000000000009-0000000000000099.snap/file',
    'member/wal/0000000000000009-0000000000000099.wal/file',
    'member/rocks/CURRENT.tmp/file',
    'member/rocks/aside',
    'member/rocks/0000000000000002',
    `${LIVE}/SYNCED/file`,
    `${LIVE}/SYNCED.tmp/file`,
    `${LIVE}/index.image/file`,
    `${LIVE}/index.image.tmp/file`,
  ])('starts with %s in the way, and keeps it', async (name) => {
    await filled();
    rmSync(join(dataDir, name.replace(/\/file$/, '')), { force: true });
    mkdirSync(dirname(join(dataDir, name)), { recursive: true });
    writeFileSync(join(dataDir, name), 'precious');
    await expectData(await open());
    await expectData(await open());
    expect(disk().filter((line) => line.endsWith(` ${btoa('precious')}`))).toHaveLength(1);
    expect(warnings).toContain('found invalid file under data directory');
  });

  it.each(['member/rocks/CURRENT', `${LIVE}/CURRENT`, `${LIVE}/000999.log`])(
    'is refused by name when %s is a directory',
    async (name) => {
      await filled();
      rmSync(join(dataDir, name), { force: true });
      mkdirSync(join(dataDir, name));
      await expectRefused(new RegExp(`${name} is a directory`));
    },
  );

  it('keeps strangers in every directory', async () => {
    await filled();
    const strangers = ['x', 'member/x', 'member/snap/tmp123', 'member/snap/db', 'member/wal/0.tmp'];
    for (const name of strangers) {
      mkdirSync(join(dataDir, name), { recursive: true });
      writeFileSync(join(dataDir, name, 'file'), 'precious');
    }
    await expectData(await open());
    for (const name of strangers) expect(existsSync(join(dataDir, name, 'file'))).toBe(true);
    expect(warnings.length).toBe(strangers.length);
  });
});
