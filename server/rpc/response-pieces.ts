// Encodes large responses in pieces as the client reads them, so that a 100 MB response neither
// blocks the event loop nor is held twice in memory. The bytes are identical to those of
// kv-responses.ts.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import {
  encodeLeaseLeasesResponse,
  encodeLeaseTimeToLiveResponse,
  type LeaseLeasesResponse,
  type LeaseTimeToLiveResponse,
  type ResponseHeader,
  sizeLeaseLeasesResponse,
  sizeLeaseTimeToLiveResponse,
  writeLeaseLeasesResponse,
  writeLeaseTimeToLiveResponse,
} from '../../lib/proto/gen/rpc.ts';
import { sizeRows } from '../../lib/proto/row-bytes.ts';
import { writeUint32 } from '../../lib/proto/writer.ts';
import type {
  DeleteRangeResult,
  OpResult,
  PutResult,
  RangeResult,
  Rows,
  TxnResult,
} from '../apply/result.ts';
import type { StreamedRows } from '../apply/streamed-rows.ts';
import type { MessageEncoder, StreamedMessage } from './grpc/types.ts';
import {
  EMPTY_HEADER,
  type HeaderEncoder,
  INNER_HEADER,
  sizeField,
  sizeOp,
  sizeOpBody,
  writeDeleteRangeHead,
  writeField,
  writeOp,
  writeOpHead,
  writeRangeHead,
  writeRangeTail,
  writeTxnHead,
} from './kv-responses.ts';
import { RESPONSE_BYTES_AT_ONCE, RESPONSE_ROWS_AT_ONCE } from './limits.ts';

/** The size of one piece of a large response, equal to the largest frame sent. */
export const RESPONSE_PIECE_BYTES: number = 64 * 1024;

/** A row of this size is a piece of its own, because copying it costs more than one more piece. */
const ROW_PIECE_BYTES_MIN = 2048;

/** The tags and lengths of such rows that are remembered, at about 200 bytes each. */
const ROW_HEADS_MAX = 1024;

/** Leases per piece of a long list, at up to 1 us each. */
export const LEASES_PER_PIECE = 2000;

export type Pieces = Generator<Uint8Array, void, undefined>;

/** See StreamedMessage. */
export const PAUSE: Uint8Array = EMPTY_BYTES;

/** An upper bound on the size of any head or tail. */
const HEAD_BYTES_MAX = 128;

/** The piece being filled. */
class Piece {
  out: Uint8Array = EMPTY_BYTES;
  at = 0;
  #start = 0;

  /** If `sizeBytes` do not fit, starts a new piece and returns the filled one. */
  full(sizeBytes: number): Uint8Array | undefined {
    if (this.at + sizeBytes <= this.out.length) return undefined;
    const filled = this.take();
    this.out = new Uint8Array(Math.max(RESPONSE_PIECE_BYTES, sizeBytes));
    this.at = 0;
    this.#start = 0;
    return filled.length === 0 ? undefined : filled;
  }

  get isEmpty(): boolean {
    return this.at === this.#start;
  }

  /** The bytes that were written since the last call. */
  take(): Uint8Array {
    const filled = this.out.subarray(this.#start, this.at);
    this.#start = this.at;
    return filled;
  }
}

/** Whether encoding a response at once would block the event loop for too long. */
export function isLargeResponse(result: OpResult, sizeBytes: number): boolean {
  return sizeBytes > RESPONSE_BYTES_AT_ONCE || rowsOf(result) > RESPONSE_ROWS_AT_ONCE;
}

/** Whether pieces would save a copy of most bytes of a range. */
export function hasLargeRows(result: RangeResult, sizeBytes: number): boolean {
  return sizeBytes >= ROW_PIECE_BYTES_MIN * result.kvs.length;
}

function rowsOf(result: OpResult): number {
  if (result.kind === 'range') return result.kvs.length;
  if (result.kind === 'deleteRange') return result.prevKvs.length;
  if (result.kind !== 'txn') return 1;
  let count = 0;
  for (const response of result.responses) count += rowsOf(response);
  return count;
}

/** Pins the rows of `result` that are still in the store. Returns undefined if there are none. */
export function streamOf<R extends OpResult>(
  header: HeaderEncoder,
  result: R,
  piecesOf: (header: HeaderEncoder, result: R) => Pieces,
): StreamedMessage | undefined {
  const found = streamedRowsOf(result, undefined);
  if (found === undefined) return undefined;
  const all = [...found];
  const pin = all.reduce((a, b) => (b.revision < a.revision ? b : a)).pin();
  return {
    pieces: piecesOf(header, result),
    heldBytes: all.reduce((sum, { heldBytes }) => sum + heldBytes, 0),
    pin,
    close: () => pin.release(),
  };
}

/** Allocates nothing for a response that is in memory. */
function streamedRowsOf(
  result: OpResult,
  before: Set<StreamedRows> | undefined,
): Set<StreamedRows> | undefined {
  let found = before;
  let rows: Rows | Uint8Array | undefined;
  if (result.kind === 'range') rows = result.kvs;
  else if (result.kind === 'deleteRange') rows = result.prevKvs;
  else if (result.kind === 'put') rows = result.prevKv;
  else if (result.kind === 'txn')
    for (const one of result.responses) found = streamedRowsOf(one, found);
  return rows !== undefined && 'batches' in rows ? (found ?? new Set()).add(rows) : found;
}

export function* putPieces(header: HeaderEncoder, result: PutResult): Pieces {
  const piece = new Piece();
  yield* put(piece, header, result);
  yield piece.take();
}

export function* rangePieces(header: HeaderEncoder, result: RangeResult): Pieces {
  const piece = new Piece();
  yield* range(piece, header, result);
  yield piece.take();
}

export function* deleteRangePieces(header: HeaderEncoder, result: DeleteRangeResult): Pieces {
  const piece = new Piece();
  yield* deleteRange(piece, header, result);
  yield piece.take();
}

export function* txnPieces(header: HeaderEncoder, result: TxnResult): Pieces {
  const piece = new Piece();
  yield* txn(piece, header, result);
  yield piece.take();
}

/** A lease may have all keys of the store. They are the last field of the message. */
export const TIME_TO_LIVE_ENCODER: MessageEncoder<LeaseTimeToLiveResponse> = {
  sizeBytes: (response) =>
    sizeLeaseTimeToLiveResponse({ ...response, keys: [] }) + sizeRows(response.keys),
  write: writeLeaseTimeToLiveResponse,
  *pieces(response): Pieces {
    yield encodeLeaseTimeToLiveResponse({ ...response, keys: [] });
    const piece = new Piece();
    yield* rows(piece, 0x2a, response.keys);
    yield piece.take();
  },
};

interface LeaseList {
  readonly header: ResponseHeader;
  readonly ids: readonly bigint[];
}

/** Concatenated protobuf messages decode as one message with all their leases. */
export const LEASES_ENCODER: MessageEncoder<LeaseList> = {
  sizeBytes: (list) => {
    let sizeBytes = 0;
    for (const part of leaseParts(list)) sizeBytes += sizeLeaseLeasesResponse(part);
    return sizeBytes;
  },
  write: (list, out, offset) => {
    let o = offset;
    for (const part of leaseParts(list)) o = writeLeaseLeasesResponse(part, out, o);
    return o;
  },
  pieces: (list) => (list.ids.length > LEASES_PER_PIECE ? leasesPieces(list) : undefined),
};

export function* leasesPieces(list: LeaseList): Pieces {
  for (const part of leaseParts(list)) yield* [encodeLeaseLeasesResponse(part), PAUSE];
}

function* leaseParts({ header, ids }: LeaseList): Generator<LeaseLeasesResponse> {
  yield { header, leases: [] };
  for (let from = 0; from < ids.length; from += LEASES_PER_PIECE) {
    const leases = ids.slice(from, from + LEASES_PER_PIECE).map((id) => ({ id }));
    yield { header: undefined, leases };
  }
}

function* range(piece: Piece, header: HeaderEncoder, result: RangeResult): Pieces {
  yield* room(piece, HEAD_BYTES_MAX);
  piece.at = writeRangeHead(header, result, piece.out, piece.at);
  yield* rows(piece, 0x12, result.kvs);
  yield* room(piece, HEAD_BYTES_MAX);
  piece.at = writeRangeTail(result, piece.out, piece.at);
}

function* put(piece: Piece, header: HeaderEncoder, { revision, prevKv }: PutResult): Pieces {
  yield* room(piece, HEAD_BYTES_MAX);
  piece.at = header.write(revision, piece.out, piece.at);
  yield* rows(piece, 0x12, prevKv instanceof Uint8Array ? [prevKv] : (prevKv ?? []));
}

function* deleteRange(piece: Piece, header: HeaderEncoder, result: DeleteRangeResult): Pieces {
  yield* room(piece, HEAD_BYTES_MAX);
  piece.at = writeDeleteRangeHead(header, result, piece.out, piece.at);
  yield* rows(piece, 0x1a, result.prevKvs);
}

function* txn(piece: Piece, header: HeaderEncoder, result: TxnResult): Pieces {
  yield* room(piece, HEAD_BYTES_MAX);
  piece.at = writeTxnHead(header, result, piece.out, piece.at);
  for (const response of result.responses) yield* operation(piece, response);
}

function* operation(piece: Piece, result: OpResult): Pieces {
  const sizeBytes = sizeOp(result);
  const isSmall =
    sizeBytes < RESPONSE_PIECE_BYTES && streamedRowsOf(result, undefined) === undefined;
  if (result.kind === 'empty' || isSmall) {
    const filled = piece.full(sizeField(sizeBytes));
    if (filled !== undefined) yield* [filled, PAUSE];
    piece.at = writeOp(result, sizeBytes, piece.out, piece.at);
    return;
  }
  yield* room(piece, HEAD_BYTES_MAX);
  piece.at = writeOpHead(result, sizeBytes, sizeOpBody(result), piece.out, piece.at);
  if (result.kind === 'range') yield* range(piece, INNER_HEADER, result);
  else if (result.kind === 'txn') yield* txn(piece, EMPTY_HEADER, result);
  else if (result.kind === 'put') yield* put(piece, INNER_HEADER, result);
  else yield* deleteRange(piece, INNER_HEADER, result);
}

function* rows(piece: Piece, tag: number, kvs: Rows): Pieces {
  for (const batch of 'batches' in kvs ? kvs.batches() : batchesOf(kvs)) {
    yield* loadedRows(piece, tag, batch);
    const filled = piece.take();
    if (filled.length > 0) yield filled;
    yield PAUSE;
  }
}

function* batchesOf(kvs: readonly Uint8Array[]): Generator<readonly Uint8Array[]> {
  for (let from = 0, to = 0; from < kvs.length; from = to) {
    for (let sizeBytes = 0; to < kvs.length && sizeBytes < RESPONSE_PIECE_BYTES; to++) {
      sizeBytes += (kvs[to] as Uint8Array).length;
    }
    yield kvs.slice(from, to);
  }
}

function* loadedRows(piece: Piece, tag: number, kvs: readonly Uint8Array[]): Pieces {
  for (let i = 0; i < kvs.length; i++) {
    const kv = kvs[i] as Uint8Array;
    if (kv.length < ROW_PIECE_BYTES_MIN) {
      const filled = piece.full(sizeField(kv.length));
      if (filled !== undefined) yield filled;
      piece.at = writeField(tag, kv, piece.out, piece.at);
      continue;
    }
    if (!piece.isEmpty) yield piece.take();
    yield fieldHead(tag, kv.length);
    yield kv;
  }
}

/** Rows of one list have few lengths, so their heads are shared. They never change. */
const rowHeads = new Map<number, Uint8Array>();

/** The tag and length of a field. */
export function fieldHead(tag: number, length: number): Uint8Array {
  const key = length * 0x80 + tag;
  let head = rowHeads.get(key);
  if (head === undefined) {
    if (rowHeads.size === ROW_HEADS_MAX) rowHeads.clear();
    head = new Uint8Array(sizeField(length) - length);
    head[0] = tag;
    writeUint32(length, head, 1);
    rowHeads.set(key, head);
  }
  return head;
}

function* room(piece: Piece, sizeBytes: number): Pieces {
  const filled = piece.full(sizeBytes);
  if (filled !== undefined) yield filled;
}
