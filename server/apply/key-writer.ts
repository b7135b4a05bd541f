// Performs puts and deletions within a write transaction, and updates the keys' leases. etcd:
// server/etcdserver/txn/put.go, delete.go, and the lease part of
// server/storage/mvcc/kvstore_txn.go.

import { EtcdError } from '../../lib/base/errors.ts';
import { decodeKeyValue } from '../../lib/proto/gen/kv.ts';
import type { DeleteRangeRequest, PutRequest } from '../../lib/proto/gen/rpc.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { WriteTxn } from '../mvcc/write-txn.ts';
import { PrefixQuotas } from './prefix-quotas.ts';
import { QuotaCheck } from './quota-check.ts';
import type { DeleteRangeResult, PutResult } from './result.ts';

export class KeyWriter {
  readonly quotaCheck: QuotaCheck;
  readonly #quotas: PrefixQuotas;
  readonly #store: MvccStore;
  readonly #lessor: Lessor;

  constructor(store: MvccStore, lessor: Lessor, quotas: PrefixQuotas = new PrefixQuotas(store)) {
    this.quotaCheck = new QuotaCheck(store, quotas);
    this.#quotas = quotas;
    this.#store = store;
    this.#lessor = lessor;
  }

  /** Throws leaseNotFound or keyNotFound for a put that cannot be done. */
  checkPut(request: PutRequest): void {
    if (request.lease !== 0n && !this.#lessor.has(request.lease)) {
      throw new EtcdError('leaseNotFound');
    }
    if (request.ignoreValue || request.ignoreLease) {
      if (this.#store.current(request.key) === undefined) throw new EtcdError('keyNotFound');
    }
  }

  /** A put that passed checkPut. */
  put(txn: WriteTxn, request: PutRequest): PutResult {
    const { key, ignoreValue, ignoreLease } = request;
    let { value, lease } = request;
    let prevKv: Uint8Array | undefined;
    if (ignoreValue || ignoreLease || request.prevKv) {
      prevKv = this.#store.current(key);
      if (prevKv !== undefined && (ignoreValue || ignoreLease)) {
        const previous = decodeKeyValue(prevKv);
        if (ignoreValue) value = previous.value;
        if (ignoreLease) lease = previous.lease;
      }
    }
    txn.put(key, value, lease);
    this.#quotas.countPut(txn, key, value.length);
    this.#moveLease(key, lease);
    return {
      kind: 'put',
      revision: txn.main,
      prevKv: request.prevKv ? prevKv : undefined,
    };
  }

  deleteRange(txn: WriteTxn, request: DeleteRangeRequest): DeleteRangeResult {
    const prevKvs: Uint8Array[] = [];
    const first = txn.count;
    const deleted = txn.deleteRange(
      request.key,
      request.rangeEnd,
      request.prevKv ? prevKvs : undefined,
    );
    this.#detachDeleted(txn, first);
    // etcd: the revision advances with the transaction's first change, by any operation.
    const revision = txn.count > 0 ? txn.main : txn.main - 1;
    return { kind: 'deleteRange', revision, deleted, prevKvs };
  }

  /** Deletes the first `max` keys of a range; see WriteTxn. */
  deleteSome(
    txn: WriteTxn,
    key: Uint8Array,
    rangeEnd: Uint8Array,
    max: number,
  ): Uint8Array | undefined {
    const first = txn.count;
    const rest = txn.deleteSome(key, rangeEnd, max);
    this.#detachDeleted(txn, first);
    return rest;
  }

  /** Deletes one key, if it exists. */
  deleteKey(txn: WriteTxn, key: Uint8Array): void {
    const first = txn.count;
    txn.deleteRange(key, NO_END);
    this.#detachDeleted(txn, first);
  }

  /** Deletes the keys of a revoked lease, in order, in one revision. */
  deleteKeys(keys: readonly Uint8Array[]): number {
    const txn = this.#store.beginWrite();
    for (const key of keys) txn.deleteRange(key, NO_END);
    this.#quotas.countDeletions(txn, 0);
    return txn.end();
  }

  #moveLease(key: Uint8Array, lease: bigint): void {
    // Most clusters have few keys with leases: without any there is nothing to look up.
    if (lease === 0n && this.#lessor.attachedCount === 0) return;
    const previous = this.#lessor.leaseOf(key);
    if (previous === lease) return;
    if (previous !== 0n) this.#lessor.detach(key, previous);
    if (lease !== 0n) this.#lessor.attach(key, lease);
  }

  #detachDeleted(txn: WriteTxn, first: number): void {
    this.#quotas.countDeletions(txn, first);
    if (this.#lessor.attachedCount === 0) return;
    for (let i = first; i < txn.count; i++) {
      const key = txn.keyOf(i);
      const lease = this.#lessor.leaseOf(key);
      if (lease !== 0n) this.#lessor.detach(key, lease);
    }
  }
}

const NO_END: Uint8Array = new Uint8Array(0);
