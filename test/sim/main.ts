// The command `npm run test:slow -- sim`: one seed or many, each run twice and compared, with a readable
// report of what failed.
import { printLine } from '../../lib/process/output.ts';
import { scriptOptions } from '../../lib/process/script-options.ts';
import { putIn } from './mutants.ts';
import { report, summary } from './report.ts';
import type { SimOptions } from './scenario.ts';

const DEFAULT_TICKS = 3000;

const USAGE = `Runs clusters with simulated machines, network and disks, one per seed, each twice.

  npm run test:slow -- sim --seed 7 --ticks 3000 --members 3 --verbose
  npm run test:slow -- sim --seeds 1-500 --stop

  --seed N            the seed (default: 1)
  --seeds A-B         all seeds from A to B
  --ticks N           length of a run (default: ${DEFAULT_TICKS})
  --members N         size of the cluster (default: chosen by the seed)
  --minutes N         begin no further seed after this time
  --once              run each seed once, without comparing two runs
  --repeat-every N    run only every Nth seed twice
  --stop              end at the first failure
  --plots             only faults that wait for their moment (plots.ts)
  --mild              only one or two mild faults at a time (default: a quarter of the seeds)
  --archive           members archive their log, and it is restored after every change
  --disks             disks and the quota are small, and fill up
  --quotas            prefixes have quotas, which change all the time
  --users             authentication is on, and permissions change all the time
  --priorities        members have leader priorities
  --mutant NAME       put in a deliberate error (mutants.ts)
  --verbose, --logs   print each step, or the logs of the members
  --quiet             print failures only`;

async function main(): Promise<number> {
  const values = scriptOptions(USAGE, {
    seed: { type: 'string' },
    seeds: { type: 'string' },
    ticks: { type: 'string' },
    members: { type: 'string' },
    once: { type: 'boolean' },
    'repeat-every': { type: 'string' },
    minutes: { type: 'string' },
    verbose: { type: 'boolean' },
    logs: { type: 'boolean' },
    quiet: { type: 'boolean' },
    stop: { type: 'boolean' },
    plots: { type: 'boolean' },
    mild: { type: 'boolean' },
    archive: { type: 'boolean' },
    disks: { type: 'boolean' },
    quotas: { type: 'boolean' },
    users: { type: 'boolean' },
    priorities: { type: 'boolean' },
    mutant: { type: 'string' },
  });
  if (values.mutant !== undefined) putIn(values.mutant);
  const { simulate } = await import('./simulate.ts');
  const [from, to] = seedRange(values.seeds ?? values.seed ?? '1');
  const crashPoints = new Map<string, number>();
  const repeatEvery = Number(values['repeat-every'] ?? '1');
  const endMs = Date.now() + Number(values.minutes ?? 'Infinity') * 60_000;
  let failures = 0;
  let run = 0;
  for (let seed = from; seed <= to; seed++) {
    const options: SimOptions = {
      seed,
      ticks: Number(values.ticks ?? DEFAULT_TICKS),
      members: values.members === undefined ? undefined : Number(values.members),
      plots: values.plots,
      mild: values.mild,
      archive: values.archive,
      disks: values.disks,
      quotas: values.quotas,
      users: values.users,
      priorities: values.priorities,
    };
    const startUs = cpuUs();
    const print = (text: string): void => printLine(text);
    const result = await simulate(options, {
      echo: values.verbose === true ? print : undefined,
      echoLog: values.logs === true ? print : undefined,
    });
    const tookMs = (cpuUs() - startUs) / 1000;
    const isOnce = values.once === true || run % repeatEvery !== 0;
    const repeated = isOnce ? undefined : await simulate(options);
    run++;
    const problem = report(options, result, repeated);
    if (problem !== undefined) {
      failures++;
      printLine(problem);
    }
    if (values.quiet !== true) printLine(summary(result, tookMs));
    for (const [name, count] of result.world.stats.crashPoints) {
      crashPoints.set(name, (crashPoints.get(name) ?? 0) + count);
    }
    if ((failures > 0 && values.stop === true) || Date.now() >= endMs) break;
  }
  if (to > from) {
    for (const [name, count] of [...crashPoints].sort()) printLine(`crashed ${name}: ${count}`);
    printLine(`${run} seeds, ${failures} failed`);
  }
  return failures === 0 ? 0 : 1;
}

/** Time of the processor, which says more than the clock on a busy machine. */
function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

function seedRange(text: string): [number, number] {
  const [from = '1', to = from] = text.split('-');
  return [Number(from), Number(to)];
}

process.exitCode = await main();
