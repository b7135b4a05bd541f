// Counts requests by key. The handlers of the KV service are wrapped during a count and restored
// afterwards, so requests pay nothing at other times.

import { EtcdError } from '../../lib/base/errors.ts';
import { FairShare } from '../../lib/base/fair-share.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import { ANY_KEY } from '../rpc/audit/operations.ts';
import { subjectOf } from '../rpc/audit/request-subjects.ts';
import type { ServiceTable } from '../rpc/grpc/types.ts';
import { type MethodTraits, traitsOf } from '../rpc/methods.ts';
import type { Binary, HotKeys, HotQuery, Interval, Traffic } from './api.ts';
import { FrequentKeys } from './frequent-keys.ts';
import { binaryOf, contains, listed, withPrefix } from './intervals.ts';
import { HOT_COUNTS_MAX, HOT_TXN_OPS_MAX } from './limits.ts';
import type { Viewer } from './viewer.ts';
import { ownerOfViewer } from './viewer.ts';

type Use = readonly [key: Binary, kind: keyof Traffic];

/**
 * A range counts for its first key. A transaction counts each key once, as a write if either branch
 * writes it: the outcome is not known yet.
 */
function usesOf({ audit, describe }: MethodTraits, message: Uint8Array): Iterable<Use> {
  const uses = new Map<Binary, keyof Traffic>();
  const subject = subjectOf(audit, describe, message, HOT_TXN_OPS_MAX);
  for (const { key, kind = subject.kind } of subject.ranges) {
    if (key === ANY_KEY.key || uses.has(binaryOf(key))) continue;
    uses.set(binaryOf(key), kind === 'write' ? 'writes' : 'reads');
  }
  return uses;
}

export class KeyTraffic {
  readonly #kv: ServiceTable;
  readonly #scheduler: Scheduler;
  /** Each count covers only its viewer's keys, so that other keys cannot affect its figures. */
  readonly #counts: Map<FrequentKeys, readonly Interval[]> = new Map();
  readonly #share: FairShare = new FairShare(HOT_COUNTS_MAX);
  readonly #restores: (() => void)[] = [];

  /** `kv`: the table that the gRPC server calls. */
  constructor(kv: ServiceTable, scheduler: Scheduler) {
    this.#kv = kv;
    this.#scheduler = scheduler;
  }

  /** Counts for the duration, or until the viewer is gone. Rejects with tooManyRequests. */
  async count(viewer: Viewer, { prefix, durationMs, limit }: HotQuery): Promise<HotKeys> {
    const { read, signal } = viewer;
    signal.throwIfAborted();
    if (!this.#share.take(ownerOfViewer(viewer))) throw new EtcdError('tooManyRequests');
    if (this.#counts.size === 0) this.#wrapAll();
    const keys = new FrequentKeys();
    this.#counts.set(keys, withPrefix(read, prefix));
    await new Promise<void>((done) => {
      const cancel = this.#scheduler.after(durationMs, done);
      signal.addEventListener('abort', () => {
        cancel();
        done();
      });
    });
    this.#counts.delete(keys);
    this.#share.release(ownerOfViewer(viewer));
    if (this.#counts.size === 0) for (const restore of this.#restores.splice(0)) restore();
    return keys.top(limit);
  }

  #wrapAll(): void {
    for (const [path, method] of Object.entries(this.#kv)) {
      const traits = traitsOf(path);
      if (traits.isKeyTraffic === true && method.kind !== 'bidi') this.#wrap(method, traits);
    }
  }

  #wrap(method: { handle(call: { message: Uint8Array }): void }, traits: MethodTraits): void {
    const { handle } = method;
    method.handle = (call) => {
      for (const use of usesOf(traits, call.message)) this.#add(use);
      handle(call);
    };
    this.#restores.push(() => {
      method.handle = handle;
    });
  }

  #add([key, kind]: Use): void {
    for (const [keys, intervals] of this.#counts) {
      if (contains(intervals, key)) keys.add(listed(key), kind);
    }
  }
}
