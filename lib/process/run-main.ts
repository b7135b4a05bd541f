// Starts a program, in place of the top-level await that a CommonJS bundle lacks.

import { NODE_MAJOR } from './limits.ts';
import { printErrorLine } from './output.ts';

/** Node's own exit code for a top-level await that never settled. */
const EXIT_UNSETTLED = 13;

/**
 * A program that runs out of work before `main` has settled does not report success. On an older
 * Node.js it does not begin, because npm only warns of `engines` when it installs a package.
 */
export function runMain(main: () => Promise<unknown>): void {
  if (Number.parseInt(process.versions.node, 10) < NODE_MAJOR) {
    const found = `${process.execPath} is v${process.versions.node}`;
    printErrorLine(`Error: etcd-ts needs Node.js ${NODE_MAJOR} or newer, and ${found}`);
    process.exitCode = 1;
    return;
  }
  const reportUnsettled = (): void => {
    process.exitCode ??= EXIT_UNSETTLED;
  };
  process.once('beforeExit', reportUnsettled);
  void main().finally(() => process.off('beforeExit', reportUnsettled));
}
