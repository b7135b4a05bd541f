// The suite of crashes and damage. CRASH_ROUNDS sets the number of kills.

import { printLine } from '../../lib/process/output.ts';
import { seedOr } from '../support/seeds.ts';
import { runSuite } from '../support/suite.ts';
import type { Tally } from '../support/tally.ts';
import { runCheckpoints } from './checkpoints.ts';
import { CrashLoop, type CrashLoopOptions } from './crash-loop.ts';
import { runDamage } from './damage.ts';
import { runLostFiles } from './lost-files.ts';

const ROUNDS = Number(process.env['CRASH_ROUNDS'] ?? 50);
const SEED = seedOr(Date.now() % 1_000_000);

printLine(`CRASH_ROUNDS=${ROUNDS} SEED=${SEED}`);

await runSuite({
  title: 'crashes',
  // Checkpoints mostly wait for the next one to be written.
  lanes: 2,
  parts: [
    { name: 'kills', run: crashLoops, isAlone: true },
    { name: 'damage', run: damages },
    { name: 'checkpoints', run: (tally) => runCheckpoints(tally, SEED) },
  ],
});

async function damages(tally: Tally): Promise<void> {
  await runDamage(tally, SEED);
  await runLostFiles(tally, SEED);
}

async function crashLoops(tally: Tally): Promise<void> {
  if (ROUNDS === 0) return;
  const loop = (options: CrashLoopOptions) =>
    tally.tell(options.name, (steps) => CrashLoop.run(options, steps));
  await loop({
    name: 'kill, whole log kept',
    rounds: ROUNDS,
    seed: SEED,
    args: ['--snapshot-count=100000000'],
    valueBytes: 400,
    compactEvery: 5,
    replay: true,
  });
  await loop({
    name: 'kill, frequent snapshots',
    rounds: Math.ceil(ROUNDS / 5),
    seed: SEED + 1,
    args: ['--snapshot-count=200', '--snapshot-catchup-entries=100', '--max-wals=1'],
    valueBytes: 60_000,
    compactEvery: 3,
    replay: false,
  });
}
