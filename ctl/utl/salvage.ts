// Saves everything readable of a damaged store as a snapshot, and lists what is lost. The data
// directory is not modified.

import { join } from 'node:path';
import { EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { move } from '../../lib/process/durable-files.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import type { DataPaths } from '../../server/storage/data-dir.ts';
import {
  type SalvagedStore,
  salvageStore,
} from '../../server/storage/rocks/offline/salvage-store.ts';
import {
  exportWithLogTail,
  hasWrites,
  lostLogLine,
  readLogTail,
  storedIn,
  type Target,
} from './log-tail.ts';
import { isCompactionMark, KEY_BUCKET, mainRevision, revisionKey } from './revision-record.ts';
import { Losses } from './salvage-losses.ts';
import type { UsersLoss } from './salvaged-file.ts';

/** Writes the database of the member to `file`, and prints the losses. */
export async function salvageInto(paths: DataPaths, { scratch, file }: Target): Promise<UsersLoss> {
  const options = { directory: paths.rocks, logger: SILENT_LOGGER, temporaryDirectory: scratch };
  const store = await salvageStore(options);
  try {
    const damaged = store.blanked.flatMap(({ bytes, isMeta }) => (isMeta ? [] : [bytes]));
    const losses = new Losses(damaged, store.directory, await compactedRevision(store));
    const buckets = [...store.view.buckets()].map(({ name, batches }) => ({
      name,
      batches:
        equalBytes(name, KEY_BUCKET) && store.lacksRevisions
          ? kept(batches, losses, store.damagedRevisionMax)
          : batches,
    }));
    await writeBboltFile(file, buckets);
    const found = [...damageLines(store), ...losses.lines()];
    const ofLog = await addLog(store, paths.wal, { scratch, file });
    const lines = found.length > 0 ? found : ['no damage found'];
    // Without the log, nothing can be said of the newest writes.
    const isLogLost = ofLog[0]?.startsWith('lost') === true;
    if (found.length === 0 && isLogLost) lines[0] += ' in the store';
    for (const line of [...lines, ...ofLog]) writeOut(`${line}\n`);
    if (store.hasOutdatedMeta) return 'outdated';
    if (store.logProblem !== undefined && isLogLost) return 'behind';
    return store.lacksMeta ? 'missing' : 'none';
  } finally {
    await store.close();
  }
}

/** Applies the rest of the Raft log to `file`, if that is safe. Returns the lines of the report. */
async function addLog(store: SalvagedStore, wal: string, target: Target): Promise<string[]> {
  const stored = storedIn(target.file);
  const tail = readLogTail(wal, store.lacksMeta ? { ...stored, memberIds: [] } : stored);
  const lost = (reason: string): string[] => [lostLogLine(reason, stored)];
  if (tail.kind !== 'read') return lost(tail.reason);
  if (!hasWrites(tail)) return [];
  if (!store.isIndexReliable) return lost('the damage hides which of them the store has');
  const file = join(target.scratch, 'with-log.db');
  try {
    const applied = await exportWithLogTail(target.file, tail, { scratch: target.scratch, file });
    await move(file, target.file);
    const [before = 0, after = 0] = applied ?? [];
    const revisions = after > before ? `, as revisions ${before + 1} to ${after}` : '';
    const line = `recovered: ${tail.entries.length} entries of the write-ahead log${revisions}`;
    const caveat = '; one that depends on a lost key, lease or user may have had another result';
    return [store.lacksMeta || store.lacksRevisions ? `${line}${caveat}` : line];
  } catch (error) {
    return lost(messageOf(error));
  }
}

async function* kept(
  batches: AsyncIterable<readonly Pair[]> | Iterable<readonly Pair[]>,
  losses: Losses,
  damagedRevisionMax: number,
): AsyncGenerator<Pair[]> {
  for await (const batch of batches) yield batch.filter((pair) => losses.keeps(...pair));
  const newest = losses.end(damagedRevisionMax);
  // An empty record, as --bump-revision writes it, keeps the revision from going back.
  if (newest !== undefined) yield [[revisionKey(newest), EMPTY_BYTES]];
}

async function compactedRevision({ view }: SalvagedStore): Promise<number> {
  let revision = 0;
  for await (const batch of view.pairs('meta')) {
    for (const [key, value] of batch) {
      if (isCompactionMark(key)) revision = Math.max(revision, mainRevision(value));
    }
  }
  return revision;
}

function damageLines({ blanked, dropped, lacksMeta, logProblem }: SalvagedStore): string[] {
  const lines = blanked.map(({ table, offset }) => `damaged: ${table} at byte ${offset}`);
  lines.push(...dropped.map(({ name, problem }) => `damaged: ${name} ${problem}`));
  if (logProblem !== undefined) lines.push(`damaged: ${logProblem}`);
  if (lacksMeta) lines.push('lost: possibly leases, users and roles');
  return lines;
}
