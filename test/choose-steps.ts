// Chooses the slow steps of a CI run: those that check the changed folders, and then those of the
// commit's part and the parts after it, as far as the budget allows. It is pure.

import { FOLDERS, type Folder } from './folders.ts';
import { BUDGET_MINUTES, CI_PARTS, SUITES } from './suites.ts';
import { partOf } from './support/rotation.ts';

/** A step that belongs to numbered parts. */
export interface PartStep {
  readonly name: string;
  readonly parts: readonly number[];
  readonly within: string | undefined;
  readonly usualMinutes: number;
}

export interface StepChoice {
  /** The commit's part, from 1. */
  readonly part: number;
  /** The keys of FOLDERS that have changes. */
  readonly folders: readonly string[];
  readonly forChanges: readonly PartStep[];
  readonly byHash: readonly PartStep[];
  /** Steps that check a changed folder, but did not fit. */
  readonly leftOut: readonly PartStep[];
}

export const PART_STEPS: readonly PartStep[] = Object.entries(SUITES).flatMap(
  ([suite, { steps }]) =>
    steps.flatMap(({ name = suite, parts, within, usualMinutes = Infinity }) =>
      typeof parts === 'string' ? [] : [{ name, parts, within, usualMinutes }],
    ),
);

/** One commit in so many is the turn of its part, even if that displaces the `first` steps. */
const LONG_TURN_EVERY = 5;

/** `skipped` steps will not run, so they get none of the budget. */
export function chooseSteps(
  commit: string,
  changedFiles: readonly string[],
  skipped: readonly string[] = [],
): StepChoice {
  const part = partOf(commit, 'steps', CI_PARTS) + 1;
  const folders = [...new Set(changedFiles.flatMap((file) => folderOf(file) ?? []))].sort();
  const rows = folders.map((folder) => FOLDERS[folder]);
  const ordered = inOrder(commit, part).filter(({ name }) => !skipped.includes(name));
  const isLongTurn = partOf(commit, 'turn', LONG_TURN_EVERY) === 0;
  const relevant = ordered.filter(({ name }) =>
    rows.some(({ first = [], steps }) => first.includes(name) || steps.includes(name)),
  );
  const chosen: PartStep[] = [];
  for (const step of new Set([
    ...firstOf(relevant, rows, part, isLongTurn),
    ...relevant,
    ...ordered,
  ])) {
    if (minutesOf([...chosen, step]) <= BUDGET_MINUTES) chosen.push(step);
  }
  return {
    part,
    folders,
    forChanges: chosen.filter((step) => relevant.includes(step)),
    byHash: chosen.filter((step) => !relevant.includes(step)),
    leftOut: relevant.filter((step) => !chosen.includes(step)),
  };
}

export function minutesOf(steps: readonly PartStep[]): number {
  return steps.reduce((sum, { usualMinutes }) => sum + usualMinutes, 0);
}

function folderOf(file: string): string | undefined {
  return Object.keys(FOLDERS)
    .filter((folder) => `${file}/`.startsWith(`${folder}/`))
    .sort((a, b) => b.length - a.length)[0];
}

/** The steps of `part`, and then those of the following parts. The hash orders each part. */
function inOrder(commit: string, part: number): readonly PartStep[] {
  const distanceOf = ({ parts }: PartStep): number =>
    Math.min(...parts.map((each) => (each - part + CI_PARTS) % CI_PARTS));
  const lotOf = ({ name }: PartStep): number => partOf(commit, name, 2 ** 32);
  return PART_STEPS.toSorted((a, b) => distanceOf(a) - distanceOf(b) || lotOf(a) - lotOf(b));
}

/**
 * The steps that go ahead of the hash's order. Long steps must still get their turn, so those that
 * need over half of the budget yield on a long turn, and others to their `within` in its part.
 */
function firstOf(
  relevant: readonly PartStep[],
  rows: readonly Folder[],
  part: number,
  isLongTurn: boolean,
): readonly PartStep[] {
  const first = relevant.filter(({ name }) => rows.some((row) => row.first?.includes(name)));
  if (minutesOf(first) > BUDGET_MINUTES / 2) return isLongTurn ? [] : first;
  const due = relevant.filter(({ parts }) => parts.includes(part));
  return first.filter(({ within }) => !due.some(({ name }) => name === within));
}
