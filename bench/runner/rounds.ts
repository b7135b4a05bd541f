// Owns what the rounds of loads and of experiments share: who begins, and the time that has passed.

import type { System } from './systems.ts';

/** The programs in an order that changes from round to round, so that none always comes last. */
export function orderOf(systems: readonly System[], round: number): readonly System[] {
  const first = round % systems.length;
  return [...systems.slice(first), ...systems.slice(0, first)];
}

export function elapsedText(): string {
  return `${Math.round(performance.now() / 1000)} s`;
}
