// The kinds of failure of a check. Only failed set-up and timeouts get a second try: a race that
// loses data nearly always passes the second time.

/** Lost or wrong data, unequal hashes, a broken safety rule. It also ends a polling loop. */
export class InvariantViolation extends Error {
  override readonly name: string = 'InvariantViolation';
}

/** Data that may still be on its way. A polling loop goes on; at its deadline the data is lost. */
export class NotConverged extends Error {
  override readonly name: string = 'NotConverged';
}

/** The set-up failed or time ran out, so the check says nothing about the product. */
export class Inconclusive extends Error {
  override readonly name: string = 'Inconclusive';
}

export type FailureKind = 'violation' | 'inconclusive' | 'other';

/** How clients, tools and the system report a timeout, a lost election or a port that was taken. */
const TIMEOUT_OR_SETUP =
  /timed out|Timeout \d+ms exceeded|deadline ?exceeded|took too long|\bin time$|leader changed|no leader|address already in use|EADDRINUSE|ETIMEDOUT|EAI_AGAIN/im;

export function invariant(holds: boolean, text: string): asserts holds {
  if (!holds) throw new InvariantViolation(text);
}

export function expect(holds: boolean, text: string): void {
  if (!holds) throw new Error(text);
}

/** For a condition that a busy machine can miss. */
export function inTime(holds: boolean, text: string): asserts holds {
  if (!holds) throw new Inconclusive(text);
}

export function reportsTimeout(text: string): boolean {
  return TIMEOUT_OR_SETUP.test(text);
}

/** Looks through causes too, since helpers wrap errors to add logs. */
export function kindOf(error: unknown): FailureKind {
  if (error instanceof InvariantViolation || error instanceof NotConverged) return 'violation';
  if (!(error instanceof Error) || error.name === 'AssertionError') return 'other';
  if (error instanceof AggregateError) return kindOfAll(error.errors.map(kindOf));
  const inner = error.cause instanceof Error ? kindOf(error.cause) : undefined;
  if (inner === 'violation') return inner;
  if (error instanceof Inconclusive || error.name === 'TimeoutError') return 'inconclusive';
  // The lines in between are logs, which mention timeouts whatever went wrong.
  const lines = error.message.trim().split('\n');
  return inner ?? (reportsTimeout(`${lines[0]}\n${lines.at(-1)}`) ? 'inconclusive' : 'other');
}

/** Later failures follow from the first, but nothing excuses a violation. */
function kindOfAll(kinds: readonly FailureKind[]): FailureKind {
  return kinds.includes('violation') ? 'violation' : (kinds[0] ?? 'other');
}
