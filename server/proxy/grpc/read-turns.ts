// Limits concurrent range reads, whose responses may be large and are held entirely in memory.
// Reads also wait while clients are not consuming earlier responses.

import { EtcdError } from '../../../lib/base/errors.ts';
import { STEP_BYTES } from '../../../lib/base/limits.ts';
import { PlaceQueue } from '../../../lib/base/semaphore.ts';
import type { UnaryCall } from '../../rpc/grpc/types.ts';

/**
 * Maximum concurrent multi-key reads. Large lists of a few megabytes each use a few hundred
 * megabytes in total. Small reads wait only milliseconds.
 */
const RANGES_AT_ONCE_MAX = 64;

export class ReadTurns {
  /** The limits on connections and streams bound the queue. */
  readonly #places: PlaceQueue = new PlaceQueue(RANGES_AT_ONCE_MAX, Number.POSITIVE_INFINITY);

  async take<Answer>(call: UnaryCall, read: () => Promise<Answer>): Promise<Answer> {
    // This never resolves if the call ends first, since the result is then no longer needed.
    await new Promise<void>((resolve) => call.reserve(STEP_BYTES, resolve) && resolve());
    const release = await this.#places.take();
    try {
      if (call.finished) throw new EtcdError('canceled');
      return await read();
    } finally {
      release();
    }
  }
}
