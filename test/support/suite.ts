// Runs a slow suite that is a list of parts. Arguments name parts or groups of them, `all` takes
// every part, and `--list` prints their names. Without arguments, the commit chooses a share.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { ROOT } from './paths.ts';
import { chooseToday } from './rotation.ts';
import { Tally } from './tally.ts';

export interface Part {
  readonly name: string;
  readonly run: (tally: Tally) => Promise<unknown>;
  /** Further names that choose it, which other parts may share. */
  readonly groups?: readonly string[];
  /** It measures time, so it runs first and by itself. */
  readonly isAlone?: boolean;
  /** It is in every share while this file has recent changes. */
  readonly file?: string;
}

export interface Suite {
  readonly title: string;
  readonly parts: readonly Part[];
  /** How many parts run side by side. */
  readonly lanes?: number;
  /** Into how many shares the commits divide the parts. */
  readonly shares?: number;
  /** 0 if no check may be tried again. */
  readonly secondTriesMax?: number;
  /** Prepares what the parts need, runs them, and cleans up. */
  readonly around?: (tally: Tally, runParts: () => Promise<void>) => Promise<unknown>;
}

/** Ends the process, since clients may keep it alive with their reconnects. */
export async function runSuite(suite: Suite): Promise<never> {
  const parts = await chosenParts(suite);
  const tally = new Tally(suite.title, suite.secondTriesMax);
  const runParts = async (): Promise<void> => {
    for (const part of parts) if (part.isAlone === true) await part.run(tally);
    const others = parts.filter(({ isAlone }) => isAlone !== true);
    await inLanes(others, suite.lanes ?? 1, (part) => part.run(tally));
    await tally.runAgain();
  };
  await (suite.around === undefined ? runParts() : suite.around(tally, runParts));
  await tally.finish();
  return process.exit();
}

/** Works through `items` in their order, at most `lanes` at a time. */
export async function inLanes<T>(
  items: readonly T[],
  lanes: number,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const shared = items.values();
  const lane = async (): Promise<void> => {
    for (const item of shared) await work(item);
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

/** Exits after `--list`, or if the command line names an unknown part. */
export async function chosenParts(suite: Suite): Promise<readonly Part[]> {
  const args = process.argv.slice(2);
  const { title, parts, shares = 1 } = suite;
  const names = parts.map(({ name }) => name);
  if (args.includes('--list')) {
    printLine(names.join('\n'));
    process.exit(0);
  }
  const words = args.filter((word) => !word.startsWith('--'));
  const isNamed = ({ name, groups = [] }: Part, word: string) =>
    ['all', name, ...groups].includes(word);
  const unknown = words.find((word) => !parts.some((part) => isNamed(part, word)));
  if (unknown !== undefined) {
    printErrorLine(`${title} has no part "${unknown}"; choose from: ${names.join(' ')}`);
    process.exit(2);
  }
  if (words.length > 0) return parts.filter((part) => words.some((word) => isNamed(part, word)));
  if (shares === 1) return parts;
  const textOf = (file?: string) => (file ? readFileSync(join(ROOT, file), 'utf8').trimEnd() : '');
  const items = parts.map(({ name, file }) => ({ name, text: textOf(file) }));
  const files = parts.flatMap(({ file }) => file ?? []);
  const today = await chooseToday({ title, items, parts: shares, files });
  return parts.filter(({ name }) => today.has(name));
}
