// Limits concurrent range reads, whose responses may be large and are held entirely in memory.
// Reads also wait while clients are not consuming earlier responses.
import { EtcdError } from '../../../lib/base/errors.ts';
import { STEP_BYTES } from '../../../lib/base/limits.ts';
import type { UnaryCall } from '../../rpc/grpc/types.ts';
import { RANGES_AT_ONCE_MAX } from '../limits.ts';

export class ReadTurns {
  readonly #waiting: (() => void)[] = [];
  #count = 0;

  async take<Answer>(call: UnaryCall, read: () => Promise<Answer>): Promise<Answer> {
    // This never resolves if the call ends first, since the result is then no longer needed.
    await new Promise<void>((resolve) => call.reserve(STEP_BYTES, resolve) && resolve());
    if (this.#count < RANGES_AT_ONCE_MAX) this.#count++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      if (call.finished) throw new EtcdError('canceled');
      return await read();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#count--;
      else next();
    }
  }
}
