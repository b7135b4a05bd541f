// A real data directory, as scrubs and repairs use it.

import { rm } from 'node:fs/promises';
import { freeBytesOf } from '../../../lib/process/disk-space.ts';
import type { ServerConfig } from '../../config/config.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { readRepairRecord, writeRepairRecord } from '../../storage/disk-records.ts';
import { segmentBytesOn } from '../../storage/disk-room.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import { takePasswordRequest } from '../../storage/password-request.ts';
import { lockedError } from '../../storage/rocks/errors.ts';
import { isStoreLocked } from '../../storage/rocks/opening/generation-directory.ts';
import { keptFreeBytes } from '../../storage/rocks/room-check.ts';
import {
  type Replacement,
  reviewStore,
  stageStore,
  swapIn,
} from '../../storage/store-replacement.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';
import type { DataDirectory } from '../parts/disk-ports.ts';
import { scrubbedFiles } from './file-checks.ts';

export function openDataDirectory(config: ServerConfig): DataDirectory {
  const paths = dataPaths(config.dataDir, config.walDir);
  const staging = `${paths.rocks}/repair.tmp`;
  const replacement: Replacement = {
    rocks: paths.rocks,
    staging,
    flushBytes: findMemoryBudget(config).flushBytes,
    compression: config.storeCompression,
    appliedIndexOf: (store) => readPosition(store).index,
  };
  const discard = (): Promise<void> => rm(staging, { recursive: true, force: true });
  return {
    fileSystem: NODE_FILE_SYSTEM,
    segmentSizeBytes: segmentBytesOn(paths.wal),
    readRecord: () => readRepairRecord(paths),
    writeRecord: (record) => writeRepairRecord(paths, record),
    takePasswordRequest: () => takePasswordRequest(paths),
    freeBytes: async () => (await freeBytesOf(paths.rocks)) - keptFreeBytes(paths.rocks),
    refuseIfLocked: async () => {
      if ((await isStoreLocked(paths.rocks)) || (await isStoreLocked(staging)))
        throw lockedError(paths.dataDir);
    },
    review: () => reviewStore(replacement),
    download: (database, index, logger) =>
      discard().then(() => stageStore(replacement, database, index, logger)),
    swapIn: () => swapIn(replacement),
    discard,
    openScrub: scrubbedFiles,
  };
}
