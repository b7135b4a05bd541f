// Reports tests that passed only on a second try, in the format that `.ci/run` repeats at its end.

import { relative } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';
import { printLine } from '../../lib/process/output.ts';
import { ROOT } from './paths.ts';

export class FlakyReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const module of modules) {
      for (const test of module.children.allTests()) {
        if (test.diagnostic()?.flaky !== true) continue;
        printLine(`flaky: ${relative(ROOT, module.moduleId)}: ${test.fullName}`);
        for (const error of test.result().errors ?? []) printLine(error.stack ?? error.message);
      }
    }
  }
}
