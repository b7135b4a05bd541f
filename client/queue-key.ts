// The queue that locks and elections share. Each contender has a key under a prefix, named after
// its lease. The oldest key is at the front, and every other contender waits for the deletion of
// the key before its own. etcd: client/v3/concurrency/key.go, mutex.go.

import type { KeyValue } from '../lib/proto/gen/kv.ts';
import type {
  RangeResponse,
  RequestOp,
  ResponseHeader,
  TxnResponse,
} from '../lib/proto/gen/rpc.ts';
import { checkOptions } from './arguments.ts';
import { awaitChange } from './await-change.ts';
import type { EtcdClient } from './client.ts';
import { canceled, deadlineExceeded } from './client-error.ts';
import { TIMER_MS_MAX } from './limits.ts';
import type { CallOptions } from './method.ts';
import { compareCreate, deleteOp, getOp, putOp } from './op.ts';
import { WAIT_OPTIONS } from './option-shapes.ts';
import { despiteRateLimit, isRateRefusal, isRefusal } from './refusals.ts';
import type { Session } from './session.ts';

/** Ends a wait with ClientError (canceled). */
export interface WaitOptions {
  readonly signal?: AbortSignal;
}

/** The options of a wait for a lock, a leadership, a barrier, an item or a permit. */
export interface TimedWaitOptions extends WaitOptions {
  /** Ends the wait after this time, as `AbortSignal.timeout` would (default: never). */
  readonly timeoutMs?: number;
}

/** Validates the options of a wait, and folds the timeout into the signal. */
export function timedWait(options: TimedWaitOptions): WaitOptions {
  checkOptions(options, WAIT_OPTIONS);
  const { timeoutMs, ...rest } = options;
  if (typeof timeoutMs !== 'number' || timeoutMs > TIMER_MS_MAX) return options;
  // The timer keeps this signal alive; AbortSignal.any alone would let it be collected.
  const late = new AbortController();
  setTimeout(() => late.abort(deadlineExceeded()), timeoutMs).unref();
  return {
    ...rest,
    signal: rest.signal ? AbortSignal.any([rest.signal, late.signal]) : late.signal,
  };
}

/** A contender's place in the queue. */
export interface Place {
  readonly key: string;
  readonly createRevision: number;
  /** The front of the queue when the place was taken. */
  readonly front: KeyValue | undefined;
  /** The contender's key, if it already existed. */
  readonly existing: KeyValue | undefined;
  readonly header: ResponseHeader | undefined;
}

export function contenderKey(prefix: string, session: Session): string {
  // Signed, as in Go's client, so that one lease cannot have two keys in a queue.
  return `${prefix}${session.leaseId.toString(16)}`;
}

/** Reads the contender at the front. */
export function frontOp(prefix: string): RequestOp {
  return getOp(prefix, { prefix: true, sortTarget: 'create', sortOrder: 'ascend', limit: 1 });
}

/**
 * Creates the session's key under `prefix` unless it exists. A key that the client does not know
 * about would block the queue for the life of the session. So the write is never canceled, and the
 * session is orphaned if its outcome is unknown.
 */
export async function takePlace(
  session: Session,
  prefix: string,
  value: string,
  options: WaitOptions,
): Promise<Place> {
  const key = contenderKey(prefix, session);
  if (options.signal?.aborted === true) throw canceled(options.signal.reason);
  const txn = {
    compare: [compareCreate(key, '=', 0)],
    success: [putOp(key, value, { lease: session.leaseId }), frontOp(prefix)],
    failure: [getOp(key), frontOp(prefix)],
  };
  await session.released.forget(key);
  try {
    return placeOf(key, await session.client.kv.txn(txn, { idempotent: true }));
  } catch (error) {
    if (!isRefusal(error)) session.orphan();
    throw error;
  }
}

/**
 * Deletes the key only if its create revision matches, so that a delayed delete cannot remove the
 * session's next key. After a rate refusal the place is kept. Any other failure orphans the
 * session, so that the key expires.
 */
export async function leavePlace(
  session: Session,
  { key, createRevision }: Pick<Place, 'key' | 'createRevision'>,
  options: CallOptions = {},
): Promise<TxnResponse> {
  const txn = { compare: [compareCreate(key, '=', createRevision)], success: [deleteOp(key)] };
  try {
    const call = { ...options, idempotent: true };
    const response = await despiteRateLimit(call, () => session.client.kv.txn(txn, call));
    session.released.add(key, createRevision);
    return response;
  } catch (error) {
    if (!isRateRefusal(error)) session.orphan();
    throw error;
  }
}

/** As `leavePlace`, for a caller with an outcome of its own to report. Never throws. */
export async function abandonPlace(
  session: Session,
  place: Pick<Place, 'key' | 'createRevision'> | undefined,
): Promise<void> {
  if (place === undefined || session.lost.aborted) return;
  await leavePlace(session, place).catch(() => undefined);
}

function placeOf(key: string, response: TxnResponse): Place {
  const front = response.responses[1]?.responseRange?.kvs[0];
  const existing = response.responses[0]?.responseRange?.kvs[0];
  const createRevision = response.succeeded
    ? (response.header?.revision ?? 0)
    : (existing?.createRevision ?? 0);
  return { key, createRevision, front, existing, header: response.header };
}

/** True when no contender is before this one. */
export function isInFront(place: Place): boolean {
  return place.front === undefined || place.front.createRevision === place.createRevision;
}

/**
 * Waits until every key under `prefix` created up to `createRevision` is deleted. It watches only
 * the newest of them, so each deletion wakes one contender.
 */
export async function waitForFront(
  client: EtcdClient,
  prefix: string,
  createRevision: number,
  options: WaitOptions,
): Promise<void> {
  for (;;) {
    const before: RangeResponse = await client.kv.get(prefix, {
      ...options,
      prefix: true,
      sortTarget: 'create',
      sortOrder: 'descend',
      limit: 1,
      maxCreateRevision: createRevision,
    });
    const last = before.kvs[0];
    if (last === undefined) return;
    const startRevision = before.header?.revision ?? 0;
    await awaitChange(client, last.key, { ...options, startRevision, noPut: true });
  }
}
