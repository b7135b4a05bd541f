// The procedures and faults that run on the nodes beside examples and life cycles.
import { EARLIER_RELEASES } from '../../support/releases.ts';
import { runRollBack } from './roll-back.ts';
import { runUsedVolumes } from './used-volumes.ts';
import type { Workspace } from './workspace.ts';

export interface Job {
  readonly name: string;
  readonly title: string;
  readonly run: (space: Workspace) => Promise<string>;
  /** It replaces the operator, or acts on all namespaces. */
  readonly isAlone?: true;
}

export const PROCEDURES: readonly Job[] = [
  { name: 'used-volumes', title: 'are refused and left unchanged', run: runUsedVolumes },
  ...EARLIER_RELEASES.map(
    (release): Job => ({
      name: `back-to-${release}`,
      title: 'and forward again, by the manual',
      run: (space) => runRollBack(space, release),
      isAlone: true,
    }),
  ),
];
