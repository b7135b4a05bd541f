// One channel of grpc-js, which counts its calls so that it can be replaced without ending them.

import { Client, type ClientOptions, type StatusObject } from '@grpc/grpc-js';
import { GrpcStatus } from '../lib/base/errors.ts';
import { setImmediate } from '../lib/process/real-timers.ts';
import { OUT_OF_STREAM_IDS } from './client-error.ts';
import type { ClosableCredentials } from './closable-credentials.ts';
import { CANCEL_MICROTASKS } from './limits.ts';

/**
 * grpc-js sends a call that is canceled in its first microtasks, unless it is canceled again just
 * before its stream opens. A later reset would cross the answer, and Node.js gives up a
 * connection after a few hundred of those.
 */
export function cancelCall(call: { cancel(): void }, repeats: number = CANCEL_MICROTASKS): void {
  call.cancel();
  if (repeats > 0) void Promise.resolve().then(() => cancelCall(call, repeats - 1));
}

export class Channel {
  readonly client: Client;
  readonly gate: ClosableCredentials;
  readonly #onUsedUp: () => void;
  #callCount = 0;
  #state: 'open' | 'usedUp' | 'closed' = 'open';

  /**
   * `onUsedUp` is called once if the connection has used its 2^30 stream IDs, since grpc-js opens no
   * other. The channel then closes with its last call; an earlier close would fail its pings.
   */
  constructor(
    target: string,
    gate: ClosableCredentials,
    options: ClientOptions,
    onUsedUp: () => void,
  ) {
    this.client = new Client(target, gate, options);
    this.gate = gate;
    this.#onUsedUp = onUsedUp;
  }

  get callCount(): number {
    return this.#callCount;
  }

  noteStart(): void {
    this.#callCount++;
  }

  /** `status` may be null for a call that succeeded. */
  noteEnd(call: { cancel(): void }, status: StatusObject | null): void {
    this.#callCount--;
    const code: number | undefined = status?.code;
    // grpc-js opens the stream even of a call that ended in the turn that created it, and only
    // another cancellation closes that stream.
    if (code === GrpcStatus.canceled || code === GrpcStatus.deadlineExceeded) {
      setImmediate(() => call.cancel());
    }
    if (this.#state === 'open' && status?.details.endsWith(OUT_OF_STREAM_IDS) === true) {
      this.#state = 'usedUp';
      this.#onUsedUp();
    }
    if (this.#state === 'usedUp' && this.#callCount === 0) this.close();
  }

  close(): void {
    this.#state = 'closed';
    this.gate.close();
    // grpc-js passes the address to its subchannel one turn later. If the channel is closed before
    // that, the subchannel keeps dialing forever.
    setImmediate(() => this.client.close());
  }
}
