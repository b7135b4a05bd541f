// Copies the live records into a successor while writes continue:
//
// 1. A thread copies the revisions. They are only appended, so it can catch up.
// 2. The event loop copies the last few, and repeats the deletions made since the start.
// 3. From then on every write goes to both generations, and the small buckets are copied from
//    memory, which holds their newest values.

import { isFullScan } from '../../../../lib/base/backend.ts';
import type { Generation } from '../generations/generation.ts';
import { Pacer } from '../generations/pacer.ts';
import { SLICE_ROWS } from '../limits.ts';
import { endOf, type Layout, scanFrom } from '../records/layout.ts';
import { MetaKeyScratch } from '../records/meta-buckets.ts';
import { loadState, type StoredState } from '../records/stored-state.ts';
import { StoreThread } from './store-thread.ts';
import type { Successor } from './successor.ts';

/** Records of the first slice in which the event loop copies the rest: one commit's worth. */
const CATCH_UP_RECORDS = 64;

export interface CopyJob {
  readonly live: Generation;
  readonly state: StoredState;
  readonly successor: Successor;
  /** Resolves when no writes are staged. Rejects if the copy must stop. */
  whenCommitted(): Promise<void>;
}

/** Returns the layout of the successor, which is complete but not synced. */
export async function copyLiveRecords(job: CopyJob): Promise<Layout> {
  const { live, state, successor } = job;
  const thread = await StoreThread.open(live, successor.generation, state.accounting.inUseBytes);
  await thread.call('copyRevisions', state.layout.first()).finally(() => thread.close());
  // Most of it is on the disk before the member's own syncs have to wait for it.
  await successor.generation.sync();
  const { layout } = await loadState(successor.generation);
  const pacer = new Pacer();
  await catchUp(job, layout, pacer);
  await copyMeta(job, pacer);
  return layout;
}

async function catchUp(job: CopyJob, layout: Layout, pacer: Pacer): Promise<void> {
  // Slices grow so that the copy eventually outpaces any write rate.
  for (let batches = 1, isDone = false; !isDone; batches++) {
    await pacer.pauseFor(job.successor.generation);
    await job.whenCommitted();
    for (let i = 0; i < batches && !isDone; i++) isDone = copyBatch(job, layout);
  }
  job.successor.follow(layout);
}

/** True when nothing is left to copy or to delete. */
function copyBatch({ state, successor }: CopyJob, layout: Layout): boolean {
  const records = scanFrom(state.layout, endOf(layout), CATCH_UP_RECORDS);
  layout.remove(successor.deletions.splice(-CATCH_UP_RECORDS));
  for (const { main, sub, tombstone, value } of records) layout.append(main, sub, tombstone, value);
  layout.write();
  return !isFullScan(records, CATCH_UP_RECORDS) && successor.deletions.length === 0;
}

/** Without staged writes the batch of the successor is empty, so the copies can use it. */
async function copyMeta(job: CopyJob, pacer: Pacer): Promise<void> {
  const { generation } = job.successor;
  const scratch = new MetaKeyScratch();
  let rowCount = 0;
  await job.whenCommitted();
  for (const [bucket, key, value] of job.state.meta.all()) {
    generation.putMeta(scratch.encode(bucket, key), value);
    if (++rowCount % SLICE_ROWS !== 0) continue;
    generation.write();
    await pacer.pauseFor(generation);
    await job.whenCommitted();
  }
  job.successor.putSizes(job.state.accounting.inUseBytes);
  generation.write();
}
