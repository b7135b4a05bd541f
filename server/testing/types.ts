// The public types of `etcd-ts/testing`.
import type { ClientOptions, EtcdClient } from '../../client/client.ts';
import type { EtcdErrorCode, GrpcStatus, GrpcStatusCode } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { ServerFlags } from '../embed/flag-config.ts';

/** Options of `startEtcd`. */
export interface EtcdOptions {
  /** etcd's flags, such as `{ 'max-txn-ops': 8 }`. With `cert-file`, clients are served TLS. */
  readonly flags?: ServerFlags;
  /** Options of `client`, such as `credentials` or `tls`. */
  readonly client?: Omit<ClientOptions, 'endpoints'>;
  /**
   * Runs each member in a worker thread or a child process, where it keeps answering while the test
   * blocks its own thread (default: `none`).
   */
  readonly isolation?: 'none' | 'worker' | 'process';
  /** Receives the members' log lines (default: nothing is logged). */
  readonly logger?: Logger;
}

/** Options of `startCluster`. */
export interface ClusterOptions extends EtcdOptions {
  /** The number of members, from 1 to 9 (default: 3). */
  readonly members?: number;
}

/** One of etcd's errors (`'noSpace'`), or a gRPC status by name (`'unavailable'`) or number. */
export type FailureCode = EtcdErrorCode | keyof typeof GrpcStatus | GrpcStatusCode;

/** One member. Its functions may be destructured. */
export interface TestMember {
  /** Its name in the member list. */
  readonly name: string;
  /** Where it serves gRPC and JSON, such as `http://127.0.0.1:14379`. A restart keeps it. */
  readonly url: string;
  /** A client of this member alone, closed by `stop`. */
  readonly client: EtcdClient;
  /**
   * Fails the next call of a method without executing it. Call it again to fail more calls.
   *
   * @param method - The name of an RPC: `Put`, `KV/Put` or `/etcdserverpb.KV/Put`.
   * @throws RangeError for an unknown method or code.
   * @example
   * ```ts
   * await etcd.failNext('Put', 'noSpace');
   * ```
   */
  failNext(method: string, code: FailureCode): Promise<void>;
  /**
   * Holds every new call of a method for `ms` milliseconds of real time; 0 turns the delay off.
   *
   * @throws RangeError for an unknown method or a negative time.
   * @example
   * ```ts
   * await etcd.delay('Range', 200);
   * ```
   */
  delay(method: string, ms: number): Promise<void>;
  /**
   * Ends the member as a crash does: connections break, and acknowledged writes are kept.
   * @example
   * ```ts
   * await etcd.kill();
   * ```
   */
  kill(): Promise<void>;
  /**
   * Starts the member again with its data, killing it first if it runs. Resolves when its ports are
   * open; calls wait until it has joined a quorum.
   * @throws Error after `stop`.
   * @example
   * ```ts
   * await etcd.restart();
   * ```
   */
  restart(): Promise<void>;
}

/** The API shared by a single member and a cluster. `await using` stops it. */
export interface TestServer extends AsyncDisposable {
  /** A client of all members, closed by `stop`. */
  readonly client: EtcdClient;
  /**
   * Moves the clock of leases and auth tokens ahead by `ms` milliseconds. Resolves when the expired
   * leases and their keys are deleted. Clients get no chance to renew a lease in between.
   *
   * @throws RangeError for a negative time; Error if no quorum can be formed.
   * @example
   * ```ts
   * await etcd.advance(60_000);
   * ```
   */
  advance(ms: number): Promise<void>;
  /**
   * Removes all faults, restarts killed members, disables authentication, and deletes all keys,
   * leases, users, roles and alarms. Connections stay open, and the revision keeps counting.
   * @throws Error after `stop`.
   * @example
   * ```ts
   * afterEach(etcd.reset);
   * ```
   */
  reset(): Promise<void>;
  /**
   * Closes the clients, stops the members and frees their ports. Safe to call twice.
   * @example
   * ```ts
   * afterAll(etcd.stop);
   * ```
   */
  stop(): Promise<void>;
}

/** An etcd of one member, as `startEtcd` returns it. */
export interface TestEtcd extends TestServer, TestMember {}

/** A cluster, as `startCluster` returns it. Its functions may be destructured. */
export interface TestCluster extends TestServer {
  /** All members, whether they run or not. */
  readonly members: readonly TestMember[];
  /** The members' client URLs. */
  readonly urls: readonly string[];
  /**
   * Waits for a leader that has a quorum and is known to every member that it can reach.
   *
   * @throws Error at once if kills and partitions leave no quorum, otherwise after 30 seconds.
   * @example
   * ```ts
   * const { client } = await cluster.leader();
   * ```
   */
  leader(): Promise<TestMember>;
  /**
   * Cuts the given members off from all others. They still reach each other, and clients reach all.
   *
   * @throws RangeError for a member of another cluster.
   * @example
   * ```ts
   * await cluster.partition(await cluster.leader());
   * ```
   */
  partition(...members: readonly TestMember[]): Promise<void>;
  /**
   * Ends all partitions.
   * @throws Error after `stop`.
   * @example
   * ```ts
   * await cluster.heal();
   * ```
   */
  heal(): Promise<void>;
  /** The same as {@link TestMember.kill}. */
  kill(member: TestMember): Promise<void>;
  /** The same as {@link TestMember.restart}. */
  restart(member: TestMember): Promise<void>;
  /** Calls {@link TestMember.failNext} on every member: each fails one call. */
  failNext(method: string, code: FailureCode): Promise<void>;
  /** Calls {@link TestMember.delay} on every member. */
  delay(method: string, ms: number): Promise<void>;
}
