// Forwards lease renewals from a follower, choosing the leader's URL and connection. Every client
// keep-alive causes one, so renewals share connections, and those of one turn share a write. etcd:
// lease/leasehttp/http.go RenewHTTP.

import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import { RENEWAL_CONNECTIONS_MAX } from './limits.ts';
import { hostOf, type PeerConnector } from './peer-connector.ts';
import { type Renewal, RenewalConnection } from './renewal-connection.ts';
import { RenewalTimeout } from './renewal-timeout.ts';
import type { Done } from './types.ts';
import { UrlPicker } from './url-picker.ts';

/** Renewals queued for a connection. Clients retry rejected ones. */
const RENEWALS_WAITING_MAX = 65_536;

export interface RenewalTarget {
  /** All of the leader's URLs. */
  readonly urls: readonly string[];
  /** A connection is closed after this long without a response. */
  readonly timeoutMs: number;
}

export class LeaseRenewals {
  readonly #connector: PeerConnector;
  readonly #clock: Clock;
  #link: LeaderLink | undefined = undefined;
  #isStopped = false;

  constructor(connector: PeerConnector, clock: Clock) {
    this.#connector = connector;
    this.#clock = clock;
  }

  /** See Renewal.done. If a URL fails, a retry uses the next. */
  renew(target: RenewalTarget, id: bigint, done: Done<number>): void {
    if (this.#isStopped || target.urls.length === 0) {
      done(new EtcdError('notLeader'));
      return;
    }
    const before = this.#link;
    if (before?.target.urls !== target.urls) {
      // The leader or its URLs changed, so stop waiting on the old connections.
      this.#link = new LeaderLink(this.#connector, this.#clock, target);
      before?.close();
    }
    this.#link?.add({ id, done });
  }

  stop(): void {
    this.#isStopped = true;
    this.abandon();
  }

  /** Fails pending renewals so that they are retried on the new leader. */
  abandon(): void {
    const link = this.#link;
    this.#link = undefined;
    link?.close();
  }
}

/** The connections to one leader. */
class LeaderLink {
  readonly target: RenewalTarget;
  readonly #connector: PeerConnector;
  readonly #clock: Clock;
  readonly #picker: UrlPicker;
  readonly #timeout: RenewalTimeout;
  readonly #connections: RenewalConnection[] = [];
  /** Renewals waiting for a connection with capacity, oldest first. */
  #waiting: Renewal[] = [];
  #isClosed = false;

  constructor(connector: PeerConnector, clock: Clock, target: RenewalTarget) {
    this.target = target;
    this.#connector = connector;
    this.#clock = clock;
    this.#picker = new UrlPicker(target.urls);
    this.#timeout = new RenewalTimeout(target.timeoutMs);
  }

  add(renewal: Renewal): void {
    if (this.#isClosed) {
      renewal.done(new EtcdError('notLeader'));
      return;
    }
    const connection = this.#waiting.length > 0 ? undefined : this.#connectionWithRoom();
    if (connection !== undefined) connection.add(renewal);
    else if (this.#waiting.length < RENEWALS_WAITING_MAX && this.#connections.length > 0) {
      this.#waiting.push(renewal);
    } else renewal.done(new EtcdError('notLeader'));
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of [...this.#connections]) connection.close();
    this.#refuseWaiting();
  }

  /** The first connection with capacity, if any. Using few connections keeps writes large. */
  #connectionWithRoom(): RenewalConnection | undefined {
    for (const connection of this.#connections) if (connection.hasRoom) return connection;
    return this.#connections.length < RENEWAL_CONNECTIONS_MAX ? this.#open() : undefined;
  }

  #open(): RenewalConnection | undefined {
    const url = this.#picker.pick();
    try {
      const connection = new RenewalConnection({
        clock: this.#clock,
        dial: (onReady) => this.#connector.dial(url, onReady),
        host: hostOf(url),
        timeout: this.#timeout,
        onRoom: () => this.#seat(),
        onEnd: (ended, failure) => this.#ended(ended, url, failure),
      });
      this.#connections.push(connection);
      return connection;
    } catch {
      // A URL or a certificate that cannot be used now.
      this.#picker.reportUnreachable(url);
      return undefined;
    }
  }

  #seat(): void {
    let count = 0;
    while (count < this.#waiting.length) {
      const connection = this.#connectionWithRoom();
      if (connection === undefined) break;
      connection.add(this.#waiting[count++] as Renewal);
    }
    if (count > 0) this.#waiting = this.#waiting.slice(count);
  }

  #ended(ended: RenewalConnection, url: string, failure: Error | undefined): void {
    const position = this.#connections.indexOf(ended);
    if (position >= 0) this.#connections.splice(position, 1);
    if (failure !== undefined) this.#picker.reportUnreachable(url);
    if (this.#isClosed) return;
    if (this.#connections.length > 0) this.#seat();
    // Fail queued renewals so that they are retried soon instead of waiting for a slow dial.
    else this.#refuseWaiting();
  }

  #refuseWaiting(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    const error = new EtcdError('notLeader');
    for (const renewal of waiting) renewal.done(error);
  }
}
