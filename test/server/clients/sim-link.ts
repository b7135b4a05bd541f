// A link of limited rate that several clients share. Each of them reads all that reaches it.

import type { Prng } from '../../../lib/base/prng.ts';
import type { SimClient } from './sim-client.ts';

const BURST_BYTES = 4096;
/** TCP shares a link unevenly: one connection gets up to this many times another's rate. */
const WEIGHT_MAX = 4;

export class SimLink {
  readonly #bytesPerMs: number;
  readonly #random: Prng;
  readonly #users: { readonly client: SimClient; readonly burstBytes: number }[] = [];
  #turn = 0;
  #creditBytes = 0;

  constructor(megabitsPerSecond: number, random: Prng) {
    this.#bytesPerMs = 125 * megabitsPerSecond;
    this.#random = random;
  }

  add(client: SimClient): void {
    client.readBytesPerMs = 0;
    this.#users.push({ client, burstBytes: BURST_BYTES * (1 + this.#random.below(WEIGHT_MAX)) });
  }

  /** Delivers the bytes of this much time, to the clients in turn. */
  carry(spanMs: number): void {
    this.#creditBytes = Math.min(this.#creditBytes, 0) + this.#bytesPerMs * spanMs;
    for (let idleCount = 0; this.#creditBytes > 0 && idleCount < this.#users.length;) {
      const { client, burstBytes } = this.#users[this.#turn++ % this.#users.length];
      const readBytes = client.receive(burstBytes);
      this.#creditBytes -= readBytes;
      idleCount = readBytes === 0 ? idleCount + 1 : 0;
    }
  }
}
