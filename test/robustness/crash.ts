// The suite of crashes and damage. CRASH_ROUNDS sets the number of kills, and the argument `kills`
// runs nothing else.

import { printLine } from '../../lib/process/output.ts';
import { seedOr } from '../support/seeds.ts';
import { Tally } from '../support/tally.ts';
import { runCheckpoints } from './checkpoints.ts';
import { CrashLoop, type CrashLoopOptions } from './crash-loop.ts';
import { runDamage } from './damage.ts';
import { runLostFiles } from './lost-files.ts';

const ROUNDS = Number(process.env['CRASH_ROUNDS'] ?? 50);
const SEED = seedOr(Date.now() % 1_000_000);

const tally = new Tally('crashes');
printLine(`CRASH_ROUNDS=${ROUNDS} SEED=${SEED}`);

if (ROUNDS > 0) await crashLoops();
// Checkpoints mostly wait for the next one to be written.
if (process.argv[2] !== 'kills') await Promise.all([damages(), runCheckpoints(tally, SEED)]);
await tally.finish();

async function damages(): Promise<void> {
  await runDamage(tally, SEED);
  await runLostFiles(tally, SEED);
}

async function crashLoops(): Promise<void> {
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

async function loop(options: CrashLoopOptions): Promise<void> {
  await tally.tell(options.name, (steps) => CrashLoop.run(options, steps));
}
