// Builds the configuration from flag values: fills in defaults, validates in etcd's order and
// rejects unsupported settings. etcd: server/embed/config.go Validate.

import { DurationError, formatDurationNs, parseDurationNs } from '../../lib/base/duration.ts';
import type { AutoCompaction, BitnamiSettings, FeatureGates, ServerConfig } from './config.ts';
import { readArchive } from './config-archive.ts';
import { readDiscovery } from './config-discovery.ts';
import { buildDisk, buildSpace } from './config-disk.ts';
import { ConfigError, type LogNote, warnNote } from './config-error.ts';
import { buildLog, readAudit } from './config-log.ts';
import { buildSecurity } from './config-security.ts';
import { readTracing } from './config-tracing.ts';
import { buildUrls, DEFAULT_NAME, type UrlSources } from './config-urls.ts';
import { parseFeatureGates } from './feature-gates.ts';
import { FLAGS, type FlagValues } from './flag-values.ts';
import * as limits from './limits.ts';

/** Returns the frozen configuration and adds log messages to `notes`. Throws ConfigError. */
export function buildConfig(sources: UrlSources, bitnami: BitnamiSettings = {}): ServerConfig {
  const { values, notes } = sources;
  refuseUnsupported(values, notes);
  const log = buildLog(values);
  const urls = buildUrls(sources);
  const timing = buildTiming(values, notes);
  const features = readFeatures(values, notes);
  const autoCompaction = readAutoCompaction(values, notes);
  const name = values.text('name');
  if (name === DEFAULT_NAME) {
    notes.push(
      warnNote('set --name: members with the default name cannot be distinguished', { name }),
    );
  }
  const config: ServerConfig = {
    name,
    dataDir: readDataDir(values, name, notes),
    walDir: values.text('wal-dir'),
    ...timing,
    ...urls,
    ...readSizes(values, notes),
    ...buildSecurity(values, urls, notes),
    initialElectionTickAdvance: values.isOn('initial-election-tick-advance'),
    socketReusePort: values.isOn('socket-reuse-port'),
    socketReuseAddress: values.isOn('socket-reuse-address'),
    enableGrpcGateway: values.isOn('enable-grpc-gateway'),
    grpcGatewayOldErrors: values.isOn('grpc-gateway-old-errors'),
    features,
    initialClusterState: values.text('initial-cluster-state') === 'new' ? 'new' : 'existing',
    initialClusterToken: values.text('initial-cluster-token'),
    discovery: readDiscovery(values, urls.initialClusterText),
    strictReconfigCheck: values.isOn('strict-reconfig-check'),
    leaderPriority: values.count('leader-priority'),
    preVote: values.isOn('pre-vote'),
    fastFailover: values.isOn('fast-failover'),
    redirectWhenCutOff: values.isOn('redirect-when-cut-off'),
    clusterVersionMax: readVersion(values.text('cluster-version-max')),
    autoCompaction,
    enablePprof: values.isOn('enable-pprof') || log.level === 'debug',
    disk: buildDisk(values),
    ...buildSpace(values),
    metrics: values.text('metrics') === 'extensive' ? 'extensive' : 'basic',
    log,
    tracing: readTracing(values),
    archive: readArchive(values),
    ...bitnami,
    audit: readAudit(values),
    enableV2: values.isOn('enable-v2'),
    forceNewCluster: values.isOn('force-new-cluster'),
    unsafeNoFsync: values.isOn('unsafe-no-fsync'),
  };
  return deepFreeze(config);
}

/** Throws for unsupported flags and warns about flags that have no effect. */
function refuseUnsupported(values: FlagValues, notes: LogNote[]): void {
  if (values.text('discovery-fallback') === 'proxy') {
    notes.push(warnNote('--discovery-fallback=proxy was removed from etcd and has no effect'));
  }
  const given = values.givenNames();
  const stage = values.text('v2-deprecation');
  if (values.isOn('enable-v2') && values.isGiven('v2-deprecation') && stage !== 'not-yet') {
    throw new ConfigError(`--enable-v2 and --v2-deprecation=${stage} are mutually exclusive`);
  }
  for (const name of given) {
    const flag = FLAGS.get(name);
    if (flag === undefined) continue;
    const { ignored } = flag.options;
    if (ignored !== undefined) notes.push(warnNote(ignored, { 'flag-name': name }));
  }
}

type Timing = Pick<
  ServerConfig,
  | 'heartbeatIntervalMs'
  | 'electionTimeoutMs'
  | 'backendBatchIntervalMs'
  | 'grpcKeepaliveMinTimeMs'
  | 'grpcKeepaliveIntervalMs'
  | 'grpcKeepaliveTimeoutMs'
  | 'raftReadTimeoutMs'
  | 'raftWriteTimeoutMs'
  | 'warningApplyDurationMs'
  | 'warningUnaryRequestDurationMs'
  | 'corruptCheckTimeMs'
  | 'compactHashCheckTimeMs'
  | 'corruptAutoRecover'
  | 'compactionSleepIntervalMs'
  | 'watchProgressNotifyIntervalMs'
  | 'downgradeCheckTimeMs'
>;

function buildTiming(values: FlagValues, notes: LogNote[]): Timing {
  const compactHashCheckTimeMs = values.durationMs('compact-hash-check-time');
  if (compactHashCheckTimeMs <= 0) {
    const shown = formatDurationNs(values.count('compact-hash-check-time'));
    throw new ConfigError(`--compact-hash-check-time must be >0 (set to ${shown})`);
  }
  return {
    ...readElection(values),
    backendBatchIntervalMs: positive(
      values.durationMs('backend-batch-interval'),
      limits.BACKEND_BATCH_INTERVAL_MS_DEFAULT,
    ),
    grpcKeepaliveMinTimeMs: values.durationMs('grpc-keepalive-min-time'),
    grpcKeepaliveIntervalMs: Math.max(0, values.durationMs('grpc-keepalive-interval')),
    grpcKeepaliveTimeoutMs: Math.max(0, values.durationMs('grpc-keepalive-timeout')),
    raftReadTimeoutMs: readRaftTimeout(values, 'raft-read-timeout', notes),
    raftWriteTimeoutMs: readRaftTimeout(values, 'raft-write-timeout', notes),
    warningApplyDurationMs: values.durationMs('warning-apply-duration'),
    warningUnaryRequestDurationMs: positive(
      values.durationMs('warning-unary-request-duration'),
      limits.WARNING_UNARY_REQUEST_DURATION_MS_DEFAULT,
    ),
    corruptCheckTimeMs: Math.max(0, values.durationMs('corrupt-check-time')),
    compactHashCheckTimeMs,
    corruptAutoRecover: values.isOn('corrupt-auto-recover'),
    compactionSleepIntervalMs: positive(
      values.durationMs('compaction-sleep-interval'),
      limits.COMPACTION_SLEEP_INTERVAL_MS_DEFAULT,
    ),
    watchProgressNotifyIntervalMs: positive(
      values.durationMs('watch-progress-notify-interval'),
      limits.WATCH_PROGRESS_NOTIFY_INTERVAL_MS_DEFAULT,
    ),
    downgradeCheckTimeMs: values.durationMs('downgrade-check-time'),
  };
}

function readElection(
  values: FlagValues,
): Pick<Timing, 'heartbeatIntervalMs' | 'electionTimeoutMs'> {
  const heartbeatMs = values.count('heartbeat-interval');
  const electionMs = values.count('election-timeout');
  if (heartbeatMs === 0) throw new ConfigError('--heartbeat-interval must be >0 (set to 0ms)');
  if (electionMs === 0) throw new ConfigError('--election-timeout must be >0 (set to 0ms)');
  if (limits.ELECTION_HEARTBEATS_MIN * heartbeatMs > electionMs) {
    throw new ConfigError(
      `--election-timeout[${electionMs}ms] should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`,
    );
  }
  if (electionMs > limits.ELECTION_TIMEOUT_MS_MAX) {
    throw new ConfigError(
      `--election-timeout[${electionMs}ms] is too long, and should be set less than ${limits.ELECTION_TIMEOUT_MS_MAX}ms`,
    );
  }
  return { heartbeatIntervalMs: heartbeatMs, electionTimeoutMs: electionMs };
}

function readRaftTimeout(values: FlagValues, name: string, notes: LogNote[]): number {
  const timeoutMs = values.durationMs(name);
  if (timeoutMs >= limits.RAFT_TIMEOUT_MS_MIN) return timeoutMs;
  const shown = formatDurationNs(limits.RAFT_TIMEOUT_MS_MIN * 1e6);
  notes.push({
    level: 'info',
    message: `${name} increased to minimum value: ${shown}`,
    fields: {},
  });
  return limits.RAFT_TIMEOUT_MS_MIN;
}

type Sizes = Pick<
  ServerConfig,
  | 'snapshotCount'
  | 'snapshotCatchupEntries'
  | 'maxWalFiles'
  | 'quotaBackendBytes'
  | 'backendBatchLimit'
  | 'maxTxnOps'
  | 'maxRequestBytes'
  | 'maxConcurrentStreams'
  | 'maxPendingResponseBytes'
  | 'memoryLimitBytes'
  | 'maxLearners'
  | 'learners'
  | 'compactionBatchLimit'
  | 'bootstrapDefragThresholdMegabytes'
>;

function readSizes(values: FlagValues, notes: LogNote[]): Sizes {
  const maxRequestBytes = values.count('max-request-bytes');
  if (maxRequestBytes > limits.REQUEST_BYTES_RECOMMENDED_MAX) {
    const fields = {
      'max-request-bytes': maxRequestBytes,
      'recommended-request-bytes': limits.REQUEST_BYTES_RECOMMENDED_MAX,
    };
    notes.push(warnNote('exceeded recommended request limit', fields));
  }
  return {
    snapshotCount: positive(values.count('snapshot-count'), limits.SNAPSHOT_COUNT_DEFAULT),
    snapshotCatchupEntries: positive(
      values.count('snapshot-catchup-entries'),
      limits.SNAPSHOT_CATCHUP_ENTRIES_DEFAULT,
    ),
    maxWalFiles: values.count('max-wals'),
    quotaBackendBytes: values.count('quota-backend-bytes') || limits.QUOTA_BYTES_DEFAULT,
    backendBatchLimit: readBatchLimit(values, notes),
    maxTxnOps: values.count('max-txn-ops'),
    maxRequestBytes,
    maxConcurrentStreams: values.count('max-concurrent-streams'),
    maxPendingResponseBytes: values.count('max-pending-response-bytes'),
    memoryLimitBytes: values.count('memory-limit-bytes'),
    maxLearners: values.count('max-learners'),
    learners: {
      promoteAfterMs: values.durationMs('learner-auto-promote-after'),
      replaceAfterMs: values.durationMs('learner-standby-after'),
      lagEntriesMax: values.count('learner-lag-entries'),
      serveReads: values.isOn('learner-serve-reads'),
    },
    compactionBatchLimit: positive(
      values.count('compaction-batch-limit'),
      limits.COMPACTION_BATCH_LIMIT_DEFAULT,
    ),
    bootstrapDefragThresholdMegabytes: values.count('bootstrap-defrag-threshold-megabytes'),
  };
}

/** Larger batches gain nothing and would block all other work while they are committed. */
function readBatchLimit(values: FlagValues, notes: LogNote[]): number {
  const limit = positive(values.count('backend-batch-limit'), limits.BACKEND_BATCH_LIMIT_MAX);
  if (limit <= limits.BACKEND_BATCH_LIMIT_MAX) return limit;
  notes.push(
    warnNote('--backend-batch-limit has been lowered', {
      'given-limit': limit,
      'limit-in-use': limits.BACKEND_BATCH_LIMIT_MAX,
    }),
  );
  return limits.BACKEND_BATCH_LIMIT_MAX;
}

function readVersion(text: string): string {
  if (text === '' || /^\d+\.\d+(\.\d+)?$/.test(text)) return text;
  throw new ConfigError(`--cluster-version-max: ${text} is not a version such as 3.5`);
}

/** `value`, or `fallback` where the flag leaves the choice to the server. */
function positive(value: number, fallback: number): number {
  return value > 0 ? value : fallback;
}

function readDataDir(values: FlagValues, name: string, notes: LogNote[]): string {
  const given = values.text('data-dir');
  if (given !== '') return given;
  const dataDir = `${name}.etcd`;
  notes.push(warnNote("'data-dir' was empty; using default", { 'data-dir': dataDir }));
  return dataDir;
}

function readFeatures(values: FlagValues, notes: LogNote[]): FeatureGates {
  const parsed = parseFeatureGates(values.text('feature-gates'));
  if (parsed.kind === 'error') throw new ConfigError(parsed.message);
  const { leaseCheckpoint, leaseCheckpointPersist } = parsed.gates;
  if (leaseCheckpoint && !leaseCheckpointPersist) {
    notes.push(
      warnNote('lease checkpoints are lost on restart without feature gate LeaseCheckpointPersist'),
    );
  }
  if (leaseCheckpointPersist && !leaseCheckpoint) {
    throw new ConfigError(
      'enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint',
    );
  }
  if (!parsed.gates.fastLeaseKeepAlive) {
    notes.push(warnNote('FastLeaseKeepAlive=false has no effect: a proven leader answers at once'));
  }
  if (!parsed.gates.txnModeWriteWithSharedBuffer) {
    const message = 'TxnModeWriteWithSharedBuffer=false has no effect: there is no such buffer';
    notes.push(warnNote(message));
  }
  return parsed.gates;
}

function readAutoCompaction(values: FlagValues, notes: LogNote[]): AutoCompaction {
  const mode = values.text('auto-compaction-mode') || 'periodic';
  if (mode !== 'periodic' && mode !== 'revision') {
    throw new ConfigError(`unknown auto-compaction-mode "${mode}"`);
  }
  const text = values.text('auto-compaction-retention') || '0';
  const count = /^\+?\d+$/.test(text) ? Number(text) : undefined;
  if (count === 0) return { kind: 'off' };
  if (count !== undefined) {
    return mode === 'revision'
      ? { kind: 'revision', retentionCount: count }
      : { kind: 'periodic', retentionMs: count * 3_600_000 };
  }
  const retentionNs = parseRetention(text);
  if (retentionNs === 0) return { kind: 'off' };
  if (mode === 'periodic' && retentionNs > 0) {
    return { kind: 'periodic', retentionMs: retentionNs / 1e6 };
  }
  // etcd: starts too, and takes the nanoseconds of a duration for a count that is never reached.
  const problem = retentionNs < 0 ? 'is negative' : 'is not a number of revisions';
  notes.push(
    warnNote(`--auto-compaction-retention=${text} ${problem}, so automatic compaction is off`),
  );
  return { kind: 'off' };
}

function parseRetention(text: string): number {
  try {
    return parseDurationNs(text);
  } catch (cause) {
    if (!(cause instanceof DurationError)) throw cause;
    throw new ConfigError(`error parsing CompactionRetention: ${cause.message}`, { cause });
  }
}

function deepFreeze<T extends object>(value: T): T {
  for (const inner of Object.values(value)) {
    if (typeof inner === 'object' && inner !== null && !Object.isFrozen(inner)) deepFreeze(inner);
  }
  return Object.freeze(value);
}
