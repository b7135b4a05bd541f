// Counts requests, bytes or time by key. The handlers of the KV service are wrapped during a count
// and restored afterwards, so requests pay nothing at other times.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { KeyBytes, KeyBytesResponse } from '../../lib/proto/gen/top.ts';
import type { AuditRange, AuditSubject } from '../rpc/audit/audit-event.ts';
import { ANY_KEY } from '../rpc/audit/operations.ts';
import { subjectOf } from '../rpc/audit/request-subjects.ts';
import type { GrpcServer } from '../rpc/grpc/grpc-server.ts';
import type { GrpcCall, RequestCall, ServiceTable } from '../rpc/grpc/types.ts';
import { type MethodTraits, traitsOf } from '../rpc/methods.ts';
import type { Binary, HotKeys, HotQuery, Traffic } from './api.ts';
import { BusyPrefixes } from './busy-prefixes.ts';
import type { Counts } from './counts.ts';
import { FrequentKeys } from './frequent-keys.ts';
import { HeavyRows, type Row } from './heavy-rows.ts';
import { binaryOf, bytesOf, contains, covers, listed, withPrefix } from './intervals.ts';
import { HOT_TXN_OPS_MAX } from './limits.ts';
import { type Load, NO_LOAD, rounded, timeTap } from './time-tap.ts';
import type { Viewer } from './viewer.ts';

type Uses = ReadonlyMap<Binary, keyof Traffic>;
type Observer = (uses: Uses, call: RequestCall, subject: AuditSubject) => void;

/**
 * A range counts for its first key. A transaction counts each key once, as a write if either branch
 * writes it: the outcome is not known yet.
 */
function usesOf(subject: AuditSubject): Uses {
  const uses = new Map<Binary, keyof Traffic>();
  for (const { key, kind = subject.kind } of subject.ranges) {
    if (key === ANY_KEY.key || uses.has(binaryOf(key))) continue;
    uses.set(binaryOf(key), kind === 'write' ? 'writes' : 'reads');
  }
  return uses;
}

/** Each count covers only its viewer's keys, so that other keys cannot affect its figures. */
export class KeyTraffic {
  readonly #kv: ServiceTable;
  readonly #grpc: Pick<GrpcServer, 'addTap'>;
  readonly #counts: Counts;
  readonly #observers: Set<Observer> = new Set();
  readonly #restores: (() => void)[] = [];

  /** `kv`: the table that the gRPC server calls. */
  constructor(kv: ServiceTable, grpc: Pick<GrpcServer, 'addTap'>, counts: Counts) {
    this.#kv = kv;
    this.#grpc = grpc;
    this.#counts = counts;
  }

  /** Counts for the duration, or until the viewer is gone. Rejects with tooManyRequests. */
  async count(viewer: Viewer, { prefix, durationMs, limit }: HotQuery): Promise<HotKeys> {
    const keys = new FrequentKeys();
    const intervals = withPrefix(viewer.read, prefix);
    const observer: Observer = (uses) => {
      for (const [key, kind] of uses) if (contains(intervals, key)) keys.add(listed(key), kind);
    };
    await this.#counts.run(viewer, durationMs, () => this.#observe(observer));
    return keys.top(limit);
  }

  /** Like `count`, by bytes or time. Those of a transaction are divided evenly among its keys. */
  async weigh(
    viewer: Viewer,
    { prefix, durationMs, limit }: HotQuery,
    byTime: boolean,
  ): Promise<KeyBytesResponse> {
    const rows = new HeavyRows<keyof Load>(
      NO_LOAD,
      byTime ? ['timeUs'] : ['receivedBytes', 'sentBytes'],
    );
    const busy = new BusyPrefixes<keyof Load>(NO_LOAD, 'timeUs');
    if (byTime) rows.onEvicted = (key, sums) => busy.add(key, sums);
    const calls = new WeakMap<GrpcCall, { keys: readonly Binary[]; parts: number }>();
    const { onReceived, ...tap } = timeTap((call, field, amount) => {
      const { keys = [], parts = 1 } = calls.get(call) ?? {};
      const part = field === 'timeUs' ? amount / parts : Math.ceil(amount / parts);
      for (const key of keys) rows.add(key, field, part);
    });
    const isReadable = ({ key, rangeEnd = EMPTY_BYTES }: AuditRange): boolean =>
      covers(viewer.read, binaryOf(key), binaryOf(rangeEnd));
    const observer: Observer = (uses, call, { ranges }) => {
      // The size of any other request would tell about keys that the viewer may not read.
      if (!ranges.every(isReadable)) return;
      const keys = [...uses.keys()].filter((key) => key.startsWith(prefix)).map(listed);
      calls.set(call, { keys, parts: uses.size });
      onReceived(call, call.message.length, call.message);
    };
    await this.#counts.run(viewer, durationMs, () => {
      const stop = this.#observe(observer);
      const removeTap = this.#grpc.addTap(tap);
      return () => {
        stop();
        removeTap();
      };
    });
    const sent = ({ name, sums }: Row<keyof Load>): KeyBytes => ({
      key: bytesOf(name),
      ...rounded(sums),
    });
    const prefixes = byTime ? busy.finish(rows).slice(0, limit).map(sent) : [];
    return { keys: rows.top(limit).map(sent), ...rounded(rows.total), prefixes };
  }

  /** Returns the function that removes the observer. */
  #observe(observer: Observer): () => void {
    if (this.#observers.size === 0) this.#wrapAll();
    this.#observers.add(observer);
    return () => {
      this.#observers.delete(observer);
      if (this.#observers.size === 0) for (const restore of this.#restores.splice(0)) restore();
    };
  }

  #wrapAll(): void {
    for (const [path, method] of Object.entries(this.#kv)) {
      const traits = traitsOf(path);
      if (traits.isKeyTraffic === true && method.kind !== 'bidi') this.#wrap(method, traits);
    }
  }

  #wrap(method: { handle(call: RequestCall): void }, { audit, describe }: MethodTraits): void {
    const { handle } = method;
    method.handle = (call) => {
      const subject = subjectOf(audit, describe, call.message, HOT_TXN_OPS_MAX);
      const uses = usesOf(subject);
      for (const observer of this.#observers) observer(uses, call, subject);
      handle(call);
    };
    this.#restores.push(() => {
      method.handle = handle;
    });
  }
}
