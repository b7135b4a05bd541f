// Goal: CI runs the simulations and tables of the code that changed. A failure means that a change
// could land without them.
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { slowFilesFor } from './slow-files.ts';

const TABLE = 'test/operator-sim/outcomes/outcomes.slow.test.ts';
const HISTORIES = 'test/operator-sim/platform.slow.test.ts';
const SIMULATION = 'test/sim/any.slow.test.ts';

it.each([
  [['operator/specs/pdb.ts'], [TABLE]],
  [['test/operator-sim/outcomes/outcomes.txt'], [TABLE]],
  [
    ['operator/reconcile/plan.ts', 'server/raft/core.ts'],
    [TABLE, HISTORIES, SIMULATION],
  ],
  [['docs/operator/README.md'], []],
])('a change of %j runs %j', (changed, expected) => {
  expect(existsSync(TABLE)).toBe(true);
  expect(slowFilesFor(changed, [TABLE, HISTORIES, SIMULATION])).toEqual(expected);
});
