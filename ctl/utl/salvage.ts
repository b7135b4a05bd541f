// Saves everything readable of a damaged store as a snapshot, and lists what is lost. The data
// directory is not modified.

import { dirname, resolve } from 'node:path';
import { EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import {
  type SalvagedStore,
  salvageStore,
} from '../../server/storage/rocks/opening/salvage-store.ts';
import { KEY_BUCKET, MetaKey, mainRevision, revisionKey } from './revision-record.ts';
import { Losses } from './salvage-losses.ts';

/** Writes the database of the store in `directory` to `file`, and prints the losses. */
export async function salvageInto(directory: string, file: string): Promise<void> {
  const temporaryDirectory = dirname(resolve(file));
  const store = await salvageStore({ directory, logger: SILENT_LOGGER, temporaryDirectory });
  try {
    const damaged = store.blanked.flatMap(({ bytes, isMeta }) => (isMeta ? [] : [bytes]));
    const losses = new Losses(damaged, store.directory, await compactedRevision(store));
    const buckets = [...store.view.buckets()].map(({ name, batches }) => ({
      name,
      batches: equalBytes(name, KEY_BUCKET) && damaged.length > 0 ? kept(batches, losses) : batches,
    }));
    await writeBboltFile(file, buckets);
    const lines = [...damageLines(store), ...losses.lines()];
    for (const line of lines.length > 0 ? lines : ['no damage found']) writeOut(`${line}\n`);
  } finally {
    await store.close();
  }
}

async function* kept(
  batches: AsyncIterable<readonly Pair[]> | Iterable<readonly Pair[]>,
  losses: Losses,
): AsyncGenerator<Pair[]> {
  for await (const batch of batches) yield batch.filter((pair) => losses.keeps(...pair));
  const newest = losses.end();
  // An empty record, as --bump-revision writes it, keeps the revision from going back.
  if (newest !== undefined) yield [[revisionKey(newest), EMPTY_BYTES]];
}

async function compactedRevision({ view }: SalvagedStore): Promise<number> {
  let revision = 0;
  for await (const batch of view.pairs('meta')) {
    for (const [key, value] of batch) {
      if (equalBytes(key, MetaKey.scheduledCompact) || equalBytes(key, MetaKey.finishedCompact))
        revision = Math.max(revision, mainRevision(value));
    }
  }
  return revision;
}

function damageLines({ blanked, logProblem }: SalvagedStore): string[] {
  const lines = blanked.map(({ table, offset }) => `damaged: ${table} at byte ${offset}`);
  if (logProblem !== undefined)
    lines.push(`damaged: ${logProblem}`, 'lost: possibly the newest writes');
  if (blanked.some(({ isMeta }) => isMeta)) {
    lines.push(
      'lost: possibly leases, users, roles, and that authentication is on; check them after the restore',
    );
  }
  return lines;
}
