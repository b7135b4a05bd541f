// The checks before every handler: whether this member may serve the call, the client's API
// version, and the require-leader option. etcd: server/etcdserver/api/v3rpc/interceptor.go.

import { BACKUP_PROBE_KEY } from '../../lib/base/backup-probe.ts';
import { equalBytes } from '../../lib/base/bytes.ts';
import {
  EtcdError,
  type EtcdErrorCode,
  GrpcStatus,
  OUT_OF_SERVICE,
} from '../../lib/base/errors.ts';
import type { Counter, MetricRegistry } from '../../lib/base/metrics.ts';
import { decodeRangeRequest } from '../../lib/proto/gen/rpc.ts';
import type { AnyCall, Interceptor } from './grpc/types.ts';
import { traitsOf } from './methods.ts';
import { failWith } from './status.ts';

/**
 * Distinct client versions in the metrics. Further ones share a label, since clients control it.
 */
const COUNTED_VERSIONS_MAX = 32;

/**
 * etcd: maxNoLeaderCnt. Election timeouts without a leader before streams that want one are ended.
 */
const LEADERLESS_CHECKS_MAX = 3;

/** A longer client version is not used as a label. */
const VERSION_LENGTH_MAX = 64;

const NO_LEADER_METADATA = 'hasleader';
const API_VERSION_METADATA = 'client-api-version';

export interface GateDeps {
  readonly hasLeader: () => boolean;
  /**
   * True for a stream that replaces a redirected one. It is admitted without a leader for as long
   * as etcd would have kept the first, because "no leader" ends the sessions that require one.
   */
  readonly isReopened?: (call: AnyCall) => boolean;
  readonly isLearner: () => boolean;
  /** Why the member's disk keeps it from serving, if it does. */
  readonly outage?: () => 'stalled' | 'full' | 'damaged' | undefined;
  /** An extension: a learner also serves linearizable reads and watches. */
  readonly learnerServesReads: boolean;
  readonly registry: MetricRegistry;
}

export interface Gate {
  readonly interceptor: Interceptor;
  /** Call every election timeout. Ends streams that require a leader after a period without one. */
  checkLeader(): void;
  /** Ends the calls that wait for a lock or an election. */
  stopWaiters(message: string): void;
}

export function createGate(deps: GateDeps): Gate {
  const count = createRequestCounter(deps.registry);
  let leaderStreams: AnyCall[] = [];
  let leaderlessChecks = 0;
  let waiters: AnyCall[] = [];
  const lacksLeader = (call: AnyCall): boolean =>
    wantsLeader(call) &&
    !deps.hasLeader() &&
    (leaderlessChecks >= LEADERLESS_CHECKS_MAX || deps.isReopened?.(call) !== true);
  return {
    interceptor: (call) => {
      const { inOutage, schedule } = traitsOf(call.path);
      const outage = deps.outage?.();
      if (outage !== undefined && inOutage !== 'always' && inOutage !== outage) {
        call.fail(GrpcStatus.unavailable, OUT_OF_SERVICE);
        return false;
      }
      if (schedule === 'idle') waiters.push(call);
      const refusal = refusalOf(deps, call, count) ?? (lacksLeader(call) ? 'noLeader' : undefined);
      if (refusal !== undefined) failWith(call, refusal);
      else if (call.kind !== 'unary' && wantsLeader(call)) leaderStreams.push(call);
      return refusal === undefined;
    },
    stopWaiters: (message) => {
      for (const call of waiters.splice(0)) call.stop(GrpcStatus.unavailable, message);
    },
    checkLeader: () => {
      waiters = waiters.filter((call) => !call.finished);
      leaderStreams = leaderStreams.filter((call) => !call.finished);
      leaderlessChecks = deps.hasLeader() ? 0 : leaderlessChecks + 1;
      if (leaderlessChecks < LEADERLESS_CHECKS_MAX) return;
      const { status, message } = new EtcdError('noLeader');
      for (const call of leaderStreams) call.stop(status, message);
      leaderStreams = [];
    },
  };
}

type CountedKind = 'unary' | 'stream';
type CountRequest = (kind: CountedKind, version: string) => void;

function refusalOf(deps: GateDeps, call: AnyCall, count: CountRequest): EtcdErrorCode | undefined {
  if (deps.isLearner() && !isServedByLearner(call, deps.learnerServesReads)) {
    return 'notSupportedForLearner';
  }
  const version = call.metadata(API_VERSION_METADATA) ?? 'unknown';
  if (version.includes('\ufffd')) return 'invalidClientApiVersion';
  count(
    call.kind === 'unary' ? 'unary' : 'stream',
    version.length > VERSION_LENGTH_MAX ? OTHER_VERSIONS : version,
  );
  return undefined;
}

function wantsLeader(call: AnyCall): boolean {
  return call.metadata(NO_LEADER_METADATA) === 'true';
}

function isServedByLearner(call: AnyCall, servesReads: boolean): boolean {
  const { learner } = traitsOf(call.path);
  if (learner === 'always' || (servesReads && learner !== undefined)) return true;
  if (learner !== 'serializable' || call.kind !== 'unary') return false;
  const { serializable, key } = decodeRangeRequest(call.message);
  return serializable || equalBytes(key, BACKUP_PROBE_KEY);
}

function createRequestCounter(registry: MetricRegistry): CountRequest {
  // Separate maps by kind, because a combined key would be a new string to hash on every call.
  const unary = new Map<string, Counter>();
  const stream = new Map<string, Counter>();
  const counterOf = (kind: CountedKind, version: string): Counter => {
    const known = kind === 'unary' ? unary : stream;
    const found = known.get(version);
    if (found !== undefined) return found;
    if (unary.size + stream.size >= COUNTED_VERSIONS_MAX && version !== OTHER_VERSIONS) {
      return counterOf(kind, OTHER_VERSIONS);
    }
    const counter = registry.counter(
      'etcd_server_client_requests_total',
      'Requests by kind and version of the client.',
      { type: kind, client_api_version: version },
    );
    known.set(version, counter);
    return counter;
  };
  return (kind, version) => counterOf(kind, version).inc();
}

const OTHER_VERSIONS = 'other';
