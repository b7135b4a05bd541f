// Owns what the rounds of loads and of experiments share: who begins, and the time that has passed.

/** The programs in an order that changes from round to round, so that none always comes last. */
export function orderOf<T>(systems: readonly T[], round: number): readonly T[] {
  const first = round % systems.length;
  return [...systems.slice(first), ...systems.slice(0, first)];
}

export function elapsedText(): string {
  return `${Math.round(performance.now() / 1000)} s`;
}

/** Rounds of an experiment whose fill takes much longer than they do, so that they share it. */
export const SHARED_FILL_ROUNDS = 3;
