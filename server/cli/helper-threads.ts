// Lowers the priority of the threads that compile, collect garbage and write tables. They run for
// tens of milliseconds at a time, and where processors are scarce the event loop would queue behind
// them. Linux only, since a priority elsewhere is that of the whole process.

import { opendirSync, readFileSync } from 'node:fs';
import { lowerPriority } from '../../lib/process/priority.ts';
import { HELPER_PRIORITY, V8_THREAD_COUNT } from './limits.ts';

interface Thread {
  readonly id: number;
  readonly name: string;
}

/** Call once, when the store is open. Never fails. */
export function lowerHelperThreads(): void {
  const options = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  for (const { id } of helpersAmong(readThreads(), options)) lowerPriority(id, HELPER_PRIORITY);
}

/**
 * `threads` are in the order of their creation. Node 20 does not name V8's, but starts them first.
 * If `nodeOptions` change their number, they could be confused with libuv's, which sync the log.
 */
function helpersAmong(threads: readonly Thread[], nodeOptions: string): Thread[] {
  const v8Count = /--v8[-_]pool[-_]size/.test(nodeOptions) ? 0 : V8_THREAD_COUNT;
  return threads.slice(1).filter(({ name }, i) => i < v8Count || name.startsWith('rocksdb:'));
}

/** Unlike `readdirSync`, this keeps the kernel's order. Empty where /proc cannot be read. */
function readThreads(): Thread[] {
  const threads: Thread[] = [];
  try {
    const tasks = opendirSync('/proc/self/task');
    try {
      for (let task = tasks.readSync(); task !== null; task = tasks.readSync()) {
        const name = readFileSync(`/proc/self/task/${task.name}/comm`, 'utf8').trimEnd();
        threads.push({ id: Number(task.name), name });
      }
    } finally {
      tasks.closeSync();
    }
  } catch {
    // Not Linux, or a thread has just ended: the rest keeps its priority.
  }
  return threads;
}
