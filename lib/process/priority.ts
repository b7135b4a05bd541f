// Lowers the scheduling priority of background work, where the system allows it.
import { readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

/** Never fails. On Linux, `pid` may be a thread's, and 0 means the calling thread. */
export function lowerPriority(pid: number, steps: number): void {
  try {
    if (mayBeKilledForIt()) return;
    setPriority(pid, Math.min(getPriority(pid) + steps, constants.priority.PRIORITY_LOW));
  } catch {
    // The work then runs at the normal priority.
  }
}

/**
 * systemd's SystemCallFilter kills a process for a forbidden call, and a filter cannot be queried.
 * The filters of container runtimes, under which a member is process 1, return an error instead.
 */
function mayBeKilledForIt(): boolean {
  if (process.platform !== 'linux' || process.pid === 1) return false;
  return /^Seccomp:\s*[12]/m.test(readFileSync('/proc/self/status', 'utf8'));
}
