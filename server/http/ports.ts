// The dependencies of the HTTP routes, supplied by the composition root. Types only.
import type { Logger } from '../../lib/base/logger.ts';
import type { MetricRegistry } from '../../lib/base/metrics.ts';
import type { HttpHandler, HttpRequest } from './types.ts';

/** The member's current status. */
export interface HttpStatus {
  readonly hasLeader: boolean;
  readonly isLearner: boolean;
  /** Names as in the API, one per raised alarm: "NOSPACE", "CORRUPT". */
  readonly alarms: readonly string[];
  /** "3.7.0"; undefined until the cluster agreed on one. */
  readonly clusterVersion: string | undefined;
  /** "3.7.0"; undefined until it was written. */
  readonly storageVersion: string | undefined;
}

export interface HttpPorts {
  status(): HttpStatus;
  /**
   * Reads at most one key with root's rights, and calls `done` once, by the request timeout at the
   * latest. A linearizable read fails as long as clients are not served.
   */
  rangeCheck(serializable: boolean, done: (error: Error | undefined) => void): void;
  /** Whether the leader serves reads, but has no quorum for writes. Never rejects. */
  areWritesStuck?(): Promise<boolean>;
  isAuthEnabled(): boolean;
  /** Whether the request's token, or else its certificate, is that of a user with the root role. */
  isRoot(request: HttpRequest): boolean;
  /** Additional values for GET /debug/vars: "cmdline" and "raft.status". */
  debugVars(): Readonly<Record<string, unknown>>;
  /** The text of /debug/requests; undefined unless --log-level is debug. */
  readonly recentCalls: (() => string) | undefined;
  readonly metrics: MetricRegistry;
  /**
   * Refreshes computed metrics and returns those outside the registry. See ProcessMetrics.collect.
   */
  collectMetrics(): string;
  readonly logger: Logger;
  /** Answers /v3/...; undefined when the JSON form of the API is off or missing. */
  readonly gateway: HttpHandler | undefined;
  /** Answers /v2/...; undefined without --enable-v2. */
  readonly v2: HttpHandler | undefined;
}

export interface HttpOptions {
  /** Allowed origins; "*" for all. */
  readonly cors: readonly string[];
  /** Accepted host names over connections without TLS; "*" or none at all for any. */
  readonly hostWhitelist: readonly string[];
  /** The host names of the member's client URLs and of the whitelist, in lower case. */
  readonly ownNames: readonly string[];
  readonly enablePprof: boolean;
  readonly clientCertAuth: boolean;
}
