// Replaces the values in a response by references to their records. The response to a write cannot
// wait for memory before it is built, so it gives up its values and reads them again when it is
// sent.

import { sizeRows } from '../../lib/proto/row-bytes.ts';
import { KeyValueReader } from '../mvcc/key-value.ts';
import { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { OpResult, Rows } from './result.ts';
import { type RowBatches, StreamedRows } from './streamed-rows.ts';

/** A reference to a smaller value would save less memory than reading it again costs. */
const UNLOADED_VALUE_BYTES_MIN = 1024;

interface RecordPlace {
  readonly main: number;
  readonly sub: number;
  /** A revision at which the record is the newest of its key. */
  readonly revision: number;
}

const reader = new KeyValueReader();
const columns = new RevisionColumns();

/** To be called while the store still has the rows of `result`. The response stays the same. */
export function unload<R extends OpResult>(store: MvccStore, result: R): R {
  switch (result.kind) {
    case 'range':
      return { ...result, kvs: unloadRows(store, result.kvs) };
    case 'deleteRange':
      return { ...result, prevKvs: unloadRows(store, result.prevKvs) };
    case 'put': {
      if (!(result.prevKv instanceof Uint8Array)) return result;
      const rows = unloadRows(store, [result.prevKv]);
      return rows instanceof StreamedRows ? { ...result, prevKv: rows } : result;
    }
    case 'txn':
      return { ...result, responses: result.responses.map((one) => unload(store, one)) };
    default:
      return result;
  }
}

function unloadRows(store: MvccStore, rows: Rows): Rows {
  if (rows instanceof StreamedRows) return rows;
  let revision = Number.POSITIVE_INFINITY;
  const places = rows.map((row) => {
    const place = placeOf(store, row);
    revision = Math.min(revision, place?.revision ?? revision);
    return place;
  });
  if (revision === Number.POSITIVE_INFINITY) return rows;
  // A small row may be a view of a large buffer.
  const parts = rows.map((row, i) => places[i] ?? new Uint8Array(row));
  const heldBytes = sizeRows(rows.filter((_, i) => places[i] === undefined));
  const facts = { length: rows.length, sizeBytes: sizeRows(rows), revision, heldBytes };
  return new StreamedRows(store, facts, reloader(store, parts));
}

/** Undefined for a row that is better kept, such as one without its value. */
function placeOf(store: MvccStore, kv: Uint8Array): RecordPlace | undefined {
  const { index, revision, compactRevision } = store;
  reader.read(kv);
  if (reader.valueEnd - reader.valueStart < UNLOADED_VALUE_BYTES_MIN) return undefined;
  const { mod, version } = reader;
  const row = index.find(reader.key());
  if (row === 0 || !index.at(row, mod) || index.main !== mod || index.version !== version) {
    return undefined;
  }
  const { sub } = index;
  // The later the revision, the fewer compactions have to wait.
  const isNewestAt = (later: number): boolean => index.at(row, later) && index.main === mod;
  return { main: mod, sub, revision: [revision - 1, compactRevision].find(isNewestAt) ?? mod };
}

/** Apart from `unloadRows`, so that the closure cannot keep the loaded rows alive. */
function reloader(
  store: MvccStore,
  parts: readonly (RecordPlace | Uint8Array)[],
): () => RowBatches {
  return function* () {
    for (const part of parts) yield part instanceof Uint8Array ? [part] : reload(store, part);
  };
}

function reload(store: MvccStore, { main, sub, revision }: RecordPlace): Uint8Array[] {
  const loaded: Uint8Array[] = [];
  columns.reset();
  columns.readRevision = revision;
  columns.push(0, main, sub, 0, 0);
  store.load(columns, 0, 1, loaded);
  return loaded;
}
