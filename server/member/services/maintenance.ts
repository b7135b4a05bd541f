// Implements the Maintenance service's operations: status, hashes, defragmentation, snapshots and
// leadership transfer.

import { EtcdError } from '../../../lib/base/errors.ts';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { DISK_NEARLY_FULL } from '../../../lib/base/member-report.ts';
import { asError } from '../../../lib/base/message-of.ts';
import { SERVER_VERSION } from '../../../lib/base/version.ts';
import { PROCESS_SCHEDULER, wait } from '../../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { AlarmType } from '../../../lib/proto/gen/rpc.ts';
import { requestDowngrade } from '../../node/duties/downgrade.ts';
import type { HealthState } from '../../rpc/health-service.ts';
import type { MaintenancePort } from '../../rpc/maintenance-service.ts';
import type { SnapshotSource } from '../../rpc/snapshot-stream.ts';
import { hashStore } from '../../storage/rocks/bulk/store-hash.ts';
import type { SnapshotBytes } from '../../storage/snapshot-export.ts';
import { SPACE_POLL_MS } from '../components/limits.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<
  | 'config'
  | 'storage'
  | 'store'
  | 'alarms'
  | 'membership'
  | 'raft'
  | 'node'
  | 'disk'
  | 'exports'
  | 'metrics'
>;

/** Alarm types as status and health print them. */
export function alarmName(alarm: number): string {
  if (alarm === AlarmType.nospace) return 'NOSPACE';
  return alarm === AlarmType.corrupt ? 'CORRUPT' : 'UNKNOWN';
}

export function createMaintenancePort(
  member: Member,
  health: HealthState,
  logger: Logger,
): MaintenancePort {
  const { store, storage, metrics, exports } = member;
  return {
    status: () => statusOf(member),
    revision: () => store.revision,
    storageVersion: () => member.membership.clusterVersion ?? '',
    defragment: (done) => {
      // etcd: report NOT_SERVING before starting, so that health-checking clients move elsewhere.
      const stopsService = member.config.features.stopGrpcServiceOnDefrag;
      if (stopsService) health.set(false);
      PROCESS_SCHEDULER.soon(() => {
        defragment(member, logger, (error) => {
          if (stopsService) health.set(true);
          done(error);
        });
      });
    },
    hash: (done) => {
      const startMs = performance.now();
      hashStore(storage.backend).then(
        (hash) => {
          metrics.hashSeconds.observe((performance.now() - startMs) / 1000);
          done(hash);
        },
        (error: unknown) => done(asError(error)),
      );
    },
    hashKv: (...request) => hashKv(member, ...request),
    moveLeader: (targetId, done) => moveLeader(member, targetId, done),
    downgrade: (request, done) => requestDowngrade(member, logger, request, done),
    openSnapshot: (done) => {
      const opening = exports.stream('client');
      opening.opened.then(
        (exported) => {
          metrics.snapshotSeconds.observe(exported.madeMs / 1000);
          logger.info('sending database snapshot to client', {
            'total-bytes': exported.totalBytes,
          });
          done(new SnapshotFile(exported, logger));
        },
        (error: unknown) => done(asError(error)),
      );
      return opening.abandon;
    },
  };
}

function defragment(
  { storage, metrics, node, exports }: Member,
  logger: Logger,
  done: (error?: unknown) => void,
): void {
  const startMs = performance.now();
  logger.info('starting defragment', { 'current-db-size-bytes': storage.backend.sizeBytes() });
  metrics.defragsInflight.set(1);
  // etcd locks its backend meanwhile: all requests wait, and its tests count on it.
  FAILPOINTS.defragBeforeCopy.hit();
  // A compaction is acknowledged before it has deleted its records.
  const compacted = new Promise<void>((resolve) => node.background.waitCompactions(resolve));
  const isDone = compacted.then(async () => {
    // etcd: a defragmentation waits for every running snapshot.
    if (await exports.blocksRewrite?.()) logger.info('defragmentation waits for a snapshot');
    while (await exports.blocksRewrite?.()) await wait(PROCESS_SCHEDULER, SPACE_POLL_MS);
    await storage.backend.defragment();
  });
  settle(isDone, (error) => {
    metrics.defragsInflight.set(0);
    metrics.defragSeconds.observe((performance.now() - startMs) / 1000);
    if (error === undefined) {
      logger.info('finished defragment', { 'current-db-size-bytes': storage.backend.sizeBytes() });
    } else {
      logger.error('failed to defragment', { error });
    }
    done(error);
  });
}

/** etcd: server.go MoveLeader. Polls at every heartbeat, for up to two election timeouts. */
function moveLeader(
  { node, raft, membership, config }: Member,
  targetId: bigint,
  done: (error?: EtcdError) => void,
): void {
  const target = membership.member(targetId);
  if (target === undefined || target.isLearner) {
    done(new EtcdError('badLeaderTransferee'));
    return;
  }
  if (!node.isLeader) {
    done(new EtcdError('notLeader'));
    return;
  }
  raft.transferLeadership(targetId);
  node.wake();
  const deadlineMs = SYSTEM_CLOCK.monotonicMs() + 2 * config.electionTimeoutMs;
  const look = (): void => {
    if (node.leader === targetId) done();
    else if (SYSTEM_CLOCK.monotonicMs() >= deadlineMs) done(new EtcdError('timeoutLeaderTransfer'));
    else PROCESS_SCHEDULER.after(config.heartbeatIntervalMs, look);
  };
  look();
}

function statusOf(member: Member): ReturnType<MaintenancePort['status']> {
  const { storage, membership, alarms, config } = member;
  const view = member.node.raftView();
  const errors = alarms
    .list()
    .map(({ memberId, alarm }) => `memberID:${memberId} alarm:${alarmName(alarm)} `);
  const { problem, space } = member.disk;
  if (problem !== undefined) errors.push(problem);
  if (space !== 'room' && problem !== DISK_NEARLY_FULL) errors.push(DISK_NEARLY_FULL);
  if (view.leader === 0n) errors.unshift('etcdserver: no leader');
  return {
    version: SERVER_VERSION,
    dbSize: storage.backend.sizeBytes(),
    leader: view.leader,
    raftIndex: view.commitIndex,
    raftTerm: view.term,
    raftAppliedIndex: view.appliedIndex,
    errors,
    dbSizeInUse: storage.backend.sizeInUseBytes(),
    isLearner: view.isLearner,
    storageVersion: membership.clusterVersion ?? '',
    dbSizeQuota: config.quotaBackendBytes,
    downgradeInfo: {
      enabled: membership.downgrade.enabled,
      targetVersion: membership.downgrade.targetVersion,
    },
  };
}

function hashKv(
  { node, store }: Member,
  ...[revision, done, payer]: Parameters<MaintenancePort['hashKv']>
): void {
  try {
    node.background.hashKv(
      revision,
      (result) => {
        if (result instanceof EtcdError) {
          done(result);
          return;
        }
        const { hash, compactRevision, revision: hashRevision } = result;
        done({ hash, compactRevision, hashRevision, currentRevision: store.revision });
      },
      payer,
    );
  } catch (error) {
    done(asError(error));
  }
}

/** The exported database, as the snapshot stream reads it. */
class SnapshotFile implements SnapshotSource {
  readonly #exported: SnapshotBytes;
  readonly #logger: Logger;

  constructor(exported: SnapshotBytes, logger: Logger) {
    this.#exported = exported;
    this.#logger = logger;
  }

  get totalBytes(): number {
    return this.#exported.totalBytes;
  }

  get digest(): SnapshotBytes['digest'] {
    return this.#exported.digest;
  }

  read(sizeBytes: number, done: (result: Uint8Array | Error) => void): void {
    this.#exported.read(sizeBytes).then(done, (error: unknown) => done(asError(error)));
  }

  close(): void {
    settle(this.#exported.close(), (error) => {
      if (error !== undefined) this.#logger.warn('failed to close database snapshot', { error });
    });
  }
}

function settle(work: Promise<void>, done: (error?: unknown) => void): void {
  work.then(
    () => done(),
    (error: unknown) => done(error),
  );
}
