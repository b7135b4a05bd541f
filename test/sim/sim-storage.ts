// The storage of a simulated member. The log and the Raft snapshots are the server's own, on the
// machine's file system. The store and its copies are values in memory, in place of RocksDB.

import { must } from '../../lib/base/assert.ts';
import { continueLog, createLog, positionFault } from '../../server/member/boot/open-log.ts';
import { findLog } from '../../server/member/boot/raft-log.ts';
import type { DataDirectory } from '../../server/member/parts/disk-ports.ts';
import type { Databases, MemberStorage } from '../../server/member/parts/member-storage.ts';
import type { StorageOptions } from '../../server/member/parts/storage-options.ts';
import { readPosition } from '../../server/node/entry-applier.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import type { ScrubbedStore } from '../../server/storage/scrub/scrubbed-store.ts';
import { SnapDirectory } from '../../server/storage/snap/snap-directory.ts';
import { Wal } from '../../server/storage/wal/wal.ts';
import { SimBackend } from './sim-backend.ts';
import type { SimProcess } from './sim-process.ts';
import type { StoreImage } from './store-image.ts';

/** A database travels as one chunk, which stands for its content. */
const SENT: WeakMap<Uint8Array, StoreImage> = new WeakMap();

export async function openSimStorage(
  process: SimProcess,
  given: StorageOptions,
): Promise<MemberStorage> {
  const { machine, host } = process;
  const paths = dataPaths(given.dataDir);
  await given.recover?.();
  const options = {
    ...given,
    foundCluster: async () => machine.cluster,
    wal: walOptions(process, given),
  };
  const snapshots = new SnapDirectory(paths.snap, { fileSystem: machine.files });
  const backend = new SimBackend(machine.store, process);
  const found = Wal.exists(paths.wal, machine.files) && findLog(paths.wal, snapshots, given.logger);
  if (found) {
    const { index } = found.start;
    // The last process ended between a received snapshot's record and its installation.
    if (readPosition(backend).index < index && machine.received.has(index)) {
      host.trace.add('finish install', machine.number, index);
      backend.replace(machine.received.get(index));
    }
    const lastIndex = index + found.contents.entries.length;
    const fault = positionFault(readPosition(backend).index, index, lastIndex);
    // Only an unfinished repair may leave a store that does not fit its log.
    if (fault !== undefined && machine.repairRecord.isFatal) process.exit();
    if (fault !== undefined) throw new Error(fault);
  }
  const log = await (found
    ? continueLog(found, paths.wal, options)
    : createLog(paths.wal, machine.cluster, options.wal));
  snapshots.removeLeftovers();
  return {
    ...log,
    ...{ backend, snapshots, position: readPosition(backend), isTakenOver: false },
    wal: watchedLog(process, log),
    databases: simDatabases(process, backend),
    space: machine.volume?.space,
    valueCacheBytes: host.scenario.valueCacheBytes,
  };
}

function walOptions({ machine, host, scheduler }: SimProcess, { wal }: StorageOptions) {
  return {
    ...wal,
    syncTimer: undefined,
    fileSystem: machine.files,
    segmentSizeBytes: host.scenario.walSegmentBytes,
    fillAhead: false,
    monotonicMs: () => machine.clock.monotonicMs(),
    defer: (task) => scheduler.soon(task),
  };
}

/** The log with crash points around it, and the checkers looking on. */
function watchedLog(process: SimProcess, { wal, log }): MemberStorage['wal'] {
  return {
    append: (entries, hardState, mustSync, done, isLone) => {
      process.crashPoint('before append');
      process.host.onAppend(process, log, entries);
      const persisted = (): void => {
        process.crashPoint('before persisted');
        done();
        process.crashPoint('after persisted');
      };
      const syncsOnLoop = isLone && process.host.scenario.syncsOnLoop;
      wal.append(entries, hardState, mustSync, persisted, syncsOnLoop && !process.machine.isSlow);
      process.crashPoint('after append');
    },
    saveSnapshot: (record, done) => wal.saveSnapshot(record, done),
    releaseTo: (index) => wal.releaseTo(index),
    purge: (count, keptBytes) => wal.purge(count, keptBytes),
    purgeOld: (keptBytes) => wal.purgeOld(keptBytes),
    keepFrom: (index) => wal.keepFrom(index),
    get needsOld() {
      return wal.needsOld;
    },
    get oldBytes() {
      return wal.oldBytes;
    },
    close: (done) => wal.close(done),
  };
}

function simDatabases(process: SimProcess, backend: SimBackend): Databases {
  const { machine, host } = process;
  const stream = (_lane, onView: () => void) => {
    const opened = new Promise((resolve, reject) => {
      const view = (): void => {
        onView();
        const chunk = Uint8Array.of(0);
        SENT.set(chunk, machine.store.open());
        const failure = backend.readAll();
        if (failure !== undefined) reject(failure);
        else resolve({ totalBytes: 1, chunks: () => [chunk], close: async () => undefined });
      };
      process.scheduler.soon(() => backend.whenCommitted(view));
    });
    return { opened, abandon: () => undefined };
  };
  return {
    openExports: () => ({
      stream,
      stop: async () => undefined,
      get isReading() {
        return machine.store.backup !== undefined;
      },
      heldBytes: async () => machine.store.backup?.heldBytes ?? 0,
      cancelForSpace: () => {
        machine.store.backup = undefined;
      },
    }),
    receive: async (body, index) => {
      // The database is on disk before Raft hears of it.
      machine.received.set(index, await download(process, body));
      host.stats.snapshotsDelivered++;
      host.trace.add('received snapshot', machine.number, index);
      return 1;
    },
    install: async (index) => {
      await process.sync();
      process.crashPoint('before install');
      backend.replace(must(machine.received.get(index), `database ${index} was received`));
      process.crashPoint('after install');
    },
    release: async (index) => {
      for (const known of machine.received.keys())
        if (known <= index) machine.received.delete(known);
      process.crashPoint('after restore');
    },
  };
}

async function download(process: SimProcess, [chunk]: Iterable<Uint8Array>): Promise<StoreImage> {
  await process.sync();
  const image = must(SENT.get(chunk), 'a database was sent');
  const { isFull, volume } = process.machine;
  if (isFull || 2 * image.sizeBytes > (volume?.freeBytes ?? Infinity)) {
    throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
  }
  return image;
}

export function simDirectory(process: SimProcess): DataDirectory {
  const { machine, host } = process;
  let staged: StoreImage | undefined;
  const step = async (name: string): Promise<void> => {
    process.crashPoint(`repair: before ${name}`);
    await process.sync();
  };
  return {
    fileSystem: machine.files,
    segmentSizeBytes: host.scenario.walSegmentBytes,
    readRecord: () => machine.repairRecord,
    writeRecord: (record) => {
      process.crashPoint('repair: before the record');
      machine.repairRecord = record;
      host.trace.add(
        'repair record',
        machine.number,
        Number(record.damage !== ''),
        Number(record.isFatal),
      );
      process.crashPoint('repair: after the record');
    },
    freeBytes: async () => (machine.isFull ? 0 : (machine.volume?.freeBytes ?? 2 ** 40)),
    refuseIfLocked: async () => undefined,
    review: async () => {
      await step('the review');
      const backend = new SimBackend(machine.store, process);
      const failure = backend.readAll();
      if (failure !== undefined) throw failure;
      return readPosition(backend).index;
    },
    download: async (database) => {
      await step('the download');
      staged = await download(process, database);
    },
    swapIn: async () => {
      await step('setting the store aside');
      machine.store.isMissing = true;
      await step('moving the copy in');
      machine.store.replace(must(staged, 'a copy was downloaded'));
      host.stats.repairs++;
      await step('the end of the swap');
      return 'aside';
    },
    discard: async () => {
      staged = undefined;
    },
    openScrub: ({ storage }) => simScrub(process, storage.backend),
  };
}

function simScrub(process: SimProcess, backend: SimBackend): ScrubbedStore {
  return {
    onDamage: (listener) => {
      backend.onDamage = listener;
    },
    async *verifyRecords(column) {
      yield Uint8Array.of(0);
      const failure = column === 'revisions' ? backend.readAll() : undefined;
      if (failure !== undefined) throw failure;
    },
    listFiles: async () => [],
    // Nothing is to be noted, and the scrubber's timer would only slow the simulation down.
    noteTables: () => new Promise(() => undefined),
    readProgress: () => process.machine.scrubRecord,
    writeProgress: async (record) => {
      process.machine.scrubRecord = record;
    },
  };
}
