// Owns the calls of etcd's JSON API that the page makes: read, guarded write, revoke and watch.
import type { Binary, Interval } from '../server/console/api.ts';
import { END } from '../server/console/intervals.ts';
import { post, postJson } from './requests.ts';
import { t } from './texts/language.ts';

export interface KeyValue {
  readonly key: Binary;
  readonly value: Binary;
  readonly createRevision: number;
  readonly modRevision: number;
  /** 0 in the event of a deletion. */
  readonly version: number;
  readonly lease: string | undefined;
}

type WireKeyValue = Partial<
  Record<'key' | 'value' | 'create_revision' | 'mod_revision' | 'version' | 'lease', string>
>;

interface WatchLine {
  readonly error?: { message: string };
  readonly result?: { canceled?: true; cancel_reason?: string; events?: { kv: WireKeyValue }[] };
}

function keyValueOf(kv: WireKeyValue): KeyValue {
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

/** Rejects unless the key is still as it was seen; null: it did not exist. Keeps its lease. */
export function putKey(key: Binary, value: Binary, seen: KeyValue | null): Promise<void> {
  const put = { key: btoa(key), value: btoa(value), ignore_lease: seen !== null };
  return writeGuarded(key, seen?.modRevision ?? 0, { request_put: put });
}

export function deleteKey({ key, modRevision }: KeyValue): Promise<void> {
  return writeGuarded(key, modRevision, { request_delete_range: { key: btoa(key) } });
}

async function writeGuarded(key: Binary, modRevision: number, op: object): Promise<void> {
  const compare = { key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: modRevision };
  const txn = { compare: [compare], success: [op] };
  const { succeeded } = await postJson<{ succeeded?: true }>('v3/kv/txn', txn, { mode: 'write' });
  if (!succeeded) throw new Error(modRevision === 0 ? t.keyExists : t.conflict);
}

export async function revokeLease(id: string): Promise<void> {
  await postJson('v3/lease/revoke', { ID: id }, { mode: 'write' });
}

/** Yields the events of each response, none for the first, until it throws why it ended. */
export async function* watchKeys(
  intervals: readonly Interval[],
  signal: AbortSignal,
): AsyncGenerator<KeyValue[]> {
  const requests = intervals.map(({ begin, end }) => {
    const range = { key: btoa(begin || '\0'), range_end: btoa(end === END ? '\0' : end) };
    return JSON.stringify({ create_request: range });
  });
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
