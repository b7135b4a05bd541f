// Estimates which prefixes fill a database, with a few requests to etcd's own API. It finds each
// prefix by skipping the previous one, has the server count its keys, and extrapolates from a
// sample of values.
import type { EtcdClient } from '../../client/client.ts';
import { keyRange, toBytes } from '../../client/key-range.ts';
import { formatBytes } from '../api/quantity.ts';

/** Kubernetes has about eighty kinds of objects; each prefix costs two short requests. */
const PREFIXES_LOOKED_AT = 200;
/** The number of prefixes that fit in an event. */
const PREFIXES_TOLD = 5;
/** Values sampled per prefix. Each may be up to 1.5 MiB. */
const PREFIX_SAMPLE = 8;
/** The prefix length for keys without separators. */
const PREFIX_LENGTH_BARE = 3;
/** Separators within keys, as in Kubernetes' /registry/KIND/... */
const SEPARATORS: ReadonlySet<number> = new Set(toBytes('/:.'));
/** "/registry/pods/" has this many separators. */
const PARTS = 3;

interface Prefix {
  readonly text: string;
  readonly bytes: number;
}

/** "/registry/events/ 1.2Gi, /registry/pods/ 80Mi", the largest first. */
export async function largestPrefixes(client: EtcdClient, signal: AbortSignal): Promise<string> {
  const found: Prefix[] = [];
  let from: Uint8Array = new Uint8Array(1);
  while (found.length < PREFIXES_LOOKED_AT && from.length > 0) {
    const options = { serializable: true, signal } as const;
    const { kvs } = await client.kv.get(from, { ...options, fromKey: true, limit: PREFIX_SAMPLE });
    const [first] = kvs;
    if (first === undefined) break;
    const prefix = prefixOf(first.key);
    const sample = kvs.filter(({ key }) => startsWith(key, prefix));
    const bytes = sample.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    const { count } = await client.kv.get(prefix, { ...options, prefix: true, countOnly: true });
    found.push({ text: new TextDecoder().decode(prefix), bytes: (bytes / sample.length) * count });
    const next = keyRange(prefix, { prefix: true }).rangeEnd;
    // A single zero byte means the end of the key space.
    from = next.length === 1 && next[0] === 0 ? new Uint8Array(0) : next;
  }
  const largest = found.sort((a, b) => b.bytes - a.bytes).slice(0, PREFIXES_TOLD);
  if (largest.length === 0) return 'no keys';
  return `about ${largest.map(({ text, bytes }) => `${text} ${formatBytes(bytes)}`).join(', ')}`;
}

/** Up to the third separator, or as many as there are; the first bytes of a key without any. */
function prefixOf(key: Uint8Array): Uint8Array {
  let end = 0;
  for (let at = 0, count = 0; at < key.length && count < PARTS; at++) {
    if (!SEPARATORS.has(key[at] ?? 0)) continue;
    count += 1;
    end = at + 1;
  }
  // A leading separator alone would match all keys.
  return key.slice(0, end > 1 ? end : PREFIX_LENGTH_BARE);
}

function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, index) => key[index] === byte);
}
