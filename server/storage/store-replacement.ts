// The file operations of a repair, on a store that is closed: reading it without changing it,
// building another from a peer's database, and putting that in its place.

import { readdir } from 'node:fs/promises';
import type { Backend, StoreCompression } from '../../lib/base/backend.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import { type Logger, SILENT_LOGGER } from '../../lib/base/logger.ts';
import { makeDirectories, move } from '../../lib/process/durable-files.ts';
import { ReceivedDatabases } from './received-databases.ts';
import { StoreOpenError } from './rocks/errors.ts';
import { GENERATION_NAME, generationName, writePointer } from './rocks/generations/pointer.ts';
import { openStoppedStore } from './rocks/offline/stopped-store.ts';
import { findGeneration } from './rocks/opening/generation-directory.ts';
import { makeAsideFolder, setAside } from './rocks/opening/set-aside.ts';
import { RocksBackend } from './rocks/rocks-backend.ts';
import { verifyRecords } from './scrub/verify-records.ts';

export interface Replacement {
  /** The directory of the store's generations. */
  readonly rocks: string;
  /** A directory on the same disk, for what is temporary. */
  readonly staging: string;
  readonly flushBytes: number;
  readonly appliedIndexOf: (store: Pick<Backend, 'get'>) => number;
  readonly compression?: StoreCompression;
}

/** Reads all records, and resolves with the last applied index. */
export async function reviewStore({
  rocks,
  staging,
  flushBytes,
  appliedIndexOf,
}: Replacement): Promise<number> {
  await makeDirectories(staging, 0o700);
  const options = { logger: SILENT_LOGGER, temporaryDirectory: staging, flushBytes };
  const { store, isNamed, close } = await openStoppedStore({ ...options, directory: rocks });
  try {
    if (!isNamed) throw new StoreOpenError('unreadable', `${rocks}/CURRENT is damaged`);
    for (const column of ['revisions', 'meta'] as const) {
      for await (const _ of verifyRecords(store, column));
    }
    return appliedIndexOf(store);
  } finally {
    await close();
  }
}

/** Builds a store in the staging directory. Throws unless it is at that index. */
export async function stageStore(
  { staging: directory, flushBytes, compression, appliedIndexOf }: Replacement,
  database: AsyncIterable<Uint8Array>,
  index: number,
  logger: Logger = SILENT_LOGGER,
): Promise<void> {
  const store = await RocksBackend.open({ directory, logger, flushBytes, compression });
  try {
    const received = new ReceivedDatabases(store, () => `${directory}/received.db`, {
      logger,
      appliedIndexOf,
    });
    await received.receive(
      database,
      index,
      () => false,
      () => undefined,
    );
    await received.install(index);
    if (appliedIndexOf(store) !== index) throw new Error(`the copy is not at index ${index}`);
  } finally {
    await store.close();
  }
}

/** Resolves with the folder that keeps the damaged files. */
export async function swapIn({ rocks, staging }: Replacement): Promise<string> {
  const generation = await findGeneration(staging);
  const folder = await makeAsideFolder(rocks);
  for (const name of await readdir(rocks)) {
    if (name === 'CURRENT' || GENERATION_NAME.test(name))
      await setAside(`${rocks}/${name}`, folder);
  }
  await FAILPOINTS.repairAfterSetAside.passed();
  await move(`${staging}/${generation.name}`, `${rocks}/${generationName(1)}`);
  await FAILPOINTS.repairBeforePointer.passed();
  await writePointer(`${rocks}/CURRENT`, 1);
  return folder;
}
