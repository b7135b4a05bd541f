// What clients saw while their endpoints were killed, and the judgement of it. Pure.

/** One event of the store. Each put of the load has a value of its own; others have none. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  readonly value: string;
}

export interface History {
  readonly acknowledged: Change[];
  /** By watcher, in the order of delivery. */
  readonly watched: Change[][];
  /** In real-time order. `fenced`: the store refused the write of one who believed to hold it. */
  readonly lock: { readonly step: 'enter' | 'leave' | 'fenced'; readonly token: number }[];
}

/** The broken promises. `stored` is every event, read from a member after the last kill. */
export function violations(history: History, stored: readonly Change[]): string[] {
  return [
    ...writeViolations(history.acknowledged, stored),
    ...history.watched.flatMap((seen) => watchViolations(seen, stored)),
    ...lockViolations(history.lock),
  ];
}

function* writeViolations(
  acknowledged: readonly Change[],
  stored: readonly Change[],
): Generator<string> {
  const revisions = new Map<string, number>();
  let last = 1;
  for (const { revision, value } of stored) {
    if (revision > last + 1) yield `revision ${last + 1} is missing`;
    if (value !== '' && revisions.has(value)) yield `write ${value} was applied twice`;
    revisions.set(value, revision);
    last = revision;
  }
  for (const { revision, value } of acknowledged) {
    if (revisions.get(value) !== revision) yield `write ${value} was lost`;
  }
}

function watchViolations(seen: readonly Change[], stored: readonly Change[]): string[] {
  for (let index = 0; index < Math.max(seen.length, stored.length); index++) {
    const [got, due] = [JSON.stringify(seen[index]), JSON.stringify(stored[index])];
    if (got !== due) return [`a watcher got ${got} in place of ${due}`];
  }
  return [];
}

function* lockViolations(steps: History['lock']): Generator<string> {
  const holders = new Set<number>();
  let last = 0;
  for (const { step, token } of steps) {
    if (step === 'fenced') yield `holder ${token} had lost the lock without knowing`;
    if (step === 'leave') holders.delete(token);
    if (step !== 'enter') continue;
    if (holders.size > 0) yield `the lock was held twice: by ${[...holders]} and ${token}`;
    if (token <= last) yield `fencing token ${token} came after ${last}`;
    holders.add(token);
    last = token;
  }
}
