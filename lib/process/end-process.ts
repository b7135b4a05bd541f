// Ends or restarts this process without waiting for its threads, which may hang on a disk.

import { cLibrary } from './c-library.ts';

const F_SETFD = 2;

/** Works from any thread. `process.exit` would join the thread pool. */
export function exitNow(code: number): void {
  try {
    cLibrary().exit(code);
  } catch {
    process.kill(process.pid, 'SIGKILL');
  }
}

/**
 * Runs this program again under the same process ID. Where that is not possible it exits, for a
 * supervisor to start it.
 */
export function restartProcess(): void {
  try {
    const library = cLibrary();
    // Node marks even the standard streams as close-on-exec.
    for (const fd of [0, 1, 2]) library.fcntl(fd, F_SETFD, 0);
    const { execPath, execArgv, argv } = process;
    library.execv(execPath, [execPath, ...execArgv, ...argv.slice(1), null]);
  } finally {
    process.exit(1);
  }
}
