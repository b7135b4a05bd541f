// Decides whether a write fits the quotas of its prefixes. Only growth is refused, so a tenant that
// is over its quota can still shrink. The result depends on the keys alone.

import { compareBytes, concatBytes, utf8Text } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type { DeleteRangeRequest, PutRequest, RequestOp } from '../../lib/proto/gen/rpc.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { Command } from './command.ts';
import { type PrefixQuotas, type Quota, upperBound } from './prefix-quotas.ts';
import type { Choice } from './txn.ts';

/**
 * Deleted keys that count in favour of a transaction at its quota: 1 ms to visit. All members must
 * use the same number.
 */
const CREDITED_KEYS_MAX = 10_000;

interface Growth {
  sizeBytes: number;
  keyCount: number;
}

export class QuotaCheck {
  readonly #store: MvccStore;
  readonly #quotas: PrefixQuotas;

  constructor(store: MvccStore, quotas: PrefixQuotas) {
    this.#store = store;
    this.#quotas = quotas;
  }

  /** A quota that has to be measured before the command can be checked. */
  unmeasured(command: Command): Quota | undefined {
    if (this.#quotas.isMeasured) return undefined;
    if (command.kind === 'put') {
      let quota = this.#quotas.covering(command.request.key);
      while (quota !== undefined && quota.cursor === undefined) quota = quota.parent;
      return quota;
    }
    if (command.kind !== 'txn') return undefined;
    for (const { requestPut, requestTxn } of [
      ...command.request.success,
      ...command.request.failure,
    ]) {
      const quota =
        requestPut !== undefined
          ? this.unmeasured({ kind: 'put', request: requestPut })
          : requestTxn && this.unmeasured({ kind: 'txn', request: requestTxn });
      if (quota !== undefined) return quota;
    }
    return undefined;
  }

  /** Throws quotaExceeded. */
  put({ key, value, ignoreValue }: PutRequest): void {
    if (ignoreValue) return;
    const sizeBytes = key.length + value.length;
    for (let quota = this.#quotas.covering(key); quota !== undefined; quota = quota.parent) {
      this.#measure(quota);
      // Most puts would fit as a new key, and need no lookup.
      if (fits(quota, sizeBytes, 1)) continue;
      const row = this.#liveRow(key);
      check(quota, {
        sizeBytes: sizeBytes - this.#quotas.sizeOf(row),
        keyCount: row === 0 ? 1 : 0,
      });
    }
  }

  /** Checks the net effect of the branches that were chosen. Throws quotaExceeded. */
  txn(choice: Choice): void {
    if (this.#quotas.isEmpty) return;
    const ops = chosenOps(choice);
    const growths = new Map<Quota, Growth>();
    const replaced = new Set<number>();
    for (const { requestPut } of ops) {
      if (requestPut !== undefined) this.#addPut(requestPut, growths, replaced);
    }
    const budget = { rows: CREDITED_KEYS_MAX };
    for (const [quota, growth] of growths) {
      if (fits(quota, growth.sizeBytes, growth.keyCount)) continue;
      const deleted = ops.flatMap(({ requestDeleteRange: range }) =>
        range === undefined ? [] : this.#deletedRows(range, quota, budget),
      );
      for (const row of new Set(deleted)) {
        if (replaced.has(row)) continue;
        growth.sizeBytes -= this.#quotas.sizeOf(row);
        growth.keyCount--;
      }
      check(quota, growth);
    }
  }

  #addPut(
    { key, value, ignoreValue }: PutRequest,
    growths: Map<Quota, Growth>,
    replaced: Set<number>,
  ): void {
    const live = this.#liveRow(key);
    // The old value is credited once, however often the key is written.
    const row = replaced.has(live) ? 0 : live;
    replaced.add(live);
    if (ignoreValue) return;
    for (let quota = this.#quotas.covering(key); quota !== undefined; quota = quota.parent) {
      this.#measure(quota);
      const growth = growths.getOrInsert(quota, { sizeBytes: 0, keyCount: 0 });
      growth.sizeBytes += key.length + value.length - this.#quotas.sizeOf(row);
      if (live === 0) growth.keyCount++;
    }
  }

  #deletedRows(
    { key, rangeEnd }: DeleteRangeRequest,
    quota: Quota,
    budget: { rows: number },
  ): number[] {
    const { index } = this.#store;
    const from = compareBytes(key, quota.prefix) > 0 ? key : quota.prefix;
    const end = rangeEnd.length === 0 ? concatBytes([key, Uint8Array.of(0)]) : upperBound(rangeEnd);
    const count = Math.min(
      index.countLive(from, end),
      index.countLive(from, quota.end),
      budget.rows,
    );
    budget.rows -= count;
    return Array.from({ length: count }, (_, i) => {
      if (i === 0) index.walkLive(from);
      else index.walkNextLive();
      return index.walkId();
    });
  }

  /** Returns row 0, whose size is 0, for a missing key. */
  #liveRow(key: Uint8Array): number {
    const { index } = this.#store;
    const row = index.find(key);
    return row !== 0 && index.isLive(row) ? row : 0;
  }

  /** A member has done this in steps before it gets here. */
  #measure(quota: Quota): void {
    while (quota.cursor !== undefined) this.#quotas.measure(quota);
  }
}

function chosenOps({ ops, nested }: Choice): readonly RequestOp[] {
  return nested.length === 0 ? ops : [...ops, ...nested.flatMap(chosenOps)];
}

function fits(
  { maxBytes, maxKeys, usedBytes, usedKeys }: Quota,
  sizeBytes: number,
  keyCount: number,
): boolean {
  if (maxBytes > 0 && sizeBytes > 0 && usedBytes + sizeBytes > maxBytes) return false;
  return maxKeys === 0 || keyCount <= 0 || usedKeys + keyCount <= maxKeys;
}

/** The error does not give the usage: a shorter prefix may hold the keys of other tenants. */
function check(quota: Quota, { sizeBytes, keyCount }: Growth): void {
  if (fits(quota, sizeBytes, keyCount)) return;
  const limit = fits(quota, sizeBytes, 0) ? `${quota.maxKeys} keys` : `${quota.maxBytes} bytes`;
  const detail = `prefix ${JSON.stringify(utf8Text(quota.prefix))} is limited to ${limit}`;
  throw new EtcdError('quotaExceeded', { detail });
}
