// Finds the published figures that another release produced.

import type { RowResult } from './results.ts';
import { OURS } from './systems.ts';

/** Pages with a table that `--publish` does not write. Each says "measured on etcd-ts X.Y.Z". */
export const MEASURED_PAGES: readonly string[] = [
  'docs/evidence.md',
  'docs/large-stores.md',
  'docs/operator/fleet.md',
  'docs/sizing.md',
];

const STATED = /measured\s+on\s+etcd-ts\s+(\d+\.\d+\.\d+)/gi;

/** One line for each stale row or statement. A prerelease counts as its release. */
export function staleFigures(
  release: string,
  results: readonly Pick<RowResult, 'row' | 'runs'>[],
  pages: ReadonlyMap<string, string>,
): string[] {
  const [wanted] = release.split('-');
  const judge = (place: string, versions: readonly (string | undefined)[]): string[] =>
    [...new Set(versions.length === 0 ? [undefined] : versions)]
      .filter((version) => version !== wanted)
      .map((version) => `${place}: ${version ? `measured on ${version}` : 'names no release'}`);
  const ours = new RegExp(`^${OURS} (\\d+\\.\\d+\\.\\d+)`);
  return [
    ...results.flatMap(({ row, runs }) =>
      judge(
        `the row ${row}`,
        runs.map(({ programs }) => ours.exec(programs)?.[1]),
      ),
    ),
    ...[...pages].flatMap(([path, text]) =>
      judge(
        path,
        [...text.matchAll(STATED)].map((match) => match[1]),
      ),
    ),
  ];
}
