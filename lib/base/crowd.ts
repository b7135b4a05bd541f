// Tracks the slow clients of a memory pool, to tell a busy link from a stalled client. On a busy
// link many clients are slow, but they keep catching up, and their memory keeps the queue moving.
// A client is stalled there only if it takes far longer than the others.

/** The fewest slow clients in a crowd. Fewer free too little memory to keep a queue moving. */
const CROWD_CLIENTS_MIN = 4;

/**
 * The multiple of a crowd's median delay after which a client is stalled. TCP shares a saturated
 * link so unevenly that a healthy client can take ten times the median.
 */
const CROWD_DELAY_FACTOR = 12;

/** The longest delay allowed in a crowd, and how long a client counts as slow: a minute. */
const CROWD_TICKS_MAX = 600;

/** The last time that a client caught up with its pace. */
interface Recovery {
  /** The number of ticks for which the client had been behind. */
  readonly delayTicks: number;
  ageTicks: number;
}

export class Crowd<Client> {
  readonly #paceTicks: number;
  readonly #recoveries: Map<Client, Recovery> = new Map();
  /** The median delay of the crowd; 0 if there is no crowd, or if it has stopped moving. */
  #delayTicks = 0;

  /** `paceTicks` is the delay after which a client is stalled when there is no crowd. */
  constructor(paceTicks: number) {
    this.#paceTicks = paceTicks;
  }

  /** The delay after which a client is stalled now. */
  get stallTicks(): number {
    const crowdTicks = Math.min(CROWD_DELAY_FACTOR * this.#delayTicks, CROWD_TICKS_MAX);
    return Math.max(this.#paceTicks, crowdTicks);
  }

  /** True for a slow client while the crowd moves. */
  includes(client: Client): boolean {
    return this.#delayTicks > 0 && this.#recoveries.has(client);
  }

  /** Notes that a client has caught up after a delay. */
  add(client: Client, delayTicks: number): void {
    this.#recoveries.set(client, { delayTicks, ageTicks: 0 });
  }

  remove(client: Client): void {
    this.#recoveries.delete(client);
  }

  tick(): void {
    const delays: number[] = [];
    let stillTicks = Number.POSITIVE_INFINITY;
    for (const [client, recovery] of this.#recoveries) {
      if (++recovery.ageTicks > CROWD_TICKS_MAX) this.#recoveries.delete(client);
      // Older recoveries say nothing about the present state of the link.
      if (recovery.ageTicks <= this.stallTicks) delays.push(recovery.delayTicks);
      stillTicks = Math.min(stillTicks, recovery.ageTicks);
    }
    const medianTicks = delays.sort((a, b) => a - b)[delays.length >> 1] ?? 0;
    const isMoving = stillTicks <= this.#paceTicks + medianTicks;
    this.#delayTicks = isMoving && delays.length >= CROWD_CLIENTS_MIN ? medianTicks : 0;
  }
}
