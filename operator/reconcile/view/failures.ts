// Tracks repeatedly failing actions of any kind, so that waits.ts can report the last error. Unlike
// outcomes.ts, this delays nothing.
import type { Action } from '../../model/action.ts';
import type { Outcomes } from '../../model/outcome.ts';

/** `error` is undefined if the action succeeded. */
export function withAttempt(
  outcomes: Outcomes,
  action: Action,
  { nowMs, error }: { readonly nowMs: number; readonly error?: string | undefined },
): Outcomes {
  const key = keyOf(action);
  const before = outcomes.get(key);
  if (error === undefined && before === undefined) return outcomes;
  const next = new Map(outcomes);
  next.delete(key);
  if (error === undefined) return next;
  const refusal = { message: error, isForeign: false, isFinal: false };
  const attempts = (before?.attempts ?? 0) + 1;
  return next.set(key, { object: action.kind, wanted: '', attempts, atMs: nowMs, refusal });
}

/** The errors of actions that are still planned and have failed more than once in a row. */
export function lastErrors(outcomes: Outcomes, wanted: readonly Action[]): readonly string[] {
  return wanted.flatMap((action) => {
    // These are planned only when a retry is due, so their errors would flap. PodRefused reports
    // the error of a dry run.
    if (action.kind === 'checkPod' || action.kind === 'growClaim') return [];
    const { attempts = 0, refusal } = outcomes.get(keyOf(action)) ?? {};
    return attempts > 1 && refusal !== undefined ? `${action.kind}: ${refusal.message}` : [];
  });
}

/** Why volumes were not expanded at the last try. */
export function growthErrors(outcomes: Outcomes): readonly string[] {
  const errors = [...outcomes.values()].flatMap(({ object, refusal }) =>
    object === 'growClaim' && refusal !== undefined ? `${object}: ${refusal.message}` : [],
  );
  return [...new Set(errors)].sort();
}

function keyOf(action: Action): string {
  return `attempt ${action.kind} ${'name' in action ? action.name : (action.chain ?? '')}`;
}
