// A generation's in-memory state: its revision layout, small buckets, sizes and last revision.

import { equalBytes } from '../../../../lib/base/bytes.ts';
import { isRevisionKey } from '../../../../lib/base/revision-key.ts';
import type { DirectoryPage } from '../../blocks/block-directory.ts';
import { EntryList } from '../../blocks/entry-list.ts';
import { StoreOpenError } from '../errors.ts';
import type { Generation } from '../generations/generation.ts';
import { directoryPageOf, STAT_KEY, UNFINISHED_KEY } from '../own-keys.ts';
import { Accounting } from './accounting.ts';
import { BlockLayout } from './block-layout.ts';
import type { Layout } from './layout.ts';
import { bucketOfKey, MetaBuckets } from './meta-buckets.ts';
import { rollBackPartial } from './partial-transactions.ts';
import { RowLayout } from './row-layout.ts';

export class StoredState {
  readonly meta: MetaBuckets;
  layout: Layout;
  accounting: Accounting;
  /** The newest revision ever put here, or -1: new ones must come after it. */
  lastMain: number;
  lastSub: number;

  constructor(layout: Layout, meta: MetaBuckets, accounting: Accounting) {
    const last = layout.last();
    this.layout = layout;
    this.meta = meta;
    this.accounting = accounting;
    this.lastMain = last?.main ?? -1;
    this.lastSub = last?.sub ?? -1;
  }

  /** True when the revision sorts after all others so far. */
  isNext(main: number, sub: number): boolean {
    return main > this.lastMain || (main === this.lastMain && sub > this.lastSub);
  }
}

/** Reads the state of an opened generation. */
export async function loadState(generation: Generation): Promise<StoredState> {
  const meta = new MetaBuckets();
  let accounting: Accounting | undefined;
  let unfinished: Uint8Array | undefined;
  let isEmpty = true;
  const pages: DirectoryPage[] = [];
  await generation.openStream('meta', undefined).drain((key, value) => {
    const bucket = bucketOfKey(key);
    const id = directoryPageOf(key);
    if (id !== undefined) pages.push({ id, entries: new EntryList(value) });
    else if (equalBytes(key, UNFINISHED_KEY)) unfinished = value;
    else isEmpty = false;
    if (bucket !== undefined) meta.load(bucket, key.subarray(1), value);
    else if (equalBytes(key, STAT_KEY)) accounting = Accounting.decode(value);
  });
  // The keys tell the layouts apart, and a store without revisions takes the current one.
  const lastKey = pages.length === 0 ? generation.lastRevisionKey() : undefined;
  const hasRows = lastKey !== undefined && isRevisionKey(lastKey);
  const layout = hasRows ? new RowLayout(generation) : await BlockLayout.load(generation, pages);
  if (unfinished !== undefined) rollBackPartial(generation, layout, unfinished);
  if (accounting === undefined && !(isEmpty && layout.last() === undefined)) {
    throw new StoreOpenError(
      'unreadable',
      `the store in ${generation.path} has no record of sizes`,
    );
  }
  return new StoredState(layout, meta, accounting ?? new Accounting(0, 0));
}
