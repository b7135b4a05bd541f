// Goal: the Raft log of a running member gives way as its indexes grow, and gets the room back.

import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { memoryBudgetOf } from '../../../lib/base/memory-budget.ts';
import { startMemoryDuties } from '../../../server/member/duties/memory-duties.ts';

const MIB = 2 ** 20;

it('changes the shares that the log reads, in both directions', () => {
  const { raftLogBytes, catchUpBytes } = memoryBudgetOf(1024 * MIB);
  const index = { memoryBytes: 0 };
  let look = () => undefined;
  const member = {
    config: { memoryLimitBytes: 1024 * MIB, dataDir: import.meta.dirname, quotaBackendBytes: 1 },
    host: { scheduler: { every: (_, task) => (look = task) } },
    storage: { files: { backend: { memoryBytes: () => 0 } } },
    store: { index },
    logShares: { raftLogBytes, catchUpBytes },
  };
  const { logShares } = member;
  startMemoryDuties(member, SILENT_LOGGER);
  expect(logShares).toEqual({ raftLogBytes, catchUpBytes });
  index.memoryBytes = 800 * MIB;
  look();
  expect(logShares.raftLogBytes).toBeLessThan(raftLogBytes);
  expect(logShares.catchUpBytes).toBeLessThan(catchUpBytes);
  index.memoryBytes = 0;
  look();
  expect(logShares).toEqual({ raftLogBytes, catchUpBytes });
});
