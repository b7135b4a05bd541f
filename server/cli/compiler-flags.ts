// Makes V8 compile hot code sooner. With its defaults, a member that gets a hundred requests a
// second runs the interpreter's and the baseline code for minutes. The threshold of the last tier
// stays, so a busy member ends with the same code.

import { setFlagsFromString } from 'node:v8';

/** The flags for V8 14. Names change between versions, and V8 prints an error for unknown ones. */
const FLAGS_OF_V8_14: readonly string[] = [
  '--invocation-count-for-feedback-allocation=1',
  '--no-baseline-batch-compilation',
  '--invocation-count-for-maglev=30',
  '--minimum-invocations-after-ic-update=20',
];

export function setCompilerFlags(): void {
  if (!process.versions.v8.startsWith('14.')) return;
  for (const flag of FLAGS_OF_V8_14) setFlagsFromString(flag);
}
