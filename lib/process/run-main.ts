// Replaces top-level await in programs that are bundled as CommonJS.

/** Node's own exit code for a top-level await that never settled. */
const EXIT_UNSETTLED = 13;

/** A program that runs out of work before `main` has settled does not report success. */
export function runMain(main: () => Promise<unknown>): void {
  const reportUnsettled = (): void => {
    process.exitCode ??= EXIT_UNSETTLED;
  };
  process.once('beforeExit', reportUnsettled);
  void main().finally(() => process.off('beforeExit', reportUnsettled));
}
