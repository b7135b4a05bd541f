// Linearizable reads: all reads of one turn share a read index and are served once it is applied.
// Raft thesis section 6.4. etcd: server/etcdserver/v3_server.go linearizableReadLoop.

import { assert, broken } from '../../../lib/base/assert.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import type { ReadState } from '../../raft/types.ts';

/** Reads waiting for a read index or for the apply; a read holds a few hundred bytes. */
const PENDING_READS_MAX = 200_000;

/** etcd: v3_server.go readIndexRetryTime. A waiting read asks again after this long. */
export const READ_INDEX_RETRY_MS = 500;

/** A pending linearizable read. Called exactly once; must not throw. */
export interface ReadListener {
  /** The read confirms this member's leadership, and fails with `leaderChanged` when that ends. */
  readonly confirmsLeadership?: true;
  /** Once this call has ended, the read fails with `canceled` at the next tick. */
  readonly caller?: { readonly finished: boolean } | undefined;
  /** Only the wait for the index times out, not the wait to apply it. Needs `caller`. */
  readonly isPatient?: boolean;
  /** `askedMs` is when the read index was requested (monotonic); undefined if it never was. */
  onReadable(error: EtcdError | undefined, askedMs?: number): void;
}

/** Reads that share a read index. */
interface ReadBatch {
  listeners: ReadListener[];
  readonly deadlineMs: number;
  /** Contexts sent for this batch, oldest first. A response to any of them counts. */
  readonly contexts: string[];
  retryAtMs: number;
  /** -1 until the response arrives. */
  index: number;
}

/** The node interface that the queue uses. */
export interface ReadIndexPort {
  /** A fresh context: 8 bytes, unique in the cluster. */
  nextContext(): Uint8Array;
  /** Asks raft; nothing happens when there is no leader. */
  readIndex(context: Uint8Array): void;
  appliedIndex(): number;
  /** A request got no response within the retry interval and is being resent. */
  onSlow(): void;
  /** A batch ended without being served. */
  onFailed(): void;
}

export class ReadIndexQueue {
  readonly #port: ReadIndexPort;
  readonly #timeoutMs: number;
  #arrived: ReadListener[] = [];
  /** Batches awaiting their index or its apply, oldest first. */
  #batches: ReadBatch[] = [];
  #pendingCount = 0;

  constructor(port: ReadIndexPort, timeoutMs: number) {
    this.#port = port;
    this.#timeoutMs = timeoutMs;
  }

  get pendingCount(): number {
    return this.#pendingCount;
  }

  /** Queues a read, or returns false if too many are pending. */
  add(listener: ReadListener): boolean {
    if (this.#pendingCount >= PENDING_READS_MAX) return false;
    this.#pendingCount++;
    this.#arrived.push(listener);
    return true;
  }

  /** End of the turn: one request for everything that arrived. */
  ask(nowMs: number): void {
    if (this.#arrived.length === 0) return;
    const batch: ReadBatch = {
      listeners: this.#arrived,
      deadlineMs: nowMs + this.#timeoutMs,
      contexts: [],
      retryAtMs: 0,
      index: -1,
    };
    this.#arrived = [];
    this.#batches.push(batch);
    this.#send([batch], nowMs);
  }

  /** Records the read indexes returned by Raft. */
  answered(states: readonly ReadState[]): void {
    for (const state of states) {
      const context = contextText(state.context);
      for (const batch of this.#batches) {
        if (batch.index < 0 && batch.contexts.includes(context)) batch.index = state.index;
      }
    }
  }

  /** Serves every batch whose index is applied. */
  serve(): void {
    const applied = this.#port.appliedIndex();
    while (true) {
      const position = this.#batches.findIndex((b) => b.index >= 0 && b.index <= applied);
      if (position < 0) return;
      const [batch] = this.#batches.splice(position, 1);
      if (batch !== undefined) this.#finish(batch, undefined);
    }
  }

  /** Retries unanswered batches and fails expired ones. */
  tick(nowMs: number): void {
    this.#dropCanceled();
    while (this.#batches.length > 0 && (this.#batches[0] as ReadBatch).deadlineMs <= nowMs) {
      const batch = this.#batches.shift();
      if (batch !== undefined) this.#expire(batch, nowMs);
    }
    const due = this.#batches.filter((batch) => batch.index < 0 && batch.retryAtMs <= nowMs);
    if (due.length > 0) this.#port.onSlow();
    this.#send(due, nowMs);
  }

  /** Asks again with a new context, because an earlier leader will not respond. */
  retryUnanswered(nowMs: number): void {
    this.#send(
      this.#batches.filter((batch) => batch.index < 0),
      nowMs,
    );
  }

  /** Fails the reads that a leader was asked for before `lostMs`, and has left unanswered. */
  failAskedBefore(lostMs: number): void {
    const isLost = (batch: ReadBatch): boolean =>
      batch.index < 0 && batch.deadlineMs - this.#timeoutMs < lostMs;
    const lost = this.#batches.filter(isLost);
    this.#batches = this.#batches.filter((batch) => !isLost(batch));
    for (const batch of lost) this.#finish(batch, new EtcdError('leaderChanged'));
  }

  /** This member no longer leads. All other reads wait for the next leader. */
  failConfirmations(): void {
    const failed: ReadListener[] = [];
    const stays = (listener: ReadListener): boolean => {
      if (listener.confirmsLeadership) failed.push(listener);
      return !listener.confirmsLeadership;
    };
    for (const batch of this.#batches) batch.listeners = batch.listeners.filter(stays);
    this.#arrived = this.#arrived.filter(stays);
    const error = new EtcdError('leaderChanged');
    for (const listener of failed) this.#end(listener, error);
  }

  /** Ends all waiting reads. */
  failAll(error: EtcdError): void {
    // Detach the lists first, because a listener may immediately add another read.
    const batches = this.#batches.splice(0);
    const arrived = this.#arrived;
    this.#arrived = [];
    for (const batch of batches) this.#finish(batch, error);
    for (const listener of arrived) this.#end(listener, error);
  }

  /** Canceled calls have given up their streams, so nothing else limits the memory they hold. */
  #dropCanceled(): void {
    const isCanceled = ({ caller }: ReadListener): boolean => caller?.finished === true;
    for (const batch of this.#batches) {
      const canceled = batch.listeners.filter(isCanceled);
      if (canceled.length === 0) continue;
      batch.listeners = batch.listeners.filter((listener) => !isCanceled(listener));
      const error = new EtcdError('canceled');
      const askedMs = batch.deadlineMs - this.#timeoutMs;
      for (const listener of canceled) this.#end(listener, error, askedMs);
    }
  }

  #expire(batch: ReadBatch, nowMs: number): void {
    const stays = ({ isPatient }: ReadListener): boolean => batch.index >= 0 && isPatient === true;
    const listeners = batch.listeners.filter(stays);
    if (listeners.length > 0) {
      this.#batches.push({ ...batch, listeners, deadlineMs: nowMs + this.#timeoutMs });
      batch.listeners = batch.listeners.filter((listener) => !stays(listener));
      if (batch.listeners.length === 0) return;
    }
    this.#finish(batch, new EtcdError('timeout'));
  }

  /** Sends one request for all batches, since they accumulate while there is no leader. */
  #send(batches: readonly ReadBatch[], nowMs: number): void {
    if (batches.length === 0) return;
    const context = this.#port.nextContext();
    const text = contextText(context);
    for (const batch of batches) {
      batch.contexts.push(text);
      batch.retryAtMs = nowMs + READ_INDEX_RETRY_MS;
    }
    this.#port.readIndex(context);
  }

  #finish(batch: ReadBatch, error: EtcdError | undefined): void {
    if (error !== undefined) this.#port.onFailed();
    else if (batch.index < 0 || batch.index > this.#port.appliedIndex()) {
      broken(`read of index ${batch.index} served at ${this.#port.appliedIndex()}`);
    }
    const askedMs = batch.deadlineMs - this.#timeoutMs;
    for (const listener of batch.listeners) this.#end(listener, error, askedMs);
  }

  #end(listener: ReadListener, error: EtcdError | undefined, askedMs?: number): void {
    assert(this.#pendingCount > 0, 'a read is answered twice');
    this.#pendingCount--;
    listener.onReadable(error, askedMs);
  }
}

/** Contexts as map keys: eight bytes as text. */
function contextText(context: Uint8Array): string {
  return String.fromCharCode(...context);
}
