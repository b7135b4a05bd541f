// A real data directory, as scrubs and repairs use it.

import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { freeBytesOf } from '../../../lib/process/disk-space.ts';
import { syncDirectory } from '../../../lib/process/files.ts';
import type { ServerConfig } from '../../config/config.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { readRepairRecord, writeRepairRecord } from '../../storage/disk-records.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import { ReceivedDatabases } from '../../storage/received-databases.ts';
import { lockedError, StoreOpenError } from '../../storage/rocks/errors.ts';
import {
  findGeneration,
  isStoreLocked,
} from '../../storage/rocks/generations/generation-directory.ts';
import {
  GENERATION_NAME,
  generationName,
  writePointer,
} from '../../storage/rocks/generations/pointer.ts';
import { makeAsideFolder, setAside } from '../../storage/rocks/opening/set-aside.ts';
import { openStoppedStore } from '../../storage/rocks/opening/stopped-store.ts';
import { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import { verifyRecords } from '../../storage/scrub/verify-records.ts';
import { findMemoryBudget } from '../parts/memory-limit.ts';
import type { DataDirectory } from './disk-ports.ts';
import { scrubbedFiles } from './file-checks.ts';

export function openDataDirectory(config: ServerConfig): DataDirectory {
  const paths = dataPaths(config.dataDir, config.walDir);
  const staging = `${paths.rocks}/repair.tmp`;
  const { flushBytes } = findMemoryBudget(config);
  const discard = (): Promise<void> => rm(staging, { recursive: true, force: true });
  return {
    fileSystem: NODE_FILE_SYSTEM,
    readRecord: () => readRepairRecord(paths),
    writeRecord: (record) => writeRepairRecord(paths, record),
    freeBytes: () => freeBytesOf(paths.rocks),
    refuseIfLocked: async () => {
      if ((await isStoreLocked(paths.rocks)) || (await isStoreLocked(staging)))
        throw lockedError(paths.dataDir);
    },
    review: () => review(paths.rocks, staging, flushBytes),
    download: (database, index) =>
      discard().then(() => download(staging, flushBytes, database, index)),
    swapIn: () => swapIn(paths.rocks, staging),
    discard,
    openScrub: scrubbedFiles,
  };
}

async function review(directory: string, staging: string, flushBytes: number): Promise<number> {
  await mkdir(staging, { recursive: true, mode: 0o700 });
  const options = { directory, logger: SILENT_LOGGER, temporaryDirectory: staging, flushBytes };
  const { store, isNamed, close } = await openStoppedStore(options);
  try {
    if (!isNamed) throw new StoreOpenError('unreadable', `${directory}/CURRENT is damaged`);
    for (const column of ['revisions', 'meta'] as const) {
      for await (const _ of verifyRecords(store, column));
    }
    return readPosition(store).index;
  } finally {
    await close();
  }
}

async function download(
  directory: string,
  flushBytes: number,
  database: AsyncIterable<Uint8Array>,
  index: number,
): Promise<void> {
  const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER, flushBytes });
  try {
    const received = new ReceivedDatabases(store, () => `${directory}/received.db`);
    await received.receive(
      database,
      index,
      () => false,
      () => undefined,
    );
    await received.install(index);
    if (readPosition(store).index !== index) throw new Error(`the copy is not at index ${index}`);
  } finally {
    await store.close();
  }
}

async function swapIn(rocks: string, staging: string): Promise<string> {
  const generation = await findGeneration(staging);
  const folder = await makeAsideFolder(rocks);
  for (const name of await readdir(rocks)) {
    if (name === 'CURRENT' || GENERATION_NAME.test(name))
      await setAside(`${rocks}/${name}`, folder);
  }
  await FAILPOINTS.repairAfterSetAside.passed();
  await rename(`${staging}/${generation.name}`, `${rocks}/${generationName(1)}`);
  await syncDirectory(rocks);
  await FAILPOINTS.repairBeforePointer.passed();
  await writePointer(`${rocks}/CURRENT`, 1);
  return folder;
}
