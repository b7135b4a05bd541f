// Reads a prefix page by page, all at the revision of the first page.

import { concatBytes } from '../lib/base/bytes.ts';
import type { RangeResponse } from '../lib/proto/gen/rpc.ts';
import { keyRange } from './key-range.ts';
import type { Kv } from './kv.ts';
import type { BytesLike, CallOptions } from './method.ts';
import type { GetOptions } from './op.ts';
import { despiteRateLimit } from './refusals.ts';

/** `options.limit` is the size of a page. */
export async function* rangePages(
  kv: Kv,
  prefix: BytesLike,
  options: GetOptions & CallOptions,
): AsyncGenerator<RangeResponse, void, undefined> {
  let { key, rangeEnd } = keyRange(prefix, { prefix: true });
  let revision = options.revision ?? 0;
  for (;;) {
    const page = await despiteRateLimit(options, () =>
      kv.get(key, { ...options, prefix: false, rangeEnd, revision }),
    );
    if (revision <= 0) revision = page.header?.revision ?? 0;
    yield page;
    const last = page.kvs.at(-1);
    if (!page.more || last === undefined) return;
    key = concatBytes([last.key, Uint8Array.of(0)]);
  }
}
