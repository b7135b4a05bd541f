// Connects the archiver to a member: its committed entries, leadership and snapshots. Loaded only
// with --archive-url.

import { loadLibrary, readKeys } from '../../../lib/age/keys.ts';
import { SealThread } from '../../../lib/age/seal-thread.ts';
import { must } from '../../../lib/base/assert.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { resultOf } from '../../../lib/base/result-of.ts';
import { withEncryption } from '../../../lib/bucket/encrypted-bucket.ts';
import { openBucket } from '../../../lib/bucket/open-bucket.ts';
import { freeBytesOf } from '../../../lib/process/disk-space.ts';
import { nextTurn } from '../../../lib/process/real-timers.ts';
import { PROCESS_SCHEDULER } from '../../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { type ArchivedMember, Archiver } from '../../archive/archiver.ts';
import type { BaseSource } from '../../archive/base-writer.ts';
import { archiveKeyWarnings, canVerify } from '../../archive/key-warnings.ts';
import { SURVEY_FILES_MAX, SURVEYED_FILE_BYTES } from '../../archive/limits.ts';
import { createArchiveMetrics } from '../../archive/metrics.ts';
import { keySetFor } from '../../archive/names.ts';
import { packBase } from '../../archive/packed-base.ts';
import { ProcessVerifier } from '../../archive/process-verifier.ts';
import { RecentLog, recentLogLimits } from '../../archive/recent-log.ts';
import type { Digest } from '../../archive/records.ts';
import type { ArchiveConfig, ServerConfig } from '../../config/config.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import { CommittedReader } from '../../storage/wal/read-committed.ts';
import { findMemoryBudget, memoryBesideFiles } from '../components/memory-limit.ts';
import type { Parts } from '../parts/member-parts.ts';
import type { MemberStorage } from '../parts/member-storage.ts';

type Member = Parts<
  'config' | 'storage' | 'store' | 'membership' | 'v2' | 'node' | 'exports' | 'registry' | 'archive'
>;

/**
 * Creates the archive's buffer and fills it with the entries applied since the Raft snapshot. Their
 * commit times are lost, so they get the current time.
 */
export function openRecentLog(
  config: ServerConfig,
  storage: Pick<MemberStorage, 'log' | 'position' | 'files'>,
  minTtlSeconds: number,
): RecentLog {
  const { log, position, files } = storage;
  const { archiveBytes } = findMemoryBudget(config);
  const before = log.firstIndex - 1;
  const recent = new RecentLog(
    { index: before, term: log.term(before) },
    { minTtlSeconds, keepsCheckpoints: config.features.leaseCheckpointPersist },
    recentLogLimits(Math.max(archiveBytes, 4 * config.maxRequestBytes)),
    files && new CommittedReader(NODE_FILE_SYSTEM, files.paths.wal, nextTurn),
  );
  files?.wal.keepFrom(() => recent.neededIndex);
  if (position.index > before) {
    recent.add(log.slice(log.firstIndex, position.index + 1), SYSTEM_CLOCK.wallMs());
  }
  return recent;
}

/** Starts writing to the archive. */
export async function startArchive(
  parts: Member,
  archive: ArchiveConfig,
  recent: RecentLog,
  logger: Logger,
): Promise<Archiver> {
  const { registry, membership } = parts;
  const { surveyBytes, uploadBytes } = findMemoryBudget(parts.config);
  const keys = await readKeys(archive.keys);
  const recipients = keys.recipients.map(({ name }) => name);
  if (recipients.length > 0) {
    // Now, because loading would stall a member that has just become the leader.
    await loadLibrary();
    logger.info('the archive is encrypted', { recipients });
  } else logger.info('the archive is not encrypted');
  for (const warning of archiveKeyWarnings(archive, keys)) logger.warn(warning);
  const isVerified = archive.isVerified && canVerify(archive, keys);
  const store = await openBucket(archive.url, { ...archive.store, bufferBytes: uploadBytes });
  const archiver = new Archiver(
    {
      bucket: withEncryption(store, keys, new SealThread()),
      writer: {
        clusterId: membership.clusterId,
        memberId: membership.localId,
        keySet: keySetFor(recipients),
        isCompressing: archive.isCompressed,
      },
      member: archivedMember(parts),
      verifier: isVerified ? openVerifier(parts, archive) : undefined,
      recent,
      isFork: parts.config.forceNewCluster || parts.storage.isTakenOver,
      forkIndex: parts.storage.hardState.commit,
      clock: SYSTEM_CLOCK,
      scheduler: PROCESS_SCHEDULER,
      logger,
      metrics: createArchiveMetrics(registry),
    },
    {
      ...archive,
      filesMax: Math.min(SURVEY_FILES_MAX, Math.floor(surveyBytes / SURVEYED_FILE_BYTES)),
    },
  );
  archiver.start();
  parts.archive.problem = () => archiver.problem;
  return archiver;
}

function openVerifier(
  { config, storage, store: mvcc }: Member,
  { url, store, keys }: ArchiveConfig,
): ProcessVerifier {
  const paths = dataPaths(config.dataDir);
  return new ProcessVerifier({
    url,
    store,
    identityFiles: keys.identityFiles,
    directory: paths.verify,
    nodeArgs: process.execArgv,
    memoryLimitBytes: Math.max(1, memoryBesideFiles(config)),
    indexBytes: () => mvcc.index.memoryBytes,
    databaseBytes: () => storage.backend.sizeInUseBytes(),
    freeBytes: () => storage.spareBytes?.() ?? freeBytesOf(paths.member),
  });
}

function archivedMember(parts: Member): ArchivedMember {
  const { node, store, storage, v2 } = parts;
  return {
    isLeader: () => node.isLeader && node.appliedTerm === node.term,
    confirm: () =>
      resultOf((onReadable) => node.readIndex({ confirmsLeadership: true, onReadable })),
    origin: () => v2.origin || undefined,
    digests: () => store.compactionHashes(),
    databaseBytes: () => storage.backend.sizeInUseBytes(),
    openBase: () => openBase(parts),
  };
}

async function openBase({ config, storage, exports, node, store }: Member): Promise<BaseSource> {
  let view: Pick<BaseSource, 'at' | 'timeMs' | 'digest'> | undefined;
  const onView = (): void => {
    view = {
      // Nothing is staged at this point, so the snapshot has all applied entries.
      at: { index: node.appliedIndex, term: node.appliedTerm },
      timeMs: SYSTEM_CLOCK.wallMs(),
      digest: resultOf<Digest>((done) => node.background.hashKv(store.revision, done)),
    };
    // Avoid an unhandled rejection. The snapshot's consumer, if any, still sees the error.
    view.digest.catch(() => undefined);
  };
  const { snap } = dataPaths(config.dataDir);
  const packed = await packBase(await exports.stream('client', onView).opened, {
    // A start deletes leftovers whose names begin with "tmp".
    path: `${snap}/tmp-base.db`,
    isCompressed: config.archive?.isCompressed === true,
    freeBytes: () => storage.spareBytes?.() ?? freeBytesOf(snap),
  });
  return { ...must(view, 'an export has a view'), ...packed };
}
