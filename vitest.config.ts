// Owns how the tests run: sources directly, bounded time, one report per suite.
import { availableParallelism } from 'node:os';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { UnsteadyReporter } from './test/support/unsteady-reporter.ts';

/**
 * Tests of code without state of its own share their processes: a process for each file would take
 * half a second of the processor, which is more than most of them need. The two left out
 * measure the memory of their process.
 */
const SHARING: string[] = [
  'test/server/{raft,lease,alarm,mvcc,apply,http,http2,node,config}/**/!(key-index-memory|sender-memory).test.ts',
  'test/lib/{base,proto}/**/*.test.ts',
  'test/{operator,charts,bench,scripts,scenario,property}/**/*.test.ts',
];

/**
 * Tests that start programs and wait for them. On a machine that is busy with other things one may
 * fail for a reason that is not in the program: it is played once more, and told as unsteady.
 */
const PROCESSES: string[] = [
  'test/{client,ctl,docs}/**/*.test.ts',
  'test/lib/{bucket,process}/**/*.test.ts',
  'test/server/{cli,member}/**/*.test.ts',
  'test/operator/{kubectl,member}/**/*.test.ts',
  'test/server/{testing,embed}/**/*.test.ts',
];

const config: ViteUserConfig = defineConfig({
  test: {
    // Only what hangs ends by these: a machine with other work takes ten times as long.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 120_000, interval: 20 } },
    pool: 'forks',
    setupFiles: ['test/support/property-seed.ts'],
    // Unasked, one processor stays idle. Many files wait for programs they started: one more.
    maxWorkers: availableParallelism() + 1,
    reporters: ['default', new UnsteadyReporter()],
    projects: [
      {
        extends: true,
        test: { name: 'sharing', include: SHARING, exclude: PROCESSES, isolate: false },
      },
      { extends: true, test: { name: 'processes', include: PROCESSES, retry: 1 } },
      {
        extends: true,
        test: {
          name: 'alone',
          include: ['test/**/*.test.ts'],
          exclude: [...SHARING, ...PROCESSES],
        },
      },
    ],
  },
});

// vitest reads the default export of its configuration file: the one place where the rule bends.
export default config;
