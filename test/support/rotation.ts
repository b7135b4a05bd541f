// Chooses the share of a long list that a run takes. The commit's hash picks one of several equal
// shares, and items that changed in the hours before the commit are added. CI_FULL=1 takes the
// whole list.

import { createHash } from 'node:crypto';
import { printLine } from '../../lib/process/output.ts';
import { ROOT } from './paths.ts';
import { run } from './run.ts';

/** Longer than the work that arrives at once, and its tests, take. */
const NEW_HOURS = 6;

export interface Item {
  readonly name: string;
  /** Its definition in one of the list's files: an item is new where this text was not before. */
  readonly text: string;
}

export interface List {
  /** In words: "scenarios". */
  readonly title: string;
  readonly items: readonly Item[];
  readonly parts: number;
  /** Where the definitions are, from the root of the repository. */
  readonly files: readonly string[];
}

/** The names of the items that this run takes. Says which part it is and how to run all. */
export async function chooseToday(list: List): Promise<ReadonlySet<string>> {
  const { title, items, parts, files } = list;
  const names = items.map(({ name }) => name);
  if (process.env['CI_FULL'] === '1') return new Set(names);
  const commit = await headCommit();
  const part = partOf(commit, title, parts);
  const fresh = newNames(items, await textsBefore(files));
  const chosen = choosePart(names, { part, parts, fresh });
  const which = `part ${part + 1} of ${parts}, by commit ${commit.slice(0, 10)}`;
  const added = fresh.length === 0 ? '' : `, with ${fresh.length} new`;
  printLine(`${title}: ${chosen.size} of ${names.length} (${which}${added}); CI_FULL=1 runs all`);
  printLine(`${title}: ${[...chosen].join(', ')}`);
  return chosen;
}

/** Which part a commit runs, from 0. The title keeps lists from always meeting the same part. */
export function partOf(commit: string, title: string, parts: number): number {
  const digest = createHash('sha256').update(`${commit} ${title}`).digest();
  return Number(digest.readBigUInt64LE() % BigInt(parts));
}

export interface Choice {
  readonly part: number;
  readonly parts: number;
  /** Names that are in every part. Of these no more are added than one part has. */
  readonly fresh: readonly string[];
}

/** Every so many-th name, so that neighbours, which are alike, are in different parts. */
export function choosePart(
  names: readonly string[],
  { part, parts, fresh }: Choice,
): ReadonlySet<string> {
  const sizeMax = Math.ceil(names.length / parts);
  return new Set([
    ...names.filter((_, index) => index % parts === part),
    ...fresh.slice(0, sizeMax),
  ]);
}

/** Items whose text was in none of the files. Where no earlier files are known, none is new. */
export function newNames(items: readonly Item[], before: readonly string[]): readonly string[] {
  if (before.length === 0) return [];
  const isNew = ({ text }: Item): boolean => !before.some((old) => old.includes(text));
  return items.filter(isNew).map(({ name }) => name);
}

/** The hash of the present commit; empty outside a repository. */
export function headCommit(): Promise<string> {
  return git('rev-parse', 'HEAD');
}

/** The files that changed in the hours before the present commit; empty without a history. */
export async function changedFiles(): Promise<readonly string[]> {
  const before = await commitBefore();
  if (before === '') return [];
  // Without --no-renames, the folder that a file has left would be missing.
  const names = await git(
    'diff',
    '--name-only',
    '--no-renames',
    '--relative',
    '-z',
    before,
    'HEAD',
  );
  return names.split('\0').filter((name) => name !== '');
}

/** The last commit that is NEW_HOURS older than the present one; empty if there is none. */
async function commitBefore(): Promise<string> {
  const seconds = Number(await git('show', '--no-patch', '--format=%ct', 'HEAD'));
  const limit = `--before=${seconds - NEW_HOURS * 3600}`;
  return await git('rev-list', '--max-count=1', '--first-parent', limit, 'HEAD');
}

/** The files as they were in that commit; empty without a history. */
async function textsBefore(files: readonly string[]): Promise<readonly string[]> {
  const before = await commitBefore();
  if (before === '') return [];
  return await Promise.all(
    files.map(async (file) => `${await git('show', `${before}:./${file}`)}\n`),
  );
}

/** What git says, empty where it has no answer: a copy without history runs a part as well. */
async function git(...args: readonly string[]): Promise<string> {
  // The repository may be somebody else's: a checkout made for root.
  const result = await run('git', ['-c', 'safe.directory=*', ...args], { cwd: ROOT }).catch(
    () => undefined,
  );
  return result?.code === 0 ? result.stdout.trimEnd() : '';
}
