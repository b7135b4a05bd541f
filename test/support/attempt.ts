// One try of a check outside Vitest: whether it passed, why not, and the last log lines of the
// programs that it started.

import { AsyncLocalStorage } from 'node:async_hooks';
import { InvariantViolation } from './failure.ts';

/** Whatever was started last is what a failure is read from. */
const LOGS_KEPT = 6;
const LINES_KEPT = 12;
const COLUMNS_KEPT = 600;

/** Resolves with what is worth a note. */
export type Check = () => Promise<string>;

export interface Try {
  readonly note: string;
  /** Undefined when it passed. */
  readonly reason: string | undefined;
  readonly error?: unknown;
  readonly log: string;
}

const current = new AsyncLocalStorage<string[]>();

/** Never throws. */
export async function attempt(check: Check): Promise<Try> {
  const logs: string[] = [];
  try {
    const note = await current.run(logs, check);
    return { note, reason: undefined, log: logs.join('\n') };
  } catch (error) {
    const reason = error instanceof Error ? reasonOf(error) : String(error);
    const log = logs.join('\n');
    // To its clients, a member that died of an assertion looks like a timeout.
    const died = /^.*"level":"(?:fatal|panic)".*AssertionError.*/m.exec(log)?.[0];
    if (died === undefined) return { note: '', reason, error, log };
    return { note: '', reason: `${reason}\n${died}`, error: new InvariantViolation(died), log };
  }
}

/**
 * For a program that is being started: the function takes its log when it has ended, for the try
 * that started it. Outside of a try it does nothing.
 */
export function logKeeper(name: string): (log: string) => void {
  const logs = current.getStore();
  return (log) => {
    if (logs === undefined) return;
    if (logs.length === LOGS_KEPT) logs.shift();
    logs.push(`--- the end of the log of ${name}\n${lastLines(log)}`);
  };
}

/** The end of a log, for an error's text. */
export function lastLines(log: string, count: number = LINES_KEPT): string {
  const lines = log.trimEnd().split('\n').slice(-count);
  return lines.map((line) => line.slice(0, COLUMNS_KEPT)).join('\n');
}

/** The message, and the place it was thrown at. */
function reasonOf(error: Error): string {
  const place = error.stack?.split('\n').find((line) => /^\s+at .*\/test\//.test(line));
  return `${error.message}\n${place ?? error.stack ?? ''}`;
}
