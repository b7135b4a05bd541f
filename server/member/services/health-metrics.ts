// The metrics of a member's alarms, late heartbeats, free disk space and memory budget.

import { memoryUsesOf } from '../../../lib/base/memory-budget.ts';
import type { Gauge } from '../../../lib/base/metrics.ts';
import { diskSpaceOf } from '../../../lib/process/disk-space.ts';
import { WATCHER_BYTES } from '../../mvcc/limits.ts';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import { alarmName } from './maintenance.ts';

/** More often than Prometheus usually scrapes. */
const FREE_SPACE_POLL_MS = 5000;

/** 3,000 gRPC connections without TLS add 66 MB to the resident memory. */
const CONNECTION_BYTES = 22_000;

export function registerHealthMetrics(member: MemberParts, grpc: GrpcServer): void {
  registerAlarms(member);
  countLateHeartbeats(member);
  registerFreeSpace(member);
  registerMemory(member, grpc);
}

function registerAlarms({ registry, alarms }: MemberParts): void {
  let raised: Gauge[] = [];
  registry.beforePrint(() => {
    for (const gauge of raised) gauge.set(0);
    raised = alarms.list().map(({ memberId, alarm }) =>
      registry.gauge('etcd_debugging_server_alarms', '1 while the alarm is raised.', {
        server_id: memberId.toString(16),
        alarm_type: alarmName(alarm),
      }),
    );
    for (const gauge of raised) gauge.set(1);
  });
}

/** etcd: etcdserver/raft.go counts each peer whose heartbeats are over two intervals apart. */
function countLateHeartbeats({ host, config, node, membership, metrics }: MemberParts): void {
  let lastMs = Number.POSITIVE_INFINITY;
  host.scheduler.every(config.heartbeatIntervalMs, () => {
    const nowMs = host.clock.monotonicMs();
    if (nowMs - lastMs > 2 * config.heartbeatIntervalMs) {
      metrics.heartbeatSendFailures.add(Math.max(0, membership.members().length - 1));
    }
    lastMs = node.isLeader ? nowMs : Number.POSITIVE_INFINITY;
  });
}

/** Polls off the event loop, because a scrape must not wait for the disk. */
function registerFreeSpace({ host, storage: { files }, registry }: MemberParts): void {
  if (files === undefined) return;
  const free = registry.gauge('etcd_disk_free_bytes', "Free space of the store's file system.");
  const size = registry.gauge('etcd_disk_size_bytes', "Size of the store's file system.");
  let isPolling = false;
  const poll = async (): Promise<void> => {
    if (isPolling) return;
    isPolling = true;
    const space = await diskSpaceOf(files.paths.member).catch(() => undefined);
    free.set(space === undefined || space.totalBytes === 0 ? Number.NaN : space.freeBytes);
    size.set(space?.totalBytes ?? Number.NaN);
    isPolling = false;
  };
  void poll();
  host.scheduler.every(FREE_SPACE_POLL_MS, () => void poll());
}

function registerMemory(member: MemberParts, grpc: GrpcServer): void {
  const { memory } = grpc;
  const { registry, store, raft, logShares } = member;
  const budget = findMemoryBudget(member.config);
  const show = (name: string, help: string, uses: Readonly<Record<string, number>>): void => {
    for (const [use, bytes] of Object.entries(uses)) {
      registry.gauge(name, help, { use }).set(Math.max(0, bytes));
    }
  };
  registry
    .gauge('etcd_server_memory_limit_bytes', 'The memory that the budget divides.')
    .set(budget.limitBytes);
  registry.beforePrint(() => {
    const shares = memoryUsesOf({ ...budget, ...logShares });
    show('etcd_server_memory_budget_bytes', 'The share of each use of memory.', shares);
    show('etcd_server_memory_used_bytes', 'An estimate of each use that the member tracks.', {
      keys: store.index.memoryBytes,
      watchers: store.stats.watchers * WATCHER_BYTES,
      leases: member.lessor.memoryBytes,
      connections: grpc.sessionCount * CONNECTION_BYTES,
      valueCache: store.cache.sizeBytes,
      raftLog: raft.logBytes,
      requests: memory.requests.heldBytes,
      writes: memory.writes.heldBytes,
      reads: memory.reads.heldBytes,
      responses: memory.responses.heldBytes,
    });
  });
}
