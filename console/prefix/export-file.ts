// The file of an export: JSON that people can read and edit. The output of `etcdctl get -w json`
// can be imported too.
import { messageOf } from '../../lib/base/message-of.ts';
import type { Binary } from '../../server/console/api.ts';
import { encodeText, maybeText, parseKey, showKey } from '../binary.ts';
import { showNumber, showSize } from '../format.ts';
import { TRANSFER_BYTES_MAX, TRANSFER_KEYS_MAX } from '../limits.ts';
import { t } from '../texts/language.ts';

export interface Pair {
  readonly key: Binary;
  readonly value: Binary;
}

export interface ExportFile {
  readonly prefix: Binary;
  readonly pairs: readonly Pair[];
}

export function checkTransferSize(keyCount: number, bytes: number): void {
  if (keyCount <= TRANSFER_KEYS_MAX && bytes <= TRANSFER_BYTES_MAX) return;
  throw new Error(t.tooMuch(showNumber(TRANSFER_KEYS_MAX), showSize(TRANSFER_BYTES_MAX)));
}

/** Throws if the file would be too large to import. */
export function writeExport({ prefix, pairs }: ExportFile): Blob {
  const keys = pairs.map(({ key, value }) => {
    const text = maybeText(value);
    return {
      key: showKey(key),
      ...(text === undefined ? { base64: btoa(value) } : { value: text }),
    };
  });
  const file = new Blob([JSON.stringify({ prefix: showKey(prefix), keys }, null, 2), '\n']);
  checkTransferSize(keys.length, file.size);
  return file;
}

export async function readExport(file: Blob): Promise<ExportFile> {
  checkTransferSize(0, file.size);
  const { prefix = '', keys, kvs } = parse(new Uint8Array(await file.arrayBuffer()));
  const entries = keys ?? kvs;
  if (!Array.isArray(entries) || typeof prefix !== 'string') throw new Error(t.notAnExport);
  checkTransferSize(entries.length, 0);
  const start = parseKey(prefix);
  const seen = new Set<Binary>();
  const pairs = entries.map((entry: unknown, i) => {
    const pair = maybePair(Object(entry), entries === kvs);
    if (!pair?.key.startsWith(start) || pair.key === '') throw new Error(t.badEntry(i + 1));
    if (seen.has(pair.key)) throw new Error(t.repeatedKey(showKey(pair.key)));
    seen.add(pair.key);
    return pair;
  });
  // The output of --keys-only cannot be told from that of keys whose values are all empty.
  const hasValue = entries.some((entry) => typeof entry.value === 'string');
  if (entries === kvs && pairs.length > 0 && !hasValue) throw new Error(t.noValues);
  return { prefix: start, pairs };
}

/** Windows PowerShell saves redirected output as UTF-16. */
function parse(bytes: Uint8Array): Readonly<Record<string, unknown>> {
  const encoding = { 255: 'utf-16le', 254: 'utf-16be' }[bytes[0] ?? 0] ?? 'utf-8';
  try {
    return Object(JSON.parse(new TextDecoder(encoding, { fatal: true }).decode(bytes)));
  } catch (cause) {
    throw new Error(t.notValid(`JSON (${encoding.toUpperCase()})`, messageOf(cause)), { cause });
  }
}

function maybePair(
  { key, value, base64 }: Readonly<Record<string, unknown>>,
  isEtcdctl: boolean,
): Pair | undefined {
  // etcdctl leaves out an empty value.
  const text = isEtcdctl ? (value ?? '') : (value ?? base64);
  if (typeof key !== 'string' || typeof text !== 'string') return undefined;
  try {
    if (isEtcdctl) return { key: atob(key), value: atob(text) };
    return { key: parseKey(key), value: text === value ? encodeText(text) : atob(text) };
  } catch {
    return undefined;
  }
}
