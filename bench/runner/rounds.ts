// Helpers for workload and experiment rounds: program order and elapsed time.

/** The programs in an order that changes from round to round, so that none always comes last. */
export function orderOf<T>(systems: readonly T[], round: number): readonly T[] {
  const first = round % systems.length;
  return [...systems.slice(first), ...systems.slice(0, first)];
}

export function elapsedText(): string {
  return `${Math.round(performance.now() / 1000)} s`;
}

/** The number of rounds that share one fill when filling takes much longer than measuring. */
export const SHARED_FILL_ROUNDS = 3;
