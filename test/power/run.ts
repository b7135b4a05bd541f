// The suite of power cuts. README.md has its parts and variables.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { Prng } from '../../lib/base/prng.ts';
import { printLine } from '../../lib/process/output.ts';
import { InvariantViolation, invariant } from '../support/failure.ts';
import type { FileSystemName } from '../support/loop-disk.ts';
import { seedOr } from '../support/seeds.ts';
import { inLanes, runSuite } from '../support/suite.ts';
import type { Tally } from '../support/tally.ts';
import { TIED } from '../support/tied.ts';
import { NEEDED_SYNCS, PROMISES } from './promises.ts';
import { ROUNDS, type Round } from './rounds.ts';
import { Site } from './site.ts';

const CUTS = Number(process.env['POWER_CUTS'] ?? 100);
const MEMBERS = ([1, 3] as const).find((size) => `${size}` === process.env['POWER_MEMBERS']);
const SEED = seedOr(1);
const LANES = 2;
const BOTH = ['ext4', 'xfs'] as const;

// The mounts of a private namespace end with its last process, however that ends.
if (process.env['POWER_NAMESPACE'] === undefined) {
  const node = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const [program = '', ...args] = [...TIED, 'unshare', '--mount', '--propagation=private', ...node];
  const env = { ...process.env, POWER_NAMESPACE: 'private' };
  const [code] = await once(spawn(program, args, { env, stdio: 'inherit' }), 'exit');
  process.exit(code ?? 1);
}

await runSuite({
  title: 'power cuts',
  // Nobody should have to try again after a power cut.
  secondTriesMax: 0,
  parts: [
    { name: 'missing-syncs', groups: ['short'], run: missingSyncs },
    ...Object.entries(PROMISES).map(([name, story]) => ({
      name,
      groups: name === 'torn-manifest' ? ['promises'] : ['promises', 'short'],
      run: (tally: Tally) =>
        inLanes(BOTH, LANES, (on) => tally.run(`${name} on ${on}`, () => tell(story, on))),
    })),
    { name: 'random', groups: ['short'], run: randomCuts },
  ],
});

async function tell(
  story: Round,
  fileSystem: FileSystemName,
  skippedSyncs?: string,
): Promise<string> {
  const plan = { seed: SEED, size: 1, hasWalDisk: true, fileSystem, ...story } as const;
  return await Site.run(skippedSyncs === undefined ? plan : { ...plan, skippedSyncs }, story.run);
}

/** Proves the method: a story that passes with all syncs must fail without one of them. */
async function missingSyncs(tally: Tally): Promise<void> {
  await inLanes(Object.entries(NEEDED_SYNCS), LANES, ([what, [story, paths]]) =>
    tally.run(`notices a missing sync of ${what}`, async () => {
      const failure = await tell(PROMISES[story], 'xfs', paths).catch((error: Error) => error);
      invariant(failure instanceof Error, `${story} passes without the syncs of ${paths}`);
      if (!(failure.cause instanceof InvariantViolation)) throw failure;
      rmSync(/data and logs are in (\S+)$/.exec(failure.message)?.[1] ?? '', { recursive: true });
      return failure.cause.message.split('\n')[0]?.slice(0, 100);
    }),
  );
}

/** The seed of a round fixes its kind and its choices, but not its timing. */
async function randomCuts(tally: Tally): Promise<void> {
  const counts = new Map<string, number>();
  let [seed, total] = [SEED, 0];
  const kinds = Object.entries(ROUNDS).filter(
    ([, { size }]) => (size ?? MEMBERS) === (MEMBERS ?? size),
  );
  const lane = async (): Promise<void> => {
    while (total < CUTS && tally.failed === 0) {
      const [name, round] = kinds[seed % kinds.length] as [string, Round];
      const prng = new Prng(seed);
      const fileSystem = prng.chance(0.5) ? 'xfs' : prng.chance(0.7) ? 'ext4' : 'ext4-writeback';
      const onCut = (scope: string): void => {
        counts.set(`${fileSystem}, ${scope}`, (counts.get(`${fileSystem}, ${scope}`) ?? 0) + 1);
        total++;
      };
      const size = MEMBERS ?? (prng.chance(0.3) ? 3 : 1);
      const hasWalDisk = prng.chance(0.5);
      const plan = { seed: seed++, size, hasWalDisk, fileSystem, onCut, ...round } as const;
      const title = `${name} with SEED=${plan.seed}: ${plan.size} on ${fileSystem}`;
      await tally.run(title, () => Site.run(plan, round.run));
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  for (const [scope, count] of [...counts].sort()) printLine(`cuts on ${scope}: ${count}`);
}
