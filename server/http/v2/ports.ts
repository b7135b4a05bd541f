// The v2 API's interfaces to the rest of the server. Types only.

import type { EtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { Proposer, RaftView } from '../../node/api.ts';
import type { V2Store } from '../../v2/store.ts';
import type { V2Traffic } from '../../v2/traffic.ts';

/** One member as the API prints it. */
export interface V2Member {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

/** Membership operations. Invalid URLs throw EtcdError. */
export interface V2Cluster {
  members(): readonly V2Member[];
  add(
    peerUrls: readonly string[],
    isLearner: boolean,
    done: (result: { readonly member: V2Member } | EtcdError) => void,
  ): void;
  remove(id: bigint, done: (result: readonly V2Member[] | EtcdError) => void): void;
  update(
    id: bigint,
    peerUrls: readonly string[],
    done: (result: readonly V2Member[] | EtcdError) => void,
  ): void;
}

/** Hashes and checks passwords off the event loop. Both reject when that is not possible. */
export interface V2Passwords {
  hash(password: string): Promise<string>;
  /** Requests are queued by client address. */
  verify(password: string, hash: string, address: string): Promise<boolean>;
}

export interface V2Ports {
  readonly store: V2Store;
  readonly proposer: Proposer;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
  readonly cluster: V2Cluster;
  readonly passwords: V2Passwords;
  /** Whether the common name of a verified client certificate identifies a user. */
  readonly clientCertAuth: boolean;
  readonly traffic: V2Traffic;
  readonly memberId: bigint;
  /** In hexadecimal. */
  readonly clusterId: string;
  /** Whether the v3 API has users, whom v2 clients must not crowd out. */
  hasV3Users?(): boolean;
  raftView(): RaftView;
  /** The wall clock, in nanoseconds since 1970. */
  nowNs(): bigint;
}
