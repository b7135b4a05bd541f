// The child process that verifies one base and the log up to the head. It restores them as `etcdutl
// restore` would and sends the verdict to the member.

import { messageOf } from '../../lib/base/message-of.ts';
import { openBucket, type S3Options } from '../../lib/bucket/open-bucket.ts';
import { withRestoredBase } from './restore-base.ts';
import { type Verdict, verifyFromBase } from './verify-archive.ts';

export type { Verdict };

export interface VerifyOrder {
  readonly url: string;
  readonly s3: S3Options;
  /** The name of the base's record. */
  readonly name: string;
  /** The member removes it. */
  readonly directory: string;
}

async function verify({ url, s3, name, directory }: VerifyOrder): Promise<Verdict> {
  try {
    const bucket = await openBucket(url, s3);
    return await verifyFromBase(
      { bucket, withBase: (found, use) => withRestoredBase({ bucket, directory }, found, use) },
      name,
    );
  } catch (error) {
    return { kind: 'unknown', reason: messageOf(error) };
  }
}

// The member ends this process when it has the verdict; a member that was killed cannot.
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.once('message', (order: VerifyOrder) => {
  void verify(order).then((verdict) => process.send?.(verdict));
});
