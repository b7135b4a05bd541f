// Renews one lease on its own stream, with etcd3's schedule and events. LeaseKeeper does not fit:
// it shares a stream, and emits no stream events.

import { deadlineOf, type LeasePromise } from '../keep-alive.ts';
import { KEEP_ALIVES_PER_TTL, TIMER_MS_MAX } from '../limits.ts';
import type { IDuplexStream } from './calls.ts';
import { castGrpcError } from './cast-error.ts';
import type { Emitter } from './emitter.ts';
import { EtcdLeaseInvalidError, GRPCCancelledError } from './errors.ts';
import type { ILeaseKeepAliveRequest, ILeaseKeepAliveResponse, LeaseClient } from './gen/rpc.ts';
import { RENEWAL_RETRY_MS, SILENT_TTL_FRACTION } from './limits.ts';

/** The events of a lease. */
export interface LeaseEvents {
  /** It was not granted, no longer exists, or is about to expire unrenewed. Emitted once. */
  lost: [error: Error];
  /** A keep-alive stream was opened. */
  keepaliveEstablished: [];
  /** A renewal is being sent. */
  keepaliveFired: [];
  keepaliveSucceeded: [response: ILeaseKeepAliveResponse];
  /** The argument is an Error. etcd3 declares a response, so handlers for either compile. */
  keepaliveFailed: [error: Error & ILeaseKeepAliveResponse];
}

export interface RenewedLease {
  readonly id: string;
  /** As asked for. The server may grant more. */
  readonly ttlMs: number;
  readonly granted: LeasePromise;
  readonly events: Emitter<LeaseEvents>;
  readonly onLost: (error: Error) => void;
}

type Stream = IDuplexStream<ILeaseKeepAliveRequest, ILeaseKeepAliveResponse>;

export class Renewal {
  readonly #client: LeaseClient;
  readonly #lease: RenewedLease;
  readonly #timers: Partial<Record<'next' | 'silence' | 'loss', NodeJS.Timeout>> = {};
  #stream: Stream | undefined;
  /** When each unanswered renewal of the stream was sent. */
  #askedMs: number[] = [];
  #isStopped = false;

  constructor(client: LeaseClient, lease: RenewedLease) {
    this.#client = client;
    this.#lease = lease;
    // A grant that had to wait for a connection leaves time for one renewal.
    const firstRenewalMs = performance.now() + lease.ttlMs / KEEP_ALIVES_PER_TTL;
    this.#loseAt(Math.max(deadlineOf(lease.granted), firstRenewalMs));
    this.#open();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timers.loss);
    this.#dropStream();
  }

  #open(): void {
    this.#client.leaseKeepAlive().then(
      (stream) => this.#adopt(stream),
      (error) => this.#fail(castGrpcError(error)),
    );
  }

  #adopt(stream: Stream): void {
    if (this.#isStopped) {
      stream.cancel();
      return;
    }
    this.#stream = stream;
    stream.on('data', (response) => stream === this.#stream && this.#take(response));
    stream.on('error', (error) => stream === this.#stream && this.#fail(castGrpcError(error)));
    this.#expectAnswer();
    this.#lease.events.emit('keepaliveEstablished');
    this.#send();
  }

  #send(): void {
    if (this.#stream === undefined) return;
    this.#schedule('next', this.#lease.ttlMs / KEEP_ALIVES_PER_TTL, () => this.#send());
    this.#askedMs.push(performance.now());
    this.#stream.write({ ID: this.#lease.id });
    this.#lease.events.emit('keepaliveFired');
  }

  #take(response: ILeaseKeepAliveResponse): void {
    if (Number(response.TTL) <= 0) {
      this.#fail(new EtcdLeaseInvalidError(response.ID));
      return;
    }
    this.#loseAt(deadlineOf({ ttl: Number(response.TTL), askedMs: this.#askedMs.shift() ?? 0 }));
    this.#expectAnswer();
    this.#lease.events.emit('keepaliveSucceeded', response);
  }

  /** etcd3 reports the loss after two TTLs, when another may long have taken the lease's place. */
  #loseAt(deadlineMs: number): void {
    const { id, onLost } = this.#lease;
    this.#schedule('loss', deadlineMs - performance.now(), () =>
      onLost(new EtcdLeaseInvalidError(`${id} (etcd is unreachable and our lease has expired)`)),
    );
  }

  #expectAnswer(): void {
    this.#schedule('silence', this.#lease.granted.ttl * 1000 * SILENT_TTL_FRACTION, () =>
      this.#fail(new GRPCCancelledError('the keep-alive stream has timed out')),
    );
  }

  #fail(error: Error): void {
    if (this.#isStopped) return;
    const { events, onLost } = this.#lease;
    this.#dropStream();
    this.#schedule('next', RENEWAL_RETRY_MS, () => this.#open());
    events.emit('keepaliveFailed', error as LeaseEvents['keepaliveFailed'][0]);
    if (error instanceof EtcdLeaseInvalidError) onLost(error);
  }

  #dropStream(): void {
    const stream = this.#stream;
    this.#stream = undefined;
    this.#askedMs = [];
    clearTimeout(this.#timers.next);
    clearTimeout(this.#timers.silence);
    stream?.cancel();
  }

  #schedule(name: 'next' | 'silence' | 'loss', delayMs: number, run: () => void): void {
    clearTimeout(this.#timers[name]);
    this.#timers[name] = setTimeout(run, Math.min(Math.max(delayMs, 0), TIMER_MS_MAX));
  }
}
