// The loop that reconciles clusters with their specs.
import type { RoundPorts } from './execution.ts';
import { Journal } from './journal.ts';
import { RollSlots } from './roll-slots.ts';
import { runRound } from './round.ts';
import { type LoopOptions, RoundLoop } from './round-loop.ts';

export class Controller extends RoundLoop {
  constructor(options: LoopOptions & RoundPorts & { readonly maxConcurrentRolls?: number }) {
    const journal = new Journal();
    const slots = new RollSlots(options.maxConcurrentRolls ?? Number.POSITIVE_INFINITY);
    super(options, (key, signals) => runRound(options, { key, journal, slots }, signals));
  }
}
