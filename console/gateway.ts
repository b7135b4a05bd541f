// The page's calls to etcd's JSON API: read, guarded write, revoke and watch.
import type { Binary, Interval } from '../server/console/api.ts';
import { END } from '../server/console/intervals.ts';
import { OutcomeUnknown, post, postJson } from './requests.ts';
import { t } from './texts/language.ts';

export interface KeyValue {
  readonly key: Binary;
  readonly value: Binary;
  readonly createRevision: number;
  readonly modRevision: number;
  /** 0 in a delete event. */
  readonly version: number;
  readonly lease: string | undefined;
}

type WireKeyValue = Partial<
  Record<'key' | 'value' | 'create_revision' | 'mod_revision' | 'version' | 'lease', string>
>;

export interface WireRange {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly WireKeyValue[];
  readonly count?: string;
  readonly more?: boolean;
}

interface Txn {
  readonly compare: readonly object[];
  readonly success: readonly object[];
  readonly failure?: readonly object[];
}

interface WireTxn {
  readonly succeeded?: true;
  readonly responses?: readonly {
    readonly response_range?: WireRange;
    readonly response_delete_range?: { readonly deleted?: string };
  }[];
}

interface WatchLine {
  readonly error?: { message: string };
  readonly result?: { canceled?: true; cancel_reason?: string; events?: { kv: WireKeyValue }[] };
}

export function rangeOf({ begin, end }: Interval): { key: string; range_end: string } {
  return { key: btoa(begin || '\0'), range_end: btoa(end === END ? '\0' : end) };
}

export function keyValueOf(kv: WireKeyValue): KeyValue {
  return {
    key: atob(kv.key ?? ''),
    value: atob(kv.value ?? ''),
    createRevision: Number(kv.create_revision ?? 0),
    modRevision: Number(kv.mod_revision),
    version: Number(kv.version ?? 0),
    lease: kv.lease,
  };
}

/** Null when the key does not exist. Serializable, so that it works without a quorum. */
export async function readKey(
  key: Binary,
  revision: number,
  signal: AbortSignal,
): Promise<KeyValue | null> {
  const request = { key: btoa(key), revision, serializable: true };
  const { kvs } = await postJson<{ kvs?: [WireKeyValue] }>('v3/kv/range', request, { signal });
  return kvs === undefined ? null : keyValueOf(kvs[0]);
}

/** Rejects if the key has changed since `seen`, which is null for a new key. Keeps its lease. */
export function putKey(
  key: Binary,
  value: Binary,
  seen: KeyValue | null,
  signal: AbortSignal,
): Promise<void> {
  return writeGuarded(guardedPut(key, value, seen), { key, value, seen }, signal);
}

/** Creates a key with a lease of its own. After any failure, the lease is revoked. */
export async function putExpiringKey(
  key: Binary,
  value: Binary,
  ttlSeconds: number,
  signal: AbortSignal,
): Promise<void> {
  // Without the signal, since only the answer names the lease to revoke.
  const { ID } = await postJson<{ ID: string }>(
    'v3/lease/grant',
    { TTL: ttlSeconds },
    { mode: 'write' },
  );
  try {
    await writeGuarded(guardedPut(key, value, null, ID), { key, value, seen: null }, signal);
  } catch (error) {
    // If this fails too, the lease expires by itself, and the first error says more.
    await revokeLease(ID).catch(() => undefined);
    throw error;
  }
}

export function deleteKey(seen: KeyValue, signal: AbortSignal): Promise<void> {
  const { key, modRevision } = seen;
  const txn = guarded(key, modRevision, { request_delete_range: { key: btoa(key) } });
  return writeGuarded(txn, { key, value: undefined, seen }, signal);
}

export function guardedPut(key: Binary, value: Binary, seen: KeyValue | null, lease?: string): Txn {
  const put = { key: btoa(key), value: btoa(value), lease, ignore_lease: seen !== null };
  return guarded(key, seen?.modRevision ?? 0, { request_put: put });
}

function guarded(key: Binary, modRevision: number, op: object): Txn {
  const compare = { key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: modRevision };
  return { compare: [compare], success: [op] };
}

export function transact(txn: Partial<Txn>, signal: AbortSignal): Promise<WireTxn> {
  return postJson('v3/kv/txn', txn, { mode: 'write', signal });
}

interface Change {
  readonly key: Binary;
  /** Undefined for a deletion. */
  readonly value: Binary | undefined;
  readonly seen: KeyValue | null;
}

/** The guards of writes that got no answer. Such a write may be what a later one conflicts with. */
const unansweredGuards = new Set<string>();

async function writeGuarded(
  txn: Txn,
  { key, value, seen }: Change,
  signal: AbortSignal,
): Promise<void> {
  const guard = JSON.stringify(txn.compare);
  const failure = [{ request_range: { key: btoa(key) } }];
  const { succeeded, responses } = await transact({ ...txn, failure }, signal).catch((error) => {
    if (error instanceof OutcomeUnknown) unansweredGuards.add(guard);
    throw error;
  });
  if (succeeded) {
    unansweredGuards.delete(guard);
    return;
  }
  // A browser also repeats a request by itself, if a connection that it has reused is cut.
  const [current] = (responses?.[0]?.response_range?.kvs ?? []).map(keyValueOf);
  if (unansweredGuards.has(guard) || current?.value === value) throw new Error(t.mayBeSaved);
  throw new Error(seen === null ? t.keyExists : t.conflict);
}

export async function revokeLease(id: string): Promise<void> {
  await postJson('v3/lease/revoke', { ID: id }, { mode: 'write' });
}

/**
 * Yields the events of each response; the first has none. Throws the reason when the watch ends.
 */
export async function* watchKeys(
  intervals: readonly Interval[],
  signal: AbortSignal,
): AsyncGenerator<KeyValue[]> {
  const requests = intervals.map((one) => JSON.stringify({ create_request: rangeOf(one) }));
  for await (const line of linesOf(await post('v3/watch', requests.join('\n'), { signal }))) {
    const { error, result }: WatchLine = JSON.parse(line);
    if (result === undefined || result.canceled) {
      throw new Error(error?.message ?? result?.cancel_reason ?? t.watchEnded);
    }
    yield (result.events ?? []).map(({ kv }) => keyValueOf(kv));
  }
  throw new Error(t.watchEnded);
}

/** Ends with the connection, however that ends. */
async function* linesOf({ body }: Response): AsyncGenerator<string> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const part = await reader?.read().catch(() => undefined);
    if (part?.value === undefined) return;
    const lines = (rest + part.value).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}
