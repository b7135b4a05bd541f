// Tells whether this process waits for a processor or for something else, from any of its threads.

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';

/**
 * True if another thread of this process is running or runnable, and the main thread is not waiting
 * for a device. The main thread may be waiting for V8's threads, for example. False outside Linux.
 */
export function isShortOfProcessor(): boolean {
  try {
    if (stateOf(String(process.pid)) === 'D') return false;
    const own = basename(readlinkSync('/proc/thread-self'));
    return readdirSync('/proc/self/task').some((id) => id !== own && stateOf(id) === 'R');
  } catch {
    return false;
  }
}

/** The letter of proc(5) that follows the thread's name. */
function stateOf(id: string): string {
  const stat = readFileSync(`/proc/self/task/${id}/stat`, 'latin1');
  return stat.charAt(stat.lastIndexOf(')') + 2);
}
