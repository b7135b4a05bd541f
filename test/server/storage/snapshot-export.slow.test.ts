// Goal: exports are few at a time and in order, end when nobody wants them, and leave nothing open.
// Method: a real store; staged writes hold what is being exported. A failure means a member killed
// by its own snapshots: files that are never freed, or threads that never end.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { concatBytes } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { RocksBackend } from '../../../server/storage/rocks/rocks-backend.ts';
import {
  CLIENT_EXPORTS_MAX,
  CLIENT_EXPORTS_WAITING_MAX,
  type ExportLane,
  PEER_EXPORTS_MAX,
  type SnapshotBytes,
  SnapshotExports,
} from '../../../server/storage/snapshot-export.ts';
import { openStore } from './rocks/temporary-store.ts';

const RECORDS = 2000;

let store: RocksBackend;
let exports: SnapshotExports;

beforeEach(async () => {
  store = await openStore();
  for (let main = 2; main < RECORDS; main++)
    store.putRevision(main, 0, false, new Uint8Array(1000));
  store.commit();
  exports = new SnapshotExports({ store, logger: SILENT_LOGGER });
});

afterEach(() => exports.stop());

/** Exports wait for the end of staged writes: until `store.commit()` they are being made. */
function holdExports(main = RECORDS): void {
  store.putRevision(main, 0, false, new Uint8Array(1));
}

/** Each open export has one reader for its tasks, and one for each column. */
function openCount(): number {
  return store.openReadCount() / 3;
}

async function fill(lane: ExportLane, count: number): Promise<SnapshotBytes[]> {
  return await Promise.all(Array.from({ length: count }, () => exports.stream(lane).opened));
}

/** "opened", or what went wrong. */
async function outcomeOf({ opened }: { opened: Promise<SnapshotBytes> }): Promise<string> {
  return await opened.then(
    () => 'opened',
    (error: Error) => error.message,
  );
}

describe('an export', () => {
  it('is read and then released', async () => {
    const exported = await exports.stream('client').opened;
    expect(openCount()).toBe(1);
    const pieces: Uint8Array[] = [];
    for (;;) {
      const piece = await exported.read(100_000);
      if (piece.length === 0) break;
      pieces.push(piece.slice());
    }
    expect(concatBytes(pieces)).toHaveLength(exported.totalBytes);
    const chunks = await exports.stream('peer').opened;
    let sizeBytes = 0;
    for await (const chunk of chunks.chunks()) sizeBytes += chunk.length;
    expect(sizeBytes).toBe(exported.totalBytes);
    await exported.close();
    await exported.close();
    await chunks.close();
    expect(openCount()).toBe(0);
  });

  it('that is abandoned while it is made ends, and the next one has its place', async () => {
    holdExports();
    const abandoned = Array.from({ length: CLIENT_EXPORTS_MAX }, () => exports.stream('client'));
    const next = exports.stream('client');
    for (const opening of abandoned) opening.abandon();
    for (const opening of abandoned) {
      expect(await outcomeOf(opening)).toBe('etcdserver: request canceled');
    }
    store.commit();
    expect(await outcomeOf(next)).toBe('opened');
    expect(openCount()).toBe(1);
  });

  it('that is abandoned after its view was taken leaves nothing', async () => {
    const opening = exports.stream('client', () => opening.abandon());
    expect(await outcomeOf(opening)).toBe('etcdserver: request canceled');
    expect(openCount()).toBe(0);
  });

  it('that is abandoned while it is read is closed', async () => {
    const opening = exports.stream('client');
    const exported = await opening.opened;
    expect(await exported.read(1000)).toHaveLength(1000);
    opening.abandon();
    await expect(exported.read(1000)).rejects.toThrow('etcdserver: request canceled');
    await exported.close();
    expect(openCount()).toBe(0);
  });
});

describe('exports', () => {
  it('are a few at a time, in their order, from the queue to the end', async () => {
    const first = await fill('client', CLIENT_EXPORTS_MAX);
    const order: string[] = [];
    const waiting = ['a', 'b', 'c'].map((name) => exports.stream('client', () => order.push(name)));
    waiting[1]?.abandon();
    expect(await Promise.all(waiting.slice(1, 2).map(outcomeOf))).toEqual([
      'etcdserver: request canceled',
    ]);
    expect([order, openCount()]).toEqual([[], CLIENT_EXPORTS_MAX]);
    await first[2]?.close();
    const second = await waiting[0]?.opened;
    expect([order, openCount()]).toEqual([['a'], CLIENT_EXPORTS_MAX]);
    await second?.close();
    await waiting[2]?.opened;
    expect([order, openCount()]).toEqual([['a', 'c'], CLIENT_EXPORTS_MAX]);
  });

  it('are refused when too many wait', async () => {
    holdExports();
    const many = CLIENT_EXPORTS_MAX + CLIENT_EXPORTS_WAITING_MAX;
    const taken = Array.from({ length: many }, () => exports.stream('client'));
    const refused = exports.stream('client');
    expect(await outcomeOf(refused)).toBe('etcdserver: too many requests');
    for (const opening of taken) opening.abandon();
    await Promise.all(taken.map(outcomeOf));
  });

  it('for peers do not wait for those for clients', async () => {
    await fill('client', CLIENT_EXPORTS_MAX);
    exports.stream('client').opened.catch(() => undefined);
    const peers = await fill('peer', PEER_EXPORTS_MAX);
    expect(openCount()).toBe(CLIENT_EXPORTS_MAX + PEER_EXPORTS_MAX);
    const waiting = exports.stream('peer');
    await peers[0]?.close();
    expect(await outcomeOf(waiting)).toBe('opened');
  });
});

describe('a stop', () => {
  it('ends exports that wait, are made or are sent, and begins none', async () => {
    const [sent] = await fill('client', CLIENT_EXPORTS_MAX - 1);
    holdExports();
    const made = exports.stream('client');
    const waiting = exports.stream('client');
    await exports.stop();
    const stopped = 'etcdserver: server stopped';
    expect(openCount()).toBe(0);
    expect(await outcomeOf(made)).toBe(stopped);
    expect(await outcomeOf(waiting)).toBe(stopped);
    await expect(sent?.read(1000)).rejects.toThrow(stopped);
    store.commit();
    expect(await outcomeOf(exports.stream('peer'))).toBe(stopped);
    expect(openCount()).toBe(0);
    await exports.stop();
  });
});

it('starts no thread for a small store, which would take longer than the export', async () => {
  const workers = [];
  const note = (worker) => workers.push(worker);
  process.on('worker', note);
  const exported = await exports.stream('peer').opened.finally(() => process.off('worker', note));
  expect(exported.totalBytes).toBeGreaterThan(1000 * RECORDS);
  await exported.close();
  expect(workers).toHaveLength(0);
});
