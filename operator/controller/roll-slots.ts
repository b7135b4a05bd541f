// Tracks across rounds which clusters hold a slot for rolling. The planner's roll-limit.ts assigns
// the slots.

import type { ClusterKey, Observed } from '../model/observed.ts';
import type { Plan } from '../reconcile/plan.ts';
import { planWithinLimit, type RollRecord } from '../reconcile/roll-limit.ts';
import { keyText } from './journal.ts';

export class RollSlots {
  readonly #slots: number;
  readonly #entries: Map<string, RollRecord> = new Map();

  constructor(slots: number) {
    this.#slots = slots;
  }

  /** The plan of a cluster within the limit. Synchronous, so two rounds never take one slot. */
  plan(key: ClusterKey, observed: Observed, nowMs: number): Plan {
    const taken = [...this.#entries.values()].filter(({ state }) => state === 'rolling').length;
    const slots = { limit: this.#slots, taken, record: this.#entries.get(keyText(key)) };
    const { plan, record } = planWithinLimit(observed, slots, nowMs);
    this.#entries.set(keyText(key), record);
    return plan;
  }

  /** Called when the cluster is deleted. */
  forget(key: ClusterKey): void {
    this.#entries.delete(keyText(key));
  }
}
