// The projects that `npm test`, `npm run test:unit` and `npm run test:slow -- long` choose from.
// See test/README.md.
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { FlakyReporter } from './test/support/flaky-reporter.ts';

/** Too slow for `npm test`, or in need of a program that npm does not install. */
const SLOW = ['test/**/*.slow.test.ts'];

/** These replace modules or inspect their own process, so each gets a new one. */
const ISOLATED = [
  'test/lib/process/disk-space.test.ts',
  'test/lib/process/scheduler.test.ts',
  'test/server/listen/idle-tls-memory.test.ts',
  'test/server/listen/slow-clients.test.ts',
  'test/server/storage/rocks/flush-watch.test.ts',
  'test/server/storage/rocks/invented-links.test.ts',
  'test/server/storage/rocks/tight-flush.test.ts',
  'test/server/testing/fake-timers.test.ts',
  'test/server/http2/sender-memory.test.ts',
  'test/server/mvcc/key-index-memory.test.ts',
];

/** Code that needs no program, socket or database. */
const UNIT = [
  'test/server/{raft,lease,alarm,auth,mvcc,apply,http,http2,node,config,v2}/**/*.test.ts',
  'test/lib/{base,proto,yaml,command-line}/**/*.test.ts',
  'test/operator/{api,model,specs,reconcile}/**/*.test.ts',
  'test/scenario/raft/**/*.test.ts',
];

const COMMON = {
  // Only a test that hangs reaches these: a busy machine takes ten times as long as an idle one.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  expect: { poll: { timeout: 120_000, interval: 20 } },
  setupFiles: ['test/support/setup.ts'],
};

/** Files share their worker, and Node loads each module once. `vi.mock` does not work here. */
const SHARED = {
  ...COMMON,
  isolate: false,
  experimental: { viteModuleRunner: false, nodeLoader: false },
};

export default defineConfig({
  test: {
    // Many files wait for programs that they started.
    maxWorkers: availableParallelism() + 2,
    reporters: ['default', new FlakyReporter()],
    projects: [
      { test: { ...SHARED, name: 'unit', include: UNIT, exclude: [...SLOW, ...ISOLATED] } },
      {
        test: {
          ...SHARED,
          name: 'integration',
          include: ['test/**/*.test.ts'],
          exclude: [...UNIT, ...SLOW, ...ISOLATED],
        },
      },
      { test: { ...COMMON, name: 'isolated', include: ISOLATED } },
      { test: { ...SHARED, name: 'slow', include: SLOW } },
    ],
  },
});
