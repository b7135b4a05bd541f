// The child process that verifies one base and the log up to the head. It restores them as `etcdutl
// restore` would and sends the verdict to the member.

import { readKeys } from '../../lib/age/keys.ts';
import type { BucketOptions } from '../../lib/base/bucket-options.ts';
import { memoryBudgetOf } from '../../lib/base/memory-budget.ts';
import { withEncryption } from '../../lib/bucket/encrypted-bucket.ts';
import { openBucket } from '../../lib/bucket/open-bucket.ts';
import { keepToBudget } from '../../lib/process/memory-tuning.ts';
import { withStoreAddon } from '../storage/store-addon.ts';
import { noVerdict, type Verdict, verifyFromBase } from './verify-archive.ts';

/** Its write buffer and its unused buffers, each half of what the smallest member has. */
const VERIFY_FLUSH_BYTES = 4 * 1024 * 1024;
const VERIFY_GARBAGE_BYTES = 8 * 1024 * 1024;

export type { Verdict };

export interface VerifyOrder {
  readonly url: string;
  readonly store: BucketOptions;
  readonly identityFiles?: readonly string[];
  /** The name of the base's record. */
  readonly name: string;
  /** The member removes it. */
  readonly directory: string;
  /** The limit that this process shares with the member, or 0 for none. */
  readonly memoryLimitBytes: number;
}

/** Nobody waits for a verification, so it takes time instead of the member's memory. */
function keepSmall(sharedBytes: number): void {
  const budget = memoryBudgetOf(sharedBytes / 2);
  if (budget.garbageBytes === Infinity) return;
  keepToBudget({
    ...budget,
    // The member's part of the limit is unknown here, so no collection is put off.
    limitBytes: 0,
    flushBytes: VERIFY_FLUSH_BYTES,
    garbageBytes: VERIFY_GARBAGE_BYTES,
    threadCount: 0,
  });
}

async function verify(order: VerifyOrder): Promise<Verdict> {
  const { url, store, identityFiles = [], name, directory } = order;
  try {
    const { withRestoredBase } = await withStoreAddon(() => import('./restore-base.ts'));
    const bucket = withEncryption(await openBucket(url, store), await readKeys({ identityFiles }));
    return await verifyFromBase(
      { bucket, withBase: (found, use) => withRestoredBase({ bucket, directory }, found, use) },
      name,
    );
  } catch (error) {
    return noVerdict(error);
  }
}

// The member ends this process when it has the verdict; a member that was killed cannot.
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.once('message', (order: VerifyOrder) => {
  if (order.memoryLimitBytes > 0) keepSmall(order.memoryLimitBytes);
  void verify(order).then((verdict) => process.send?.(verdict));
});
