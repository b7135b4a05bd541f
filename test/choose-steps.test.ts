// Goal: CI runs the steps that check what has changed, within its budget, and starves none. Method:
// the choice for made-up commits. A failure means a change that lands untested, or a run that is
// too long.
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { chooseSteps, minutesOf, PART_STEPS, type PartStep } from './choose-steps.ts';
import { FOLDERS } from './folders.ts';
import { BUDGET_MINUTES, CI_PARTS } from './suites.ts';

const COMMITS = Array.from({ length: 600 }, (_, index) => `commit ${index}`);
const EVERYTHING = Object.keys(FOLDERS);

const namesOf = (steps: readonly PartStep[]): string[] => steps.map(({ name }) => name);
const stepsOf = (part: number): PartStep[] =>
  PART_STEPS.filter(({ parts }) => parts.includes(part));

function runsOf(changed: readonly string[]): string[][] {
  return COMMITS.map((commit) => {
    const { forChanges, byHash } = chooseSteps(commit, changed);
    expect(minutesOf([...forChanges, ...byHash])).toBeLessThanOrEqual(BUDGET_MINUTES);
    return namesOf([...forChanges, ...byHash]);
  });
}

it('the table of folders has folders that exist, a folder for every step, and parts that fit the budget', () => {
  expect(EVERYTHING.filter((path) => !existsSync(path))).toEqual([]);
  const named = Object.values(FOLDERS).flatMap(({ first = [], steps }) => [...first, ...steps]);
  expect(new Set(named)).toEqual(new Set(namesOf(PART_STEPS)));
  for (let part = 1; part <= CI_PARTS; part++) {
    expect(minutesOf(stepsOf(part)), `part ${part}`).toBeLessThanOrEqual(BUDGET_MINUTES);
  }
});

it('runs the simulator for a change to Raft', () => {
  for (const names of runsOf(['server/raft/raft.ts', 'docs/disks.md', 'CHANGELOG.md'])) {
    expect(names).toContain('sim');
  }
});

it('runs procedures for a change to the operator, and its other steps in turn', () => {
  const runs = runsOf(['operator/reconcile/plan.ts']);
  const others = runs.filter((names) => !names.includes('procedures'));
  expect(new Set(others.flat())).toEqual(new Set(['nodes']));
  expect(others.length).toBeLessThan(COMMITS.length / 8);
  expect(runs.flat()).toEqual(expect.arrayContaining([...FOLDERS['operator'].steps]));
});

it('takes the longest folder of a file, and fills the remaining time', () => {
  const changed = ['server/console/api.ts', 'server/http2/a.ts', 'operators', 'LICENSE'];
  expect(chooseSteps('a', changed).folders).toEqual(['server/console', 'server/http2']);
  const { forChanges, byHash, leftOut } = chooseSteps('a', ['console/main.tsx']);
  expect([namesOf(forChanges), leftOut]).toEqual([['console'], []]);
  expect(minutesOf(byHash)).toBeGreaterThan(BUDGET_MINUTES / 2);
});

it('runs the simulator and procedures when both Raft and the operator have changed', () => {
  const runs = runsOf(['server/raft/core.ts', 'operator/reconcile/plan.ts']);
  const both = runs.filter((names) => names.includes('sim') && names.includes('procedures'));
  expect(both.length).toBeGreaterThan(0.75 * COMMITS.length);
});

it('gives no time to a skipped step', () => {
  for (const commit of COMMITS) {
    const { forChanges, byHash } = chooseSteps(commit, ['operator/cli/main.ts'], ['nodes']);
    expect(namesOf(forChanges)).toContain('procedures');
    expect(namesOf([...forChanges, ...byHash])).not.toContain('nodes');
  }
});

it('runs every step in time when everything has changed', () => {
  expect(new Set(runsOf(EVERYTHING).flat())).toEqual(new Set(namesOf(PART_STEPS)));
});

it("runs the commit's part, and in time every step, when nothing has changed", () => {
  const runs = runsOf([]);
  for (const [index, commit] of COMMITS.entries()) {
    const { part } = chooseSteps(commit, []);
    expect(runs[index]).toEqual(expect.arrayContaining(namesOf(stepsOf(part))));
  }
  expect(new Set(runs.flat())).toEqual(new Set(namesOf(PART_STEPS)));
});

it('names what did not fit, whatever the order of the files', () => {
  const choice = chooseSteps('a', EVERYTHING);
  expect([...choice.forChanges, ...choice.leftOut]).toHaveLength(PART_STEPS.length);
  expect(chooseSteps('a', EVERYTHING.toReversed())).toEqual(choice);
});
