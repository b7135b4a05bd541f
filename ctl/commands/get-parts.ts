// Gets a range, and decodes its response in parts, so that only one part exists as objects.
import type { Method } from '../../client/method.ts';
import { type GetOptions, rangeRequest } from '../../client/op.ts';
import {
  createRangeResponse,
  decodeRangeResponse,
  encodeRangeRequest,
  type RangeRequest,
  type RangeResponse,
} from '../../lib/proto/gen/rpc.ts';
import { Reader } from '../../lib/proto/reader.ts';
import type { Session } from '../global-flags.ts';
import { PRINTED_PART_BYTES } from '../limits.ts';
import type { RangeParts } from '../print/range-parts.ts';

/** `kvs` of RangeResponse. */
const KVS_TAG = 18;

const RANGE: Method<RangeRequest, RangeParts> = {
  path: '/etcdserverpb.KV/Range',
  encode: encodeRangeRequest,
  decode: decodeParts,
  repeatable: true,
};

export async function getParts(
  { client, timeout }: Session,
  key: Uint8Array,
  options: GetOptions,
  isStreamed: boolean,
): Promise<RangeParts> {
  if (!isStreamed) return await client.caller.unary(RANGE, rangeRequest(key, options));
  const parts: RangeResponse[] = [];
  for await (const part of client.kv.getStream(key, { ...options, ...timeout })) parts.push(part);
  return {
    summary: createRangeResponse({ ...parts.at(-1), kvs: [] }),
    parts: parts.flatMap(({ kvs }) => (kvs.length === 0 ? [] : () => kvs)),
  };
}

/** Any run of a message's fields is a message too. */
export function decodeParts(bytes: Uint8Array): RangeParts {
  const reader = new Reader(bytes, 0, bytes.length);
  const others: Uint8Array[] = [];
  const starts: number[] = [];
  while (reader.pos < bytes.length) {
    const start = reader.pos;
    const tag = reader.tag();
    reader.skip(tag);
    if (tag !== KVS_TAG) others.push(bytes.subarray(start, reader.pos));
    else if (start - (starts.at(-1) ?? -PRINTED_PART_BYTES) >= PRINTED_PART_BYTES)
      starts.push(start);
  }
  return {
    summary: decodeRangeResponse(Buffer.concat(others)),
    parts: starts.map((start, i) => () => decodeRangeResponse(bytes, start, starts[i + 1]).kvs),
  };
}
