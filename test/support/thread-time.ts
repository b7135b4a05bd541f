// The processor time of the calling thread. Unlike elapsed time, it does not grow on a busy machine
// or with the work of other threads.

import { existsSync, readFileSync } from 'node:fs';

const SCHEDULED = '/proc/thread-self/schedstat';
/** Elsewhere than on Linux the time of the whole process has to do. */
const IS_KNOWN: boolean = existsSync(SCHEDULED);

/** Milliseconds since some moment in the past. */
export function threadTimeMs(): number {
  if (IS_KNOWN) return Number(readFileSync(SCHEDULED, 'latin1').split(' ')[0]) / 1e6;
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
