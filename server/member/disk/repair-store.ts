// Replaces a damaged store with a peer's copy before the member starts. The member keeps its ID,
// term, vote and log, so Raft's guarantees hold. The damaged files stay in place until the copy is
// complete, and after a crash at any point the next start repeats the repair.

import { readdir, rename, rm } from 'node:fs/promises';
import { assert } from '../../../lib/base/assert.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { MIN_CLUSTER_VERSION, SERVER_VERSION } from '../../../lib/base/version.ts';
import { syncDirectory } from '../../../lib/process/files.ts';
import { sleep } from '../../../lib/process/real-timers.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { formatId } from '../../cluster/member.ts';
import type { PeerConnector } from '../../cluster/transport/peer-connector.ts';
import { fetchStoreCopy, type StoreCopy } from '../../cluster/transport/store-copy.ts';
import type { ServerConfig } from '../../config/config.ts';
import { readPosition } from '../../node/entry-applier.ts';
import type { Snapshot } from '../../raft/types.ts';
import { type DataPaths, dataPaths } from '../../storage/data-dir.ts';
import { readRepairRecord, updateRepairRecord } from '../../storage/disk-records.ts';
import { ReceivedDatabases } from '../../storage/received-databases.ts';
import { lockedError } from '../../storage/rocks/errors.ts';
import { isStoreLocked } from '../../storage/rocks/generations/generation-directory.ts';
import {
  GENERATION_NAME,
  generationName,
  writePointer,
} from '../../storage/rocks/generations/pointer.ts';
import { makeAsideFolder, setAside } from '../../storage/rocks/opening/set-aside.ts';
import { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { Wal } from '../../storage/wal/wal.ts';
import { createAsker } from '../boot/bootstrap.ts';
import type { FoundLog } from '../boot/raft-log.ts';
import { findMemoryBudget } from '../parts/memory-limit.ts';
import { COPY_REQUEST_TRIES, REPAIRS_MAX, SURVEY_INTERVAL_MS } from './limits.ts';
import type { PeerState } from './repair-plan.ts';
import { peerUrlsOf, readOwnLog } from './repair-request.ts';
import { surveyRepair } from './survey.ts';

interface Repair {
  readonly config: ServerConfig;
  readonly paths: DataPaths;
  readonly connector: PeerConnector;
  readonly logger: Logger;
}

/** Returns normally even if it cannot repair. The start then tries to open the store anyway. */
export async function repairStore(
  config: ServerConfig,
  mayWait: boolean,
  logger: Logger,
): Promise<void> {
  if (config.forceNewCluster) return;
  const paths = dataPaths(config.dataDir, config.walDir);
  const { connector } = createAsker(config, logger);
  let log = readOwnLog(paths);
  const peerUrls = peerUrlsOf(log, config);
  try {
    for (let advice = ''; ; await sleep(SURVEY_INTERVAL_MS)) {
      const { plan } = await surveyRepair(config, connector, log.contents.metadata, peerUrls);
      const { damage, isFatal } = readRepairRecord(paths);
      if (plan.kind === 'repair') {
        if (await attempt({ config, paths, connector, logger }, log, plan.source)) return;
        log = readOwnLog(paths);
        continue;
      }
      if (plan.advice !== advice)
        logger.error('the damaged store is not repaired', { damage, advice: plan.advice });
      advice = plan.advice;
      // If the member can still run, it contributes to the quorum in the meantime.
      if (plan.kind === 'refuse' || !isFatal || !mayWait) return;
    }
  } finally {
    connector.close();
  }
}

async function attempt(repair: Repair, log: FoundLog, source: PeerState): Promise<boolean> {
  const { paths, logger } = repair;
  const staging = `${paths.rocks}/repair.tmp`;
  if ((await isStoreLocked(paths.rocks)) || (await isStoreLocked(staging)))
    throw lockedError(paths.dataDir);
  const { damage, attemptsMs } = readRepairRecord(paths);
  const nowMs = Math.floor(SYSTEM_CLOCK.wallMs());
  updateRepairRecord(paths, { attemptsMs: [...attemptsMs, nowMs].slice(-REPAIRS_MAX) });
  logger.warn('repairing the store from a peer', { damage, 'remote-peer-id': formatId(source.id) });
  try {
    await rm(staging, { recursive: true, force: true });
    const copy = await requestCopy(repair, log, source);
    const generation = await download(repair, copy, staging);
    // From here on the old store may not fit the log.
    updateRepairRecord(paths, { isFatal: true });
    await recordSnapshot(paths, log, copy.snapshot);
    const kept = await swapIn(paths.rocks, generation);
    updateRepairRecord(paths, { damage: '', isFatal: false, repairedMs: nowMs, repaired: damage });
    logger.info('repaired the store from a peer', { 'damaged-files': kept });
    return true;
  } catch (error) {
    logger.error('failed to repair the store', { error });
    return false;
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
}

async function requestCopy(
  { connector }: Repair,
  log: FoundLog,
  source: PeerState,
): Promise<StoreCopy> {
  const { nodeId: localId, clusterId } = log.contents.metadata;
  const versions = { serverVersion: SERVER_VERSION, minClusterVersion: MIN_CLUSTER_VERSION };
  const identity = { localId, clusterId, localPeerUrls: [], ...versions };
  for (let tries = 1; ; tries++) {
    try {
      const copy = await fetchStoreCopy(connector, source.url, identity);
      if (copy.snapshot.metadata.index >= log.start.index) return copy;
      connector.close();
      throw new Error("the peer's store ends before this member's log begins");
    } catch (error) {
      if (tries === COPY_REQUEST_TRIES) throw error;
      await sleep(SURVEY_INTERVAL_MS);
    }
  }
}

/** Returns the directory of the new generation. */
async function download({ config }: Repair, copy: StoreCopy, directory: string): Promise<string> {
  const { index } = copy.snapshot.metadata;
  const { flushBytes } = findMemoryBudget(config);
  const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER, flushBytes });
  try {
    const received = new ReceivedDatabases(store, () => `${directory}/received.db`);
    await received.receive(
      copy.database,
      index,
      () => false,
      () => undefined,
    );
    await received.install(index);
    if (readPosition(store).index !== index) throw new Error(`the copy is not at index ${index}`);
    return store.liveGeneration.path;
  } finally {
    await store.close();
  }
}

/** A copy beyond the end of the log is recorded like a snapshot from the leader. */
async function recordSnapshot(
  paths: DataPaths,
  { start, contents }: FoundLog,
  snapshot: Snapshot,
): Promise<void> {
  const { index, term } = snapshot.metadata;
  if (index === start.index || contents.entries[index - start.index - 1]?.term === term) return;
  const own = contents.hardState;
  assert(index > own.commit, `the copy at index ${index} conflicts with a committed entry`);
  const hardState = { ...(own.term >= term ? own : { term, vote: 0n }), commit: index };
  new SnapDirectory(paths.snap).saveNow(snapshot);
  await new Promise<void>((resolve, onFatal) => {
    const { wal } = Wal.open(paths.wal, start, { onFatal, fillAhead: false }, contents);
    wal.saveSnapshot(snapshot.metadata);
    wal.append([], hardState, true);
    wal.close(resolve);
  });
}

/** Returns the folder that keeps the damaged files. */
async function swapIn(rocks: string, generation: string): Promise<string> {
  const folder = await makeAsideFolder(rocks);
  for (const name of await readdir(rocks)) {
    if (name === 'CURRENT' || GENERATION_NAME.test(name))
      await setAside(`${rocks}/${name}`, folder);
  }
  await rename(generation, `${rocks}/${generationName(1)}`);
  await syncDirectory(rocks);
  await writePointer(`${rocks}/CURRENT`, 1);
  return folder;
}
