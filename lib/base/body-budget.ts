// Bounds the memory of partially received requests. When the budget is full, the owner that holds
// the most loses its oldest request, so that a slow sender cannot lock out other clients.

export const BODY_EVICTED = 'too many unfinished requests';

interface Holder {
  sizeBytes: number;
  readonly bodies: Set<HeldBody>;
}

/** One request's part of the budget. */
export class HeldBody {
  readonly owner: string;
  /** Refuses the request and frees its bytes. */
  readonly evict: () => void;
  sizeBytes = 0;
  readonly #budget: BodyBudget;

  constructor(budget: BodyBudget, owner: string, evict: () => void) {
    this.#budget = budget;
    this.owner = owner;
    this.evict = evict;
  }

  /** Zero releases it. Growing may evict this request or others. */
  resize(sizeBytes: number): void {
    if (sizeBytes !== this.sizeBytes) this.#budget.resize(this, sizeBytes);
  }
}

export class BodyBudget {
  readonly #holders: Map<string, Holder> = new Map();
  #freeBytes: number;

  constructor(limitBytes: number) {
    this.#freeBytes = limitBytes;
  }

  resize(body: HeldBody, sizeBytes: number): void {
    this.#count(body, sizeBytes);
    while (this.#freeBytes < 0) {
      const largest = [...this.#holders.values()].reduce((a, b) =>
        b.sizeBytes > a.sizeBytes ? b : a,
      );
      const [oldest = body] = largest.bodies;
      this.#count(oldest, 0);
      oldest.evict();
    }
  }

  #count(body: HeldBody, sizeBytes: number): void {
    const holder = this.#holders.get(body.owner) ?? { sizeBytes: 0, bodies: new Set() };
    holder.sizeBytes += sizeBytes - body.sizeBytes;
    this.#freeBytes -= sizeBytes - body.sizeBytes;
    body.sizeBytes = sizeBytes;
    if (sizeBytes > 0) holder.bodies.add(body);
    else holder.bodies.delete(body);
    if (holder.sizeBytes > 0) this.#holders.set(body.owner, holder);
    else this.#holders.delete(body.owner);
  }
}
