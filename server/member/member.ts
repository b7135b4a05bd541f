// Assembles a member from its configuration: disk, store, membership, raft and the node. No sockets
// here; serve.ts has its host put those on top.

import { getHeapStatistics } from 'node:v8';
import type { Logger } from '../../lib/base/logger.ts';
import { resultOf } from '../../lib/base/result-of.ts';
import { minorVersion, SERVER_VERSION } from '../../lib/base/version.ts';
import { PoolTimer } from '../../lib/process/pool-timer.ts';
import { AlarmType } from '../../lib/proto/gen/rpc.ts';
import { AlarmStore } from '../alarm/alarm-store.ts';
import { AuthStore } from '../auth/auth-store.ts';
import { MembershipMetrics } from '../cluster/membership-metrics.ts';
import { MembershipStore } from '../cluster/membership-store.ts';
import type { AutoCompaction, ServerConfig } from '../config/config.ts';
import {
  COMPACTION_BATCH_LIMIT_DEFAULT,
  COMPACTION_SLEEP_INTERVAL_MS_DEFAULT,
} from '../config/limits.ts';
import { keepsLeaseCheckpoints, Lessor, minLeaseTtlSeconds } from '../lease/lessor.ts';
import { LeaseMetrics } from '../lease/metrics.ts';
import type { Logging } from '../log/logging.ts';
import type { RestoreJob } from '../mvcc/restore-job.ts';
import { MvccStore } from '../mvcc/store.ts';
import { createAutoCompactor } from '../node/duties/auto-compactor.ts';
import { ClusterDuties } from '../node/duties/cluster-duties.ts';
import { SnapshotKeeper } from '../node/duties/snapshot-keeper.ts';
import { countFailedPromotion } from '../node/metrics.ts';
import { Node } from '../node/node.ts';
import type { NodeDeps } from '../node/node-deps.ts';
import { keptLogBytesMax } from '../node/space/plan-space.ts';
import { CatchUpJob } from '../node/work/catch-up-job.ts';
import { DEFAULT_MAX_UNCOMMITTED_BYTES } from '../raft/limits.ts';
import { RawNode } from '../raft/raw-node.ts';
import type { RepairMachine } from '../repair/repair-machine.ts';
import { V2Traffic } from '../v2/traffic.ts';
import { adoptMembership } from './boot/adopt-membership.ts';
import { foundCluster } from './boot/bootstrap.ts';
import { refuseNewerCluster } from './boot/check-takeover.ts';
import { countSent, openV2Store, v2SnapshotData, wallNs } from './boot/v2-content.ts';
import { ClusterChanges } from './components/cluster-changes.ts';
import { DiskHealth } from './components/disk-health.ts';
import { IndexKeeper } from './components/index-keeper.ts';
import { WATCH_HEAP_FRACTION } from './components/limits.ts';
import { findMemoryBudget, logMemoryBudget } from './components/memory-limit.ts';
import { createRaftMembership } from './components/raft-membership.ts';
import { createCallAccess } from './parts/call-access.ts';
import type { MemberEdges, NetworkHooks } from './parts/member-edges.ts';
import { timeOf } from './parts/member-host.ts';
import type { MemberParts, Parts } from './parts/member-parts.ts';
import type { MemberStorage } from './parts/member-storage.ts';
import type { StorageOptions } from './parts/storage-options.ts';
import { createSnapshotInstaller } from './peers/snapshot-installer.ts';

export interface MemberHooks {
  readonly network: NetworkHooks;
  readonly openRecentLog: MemberEdges['openRecentLog'];
  /** The member cannot continue. Called at most once. */
  readonly onFatal: (error: unknown) => void;
}

/** What exists before the rest of a member is built. */
type Opened = Parts<'host' | 'config' | 'storage' | 'tokens' | 'registry' | 'metrics'>;

/** The election timeout in heartbeat ticks. */
export function electionTicks(config: ServerConfig): number {
  return Math.floor(config.electionTimeoutMs / config.heartbeatIntervalMs);
}

export function leaseTtlSecondsMin(config: ServerConfig): number {
  return minLeaseTtlSeconds(electionTicks(config), config.heartbeatIntervalMs);
}

/** Builds everything on the open storage. Throws StartError. */
export async function createMember(
  { repair, ...given }: Opened & { readonly repair: RepairMachine },
  logging: Logging,
  hooks: MemberHooks,
): Promise<MemberParts> {
  const { host, config, storage, tokens, registry, metrics } = given;
  const { backend, metadata } = storage;
  if (config.quotaMode === 'in-use') backend.countOnlyUse();
  const lessor = new Lessor(backend, {
    minTtlSeconds: leaseTtlSecondsMin(config),
    checkpoints: config.features.leaseCheckpoint,
    metrics: new LeaseMetrics(registry),
  });
  logMemoryBudget(config, logging.logger('member/components/memory-limit.ts'));
  const store = createStore(given);
  const restored = restoreIndex(storage, store, lessor, logging.logger('member/member.ts'));
  const alarms = new AlarmStore(backend);
  const membership = new MembershipStore(backend, {
    clusterId: metadata.clusterId,
    localId: metadata.nodeId,
    logger: logging.logger('cluster/membership-store.ts'),
    maxLearners: config.maxLearners,
    metrics: new MembershipMetrics(registry, metadata.nodeId),
  });
  const v2 = openV2Store(storage, config);
  await adoptMembership(membership, storage, logging.logger('member/boot/adopt-membership.ts'));
  refuseNewerCluster(membership.clusterVersion);
  const auth = new AuthStore(backend, tokens);
  const v2Traffic = config.enableV2 ? new V2Traffic(wallNs()) : undefined;
  const replicated = { store, lessor, alarms, auth, membership, v2, v2Traffic };
  const opened = { ...given, ...replicated };
  const raft = createRaft(opened, logging.logger('raft/raw-node.ts'));
  const { raftLogBytes, catchUpBytes } = findMemoryBudget(config);
  const logShares = { raftLogBytes, catchUpBytes };
  const snapshots = createSnapshotKeeper({ ...opened, raft, logShares }, logging, hooks);
  // The process may have died between lowering the version and discarding the earlier history.
  if (membership.downgrade.enabled) snapshots.forgetHistory();
  const exports = storage.databases.openExports(logging.logger('storage/snapshot-export.ts'));
  const recentLog = await hooks.openRecentLog(storage);
  const base = {
    ...opened,
    raft,
    snapshots,
    logShares,
    exports,
    recentLog,
    archive: { problem: () => undefined },
  };
  const node = createNode(base, logging, hooks);
  return {
    ...base,
    node,
    disk: new DiskHealth(node.stalls, repair, config.disk, registry, () =>
      alarms.list(AlarmType.corrupt).some(({ memberId }) => memberId === metadata.nodeId),
    ),
    access: createCallAccess({ ...base, node }, logging.logger('identity/callers.ts')),
    duties: createDuties(base, node, logging, hooks),
    catchUp: new CatchUpJob(store.watchHub, timeOf(host), hooks.network.flush),
    indexKeeper: createIndexKeeper(opened, restored, logging, hooks),
    changes: new ClusterChanges({
      ...hooks.network,
      node,
      raft,
      membership,
      clock: host.clock,
      logger: logging.logger('member/components/cluster-changes.ts'),
      strictReconfigCheck: config.strictReconfigCheck,
      onPromoted: (error) => {
        if (error === undefined) metrics.learnersPromoted.inc();
        else countFailedPromotion(registry, error.message);
      },
    }),
  };
}

function createStore({ config, host, storage }: Opened): MvccStore {
  const { backend, valueCacheBytes } = storage;
  // A sweep runs at disk speed, so it is not used if the user configured a pace.
  const isPaced =
    config.compactionBatchLimit !== COMPACTION_BATCH_LIMIT_DEFAULT ||
    config.compactionSleepIntervalMs !== COMPACTION_SLEEP_INTERVAL_MS_DEFAULT;
  return new MvccStore(backend, {
    engines: { compaction: isPaced ? 'records' : 'sweep', hash: 'sweep' },
    valueCacheBytes: valueCacheBytes ?? findMemoryBudget(config).valueCacheBytes,
    loadedBytesMax: findMemoryBudget(config).loadedBytes,
    streamedBytesMin: findMemoryBudget(config).builtResponseBytes,
    watchSeed: host.random(2 ** 32),
    watchBytesMax: WATCH_HEAP_FRACTION * getHeapStatistics().heap_size_limit,
  });
}

/** Rebuilds the index from the index checkpoint and later records, or else from all records. */
function restoreIndex(
  storage: MemberStorage,
  store: MvccStore,
  lessor: Lessor,
  logger: Logger,
): RestoreJob {
  const startMs = performance.now();
  const checkpoint = storage.takeCheckpoint?.();
  const restored = store.restore((key, lease) => lessor.attach(key, lease), undefined, checkpoint);
  restored.run();
  if (restored.checkpointRevision === 0) storage.backend.dropCheckpoint();
  logger.info('restored the key index', {
    keys: store.index.liveCount,
    revision: store.revision,
    'checkpoint-revision': restored.checkpointRevision,
    'records-read': restored.recordCount,
    took: `${(performance.now() - startMs).toFixed(0)}ms`,
  });
  return restored;
}

function createIndexKeeper(
  { host, store, storage, lessor }: Parts<'host' | 'store' | 'storage' | 'lessor'>,
  restored: RestoreJob,
  logging: Logging,
  hooks: MemberHooks,
): IndexKeeper {
  return new IndexKeeper(
    {
      ...timeOf(host),
      store,
      backend: storage.backend,
      hasRoom: async () => ((await storage.spareBytes?.()) ?? Infinity) >= store.index.memoryBytes,
      leaseOf: (key) => (lessor.attachedCount > 0 ? lessor.leaseOf(key) : 0n),
      logger: logging.logger('member/components/index-keeper.ts'),
      onFatal: hooks.onFatal,
    },
    restored,
  );
}

/** `recover` runs before anything is opened. Throws StartError. */
export function openMemberStorage(
  { config, host, registry, metrics }: Parts<'config' | 'host' | 'registry' | 'metrics'>,
  logging: Logging,
  hooks: Pick<MemberHooks, 'onFatal'> & Pick<StorageOptions, 'recover'>,
): Promise<MemberStorage> {
  const written = registry.gauge('etcd_disk_wal_write_bytes_total', 'Bytes written to the WAL.');
  return host.openStorage({
    dataDir: config.dataDir,
    walDir: config.walDir,
    logger: logging.logger('member/boot/open-storage.ts'),
    forceNewCluster: config.forceNewCluster
      ? {
          name: config.name,
          peerUrls: config.initialAdvertisePeerUrls.map((url) => url.text),
          clusterToken: config.initialClusterToken,
        }
      : undefined,
    recover: hooks.recover,
    config,
    foundCluster: () => foundCluster(config, logging.logger('member/boot/bootstrap.ts')),
    flushBytes: findMemoryBudget(config).flushBytes,
    threadCount: findMemoryBudget(config).threadCount,
    compression: config.storeCompression,
    keepsReserve: config.quotaMode === 'in-use',
    quotaBytes: config.quotaBackendBytes,
    defragThresholdMegabytes: config.bootstrapDefragThresholdMegabytes,
    snapMetrics: {
      encodeSeconds: (seconds) => metrics.snapEncodeSeconds.observe(seconds),
      fsyncSeconds: (seconds) => metrics.snapFsyncSeconds.observe(seconds),
      saveSeconds: (seconds) => metrics.snapSaveSeconds.observe(seconds),
    },
    wal: {
      onFatal: hooks.onFatal,
      logger: logging.logger('storage/wal/wal.ts'),
      syncTimer: new PoolTimer(),
      unsafeNoFsync: config.unsafeNoFsync,
      metrics: {
        fsyncSeconds: (seconds) => {
          metrics.walFsyncSeconds.observe(seconds);
          metrics.lastSyncSeconds = seconds;
          metrics.entryTimes.diskMs += 1000 * seconds;
        },
        writeSeconds: (seconds) => {
          metrics.walWriteSeconds.observe(seconds);
          metrics.entryTimes.diskMs += 1000 * seconds;
        },
        writtenBytes: (count) => {
          written.value += count;
        },
      },
    },
  });
}

function createRaft(
  { config, host, storage, membership }: Opened & Parts<'membership'>,
  logger: Logger,
): RawNode {
  const raft = new RawNode(
    {
      id: storage.metadata.nodeId,
      ...host.raftLimits,
      random: host.random,
      electionTicks: electionTicks(config),
      preVote: config.preVote,
      fastFailover: config.fastFailover,
      savesMessages: true,
      maxInflightBytes: findMemoryBudget(config).inflightBytes,
      // Followers forward their proposals too.
      maxUncommittedBytes: Math.min(
        DEFAULT_MAX_UNCOMMITTED_BYTES,
        Math.max(findMemoryBudget(config).uncommittedBytes, 6 * config.maxRequestBytes),
      ),
      logger,
    },
    storage.log,
    {
      hardState: storage.hardState,
      // Use the members bucket, which tracks the applied index. The last snapshot's record does
      // not.
      confState: membership.confStateOfMembers(),
      applied: storage.position.index,
    },
  );
  raft.spill = storage.spill;
  raft.priorities.set(storage.metadata.nodeId, config.leaderPriority);
  return raft;
}

type NodeBase = Omit<
  MemberParts,
  'node' | 'disk' | 'access' | 'duties' | 'catchUp' | 'indexKeeper' | 'changes'
>;

function createNode(base: NodeBase, logging: Logging, hooks: MemberHooks): Node {
  const { config, storage, raft } = base;
  return new Node(
    {
      ...base,
      ...timeOf(base.host),
      memberId: storage.metadata.nodeId,
      leaseClock: base.host.expiryClock,
      log: storage.wal,
      backend: storage.backend,
      membership: createRaftMembership(
        base.membership,
        base.v2,
        logging.logger('member/components/raft-membership.ts'),
        {
          onChanged: hooks.network.onChanged,
          onLowered: () => base.snapshots.forgetHistory(),
        },
      ),
      position: storage.position,
      installer: createSnapshotInstaller(base, {
        logger: logging.logger('member/peers/snapshot-installer.ts'),
        onRestored: hooks.network.onRestored,
        onFatal: hooks.onFatal,
      }),
      send: countSent(hooks.network.send, base.v2Traffic),
      flush: hooks.network.flush,
      onLeaderChanged: (state) => {
        base.v2Traffic?.onLeader(state.leader, wallNs());
        hooks.network.onLeaderChanged(state);
      },
      onCommitted: archiveOf(base),
      onFatal: hooks.onFatal,
      logger: logging.logger('node/node.ts'),
      raft,
    },
    {
      heartbeatIntervalMs: config.heartbeatIntervalMs,
      electionTimeoutMs: config.electionTimeoutMs,
      maxRequestBytes: config.maxRequestBytes,
      proposalBytesMax: Math.max(
        findMemoryBudget(config).proposalBytes,
        4 * config.maxRequestBytes,
      ),
      // The entries in flight come on top.
      backlogBytesMax: () => base.logShares.catchUpBytes / 2,
      quotaBytes: config.quotaBackendBytes,
      persistLeaseCheckpoints: () =>
        config.features.leaseCheckpointPersist ||
        keepsLeaseCheckpoints(base.membership.clusterVersion),
      priorityRequests: config.features.priorityRequest,
      warningApplyMs: config.warningApplyDurationMs,
      compactionBatchLimit: config.compactionBatchLimit,
      compactionPauseMs: config.compactionSleepIntervalMs,
      commitIntervalMs: config.backendBatchIntervalMs,
      commitEntriesMax: config.backendBatchLimit,
    },
  );
}

function archiveOf({ recentLog, host }: NodeBase): NodeDeps['onCommitted'] {
  return recentLog && ((entries) => recentLog.add(entries, host.clock.wallMs()));
}

function createDuties(
  base: NodeBase,
  node: Node,
  logging: Logging,
  hooks: MemberHooks,
): ClusterDuties {
  const { config, storage, membership, store } = base;
  return new ClusterDuties({
    ...timeOf(base.host),
    node,
    memberId: storage.metadata.nodeId,
    name: config.name,
    clientUrls: config.advertiseClientUrls.map((url) => url.text),
    serverMinorVersion: minorVersion(config.clusterVersionMax || SERVER_VERSION),
    clusterVersion: () => membership.clusterVersion,
    downgradeTarget: () =>
      membership.downgrade.enabled ? membership.downgrade.targetVersion : undefined,
    downgradeCheckMs: config.downgradeCheckTimeMs,
    othersVersions: hooks.network.othersVersions,
    revision: () => store.revision,
    compactor: createCompactor(config.autoCompaction, base.host.clock.monotonicMs()),
    logger: logging.logger('node/duties/cluster-duties.ts'),
  });
}

function createCompactor(
  config: AutoCompaction,
  nowMs: number,
): ReturnType<typeof createAutoCompactor> {
  if (config.kind === 'off') return undefined;
  const retention = config.kind === 'periodic' ? config.retentionMs : config.retentionCount;
  return createAutoCompactor({ mode: config.kind, retention }, nowMs);
}

function createSnapshotKeeper(
  parts: Opened & Parts<'membership' | 'v2' | 'raft' | 'logShares'>,
  logging: Logging,
  hooks: MemberHooks,
): SnapshotKeeper {
  const { config, host, storage, membership, v2, raft, logShares } = parts;
  const { backend, snapshots, wal } = storage;
  return new SnapshotKeeper(
    {
      raft,
      logger: logging.logger('node/duties/snapshot-keeper.ts'),
      capture: () => ({
        confState: raft.confState(),
        data: v2SnapshotData(v2, membership.v2View(), host),
      }),
      store: {
        syncStore: () => backend.sync(),
        saveFile: (snapshot) => resultOf((done) => snapshots.save(snapshot, done)),
        saveRecord: (record, done) => wal.saveSnapshot(record, done),
        release: (index) => wal.releaseTo(index),
        purge: () => {
          const storeBytes = storage.files?.backend.diskBytes() ?? backend.sizeInUseBytes();
          const keptBytes = keptLogBytesMax(config.quotaBackendBytes, storeBytes);
          wal.purge(config.maxWalFiles, keptBytes - (storage.spill?.sizeBytes ?? 0));
          snapshots.purge();
        },
      },
    },
    {
      entriesPerSnapshot: config.snapshotCount,
      catchupEntries: config.snapshotCatchupEntries,
      lastIndex: storage.snapshotIndex,
      memory: logShares,
    },
    hooks.onFatal,
  );
}
