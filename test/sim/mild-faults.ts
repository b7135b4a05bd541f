// Faults that leave a member running: the kind for which a protection can do more harm than good.

import type { Prng } from '../../lib/base/prng.ts';
import { REPAIRS_MAX } from '../../server/repair/limits.ts';
import { pick } from './scenario.ts';
import type { Machine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

const MS_US = 1000;

/** Starts a fault, and returns what ends it. */
type MildFault = (machine: Machine, world: SimWorld, prng: Prng) => () => void;

export const MILD_FAULTS = {
  'slow syncs': (machine, _, prng) => {
    machine.extraSyncUs = pick(prng, [10, 100, 300, 300, 450, 800, 1500, 3000]) * MS_US;
    return () => {
      machine.extraSyncUs = 0;
    };
  },
  'read errors': (machine, _, prng) => {
    machine.store.readFailChance = pick(prng, [0.01, 0.2, 1]);
    return () => {
      machine.store.readFailChance = 0;
    };
  },
  'write errors': (machine, _, prng) => {
    machine.diskFailChance = pick(prng, [0.001, 0.02]);
    return () => {
      machine.diskFailChance = 0;
    };
  },
  /** The log has its space in reserve, but no copy of the store fits. */
  'little space': (machine) => {
    machine.isFull = true;
    return () => {
      machine.isFull = false;
    };
  },
  /** As under a quota of processor time, the process runs only in short bursts. */
  'starved processor': (machine, { queue }, prng) => {
    const restUs = pick(prng, [50, 300, 700, 1500]) * MS_US;
    let isOver = false;
    const starve = (): void => {
      if (isOver) return;
      machine.process?.pause(restUs);
      queue.after(restUs + 20 * MS_US, starve);
    };
    starve();
    return () => {
      isOver = true;
    };
  },
  'slow link': ({ id }, { network }, prng) =>
    network.degrade(id, { delayUs: pick(prng, [20, 100, 300]) * MS_US, lossChance: 0 }),
  'lossy link': ({ id }, { network }, prng) =>
    network.degrade(id, { delayUs: 0, lossChance: pick(prng, [0.01, 0.1, 0.3]) }),
  /** It outlasts the trouble: only a repair ends it. */
  'flipped bit': ({ store, repairRecord }, _, prng) => {
    // A disk that needs more repairs than that is for a person to replace.
    if (repairRecord.attemptsMs.length < REPAIRS_MAX - 2) store.flipBit(prng);
    return () => undefined;
  },
} satisfies Record<string, MildFault>;

export type MildFaultName = keyof typeof MILD_FAULTS;

/** Slow disks are the most common of them, in life as here. */
export function pickMildFault(prng: Prng): MildFaultName {
  return pick(prng, ['slow syncs', 'slow syncs', 'read errors', ...Object.keys(MILD_FAULTS)]);
}
