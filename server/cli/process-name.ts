// Names the process "etcd", for checks that look for it with pidof, pgrep -x or ps -C.
import { writeFileSync } from 'node:fs';

/** The flags stay on the command line, where audits such as kube-bench read them. */
export function nameProcess(args: readonly string[]): void {
  process.title = ['etcd', ...args].join(' ');
  try {
    // Linux has a separate short name, which was just set to the start of the title.
    writeFileSync('/proc/self/comm', 'etcd');
  } catch {
    // Not Linux, or /proc is not writable: the title has to do.
  }
}
