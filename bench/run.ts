// Owns the comparison of our server with etcd: `npm run bench -- [options]`. Rounds alternate
// between the programs, each on a new cluster, the load generator in a process of its own.

import { messageOf } from '../process/message-of.ts';
import { printErrorLine, printLine } from '../process/output.ts';
import type { LoadReport } from './load/load.ts';
import { comparisonsOf, comparisonText, findFailures } from './runner/baseline.ts';
import { describeRun, rootDirectory } from './runner/environment.ts';
import type { Experiment } from './runner/experiments.ts';
import { runLoad } from './runner/load-process.ts';
import { publish } from './runner/publish.ts';
import { renderMeasured } from './runner/report.ts';
import { type RowName, resultsOf } from './runner/results.ts';
import { createSamples, type Samples } from './runner/samples.ts';
import type { Scenario } from './runner/scenarios.ts';
import { Cluster } from './runner/server-processes.ts';
import { commandText, readSettings, type Settings } from './runner/settings.ts';
import { OURS, type System } from './runner/systems.ts';

const WARMING = ['txn-mixed', '--conns', '100', '--clients', '1000'];
/**
 * One client goes other ways, a thousand times more slowly: half a second of it compiles nothing.
 */
const LONE_WARMING = ['put', '--conns', '1', '--clients', '1'];

/** The programs in an order that changes from round to round, so that none always comes last. */
function orderOf(systems: readonly System[], round: number): readonly System[] {
  const first = round % systems.length;
  return [...systems.slice(first), ...systems.slice(0, first)];
}

function scenariosOf(settings: Settings, members: number): readonly Scenario[] {
  return settings.scenarios.filter(({ isSingleOnly }) => members === 1 || isSingleOnly !== true);
}

async function runRounds(settings: Settings, members: number, samples: Samples): Promise<void> {
  for (let round = 0; round < settings.rounds; round++) {
    const scenarios =
      settings.isComparing && round > 0
        ? stillWorse(settings, members, samples)
        : settings.scenarios;
    if (scenarios.length === 0) return;
    for (const system of orderOf(settings.systems, round)) {
      await runRound({ ...settings, scenarios }, members, system, samples);
      printErrorLine(`${elapsedText()}: round ${round + 1}, ${members} member(s), ${system.name}`);
    }
  }
}

/** One good round clears a load: a further round ends after the last load that has had none. */
function stillWorse(settings: Settings, members: number, samples: Samples): Scenario[] {
  const worse = comparisonsOf(samples).filter(({ isWorse }) => isWorse);
  const last = settings.scenarios.findLastIndex(({ name }) =>
    worse.some(({ target }) => target.row === `${name}/${members}`),
  );
  return settings.scenarios.slice(0, last + 1);
}

/**
 * All loads on one cluster. A load that fails costs the rest their cluster, not the page their
 * rows.
 */
async function runRound(
  settings: Settings,
  members: number,
  system: System,
  samples: Samples,
): Promise<void> {
  let cluster: Cluster | undefined;
  const rates = new Map<string, number>();
  const time = ['--seconds', String(settings.seconds), '--warmup', String(settings.warmup)];
  for (const scenario of scenariosOf(settings, members)) {
    const row = `${scenario.name}/${members}`;
    try {
      if (scenario.isAlone === true) {
        await cluster?.remove();
        cluster = await startWarm(system.binary, members);
      }
      cluster ??= await startWarm(system.binary, members);
      const endpoints = scenario.isTls === true ? cluster.secureEndpoints : cluster.endpoints;
      const report = await runLoad(cluster, [...time, ...scenario.load], endpoints);
      addReport(samples, system.name, row, report);
      rates.set(scenario.name, report.operationsPerSecond);
      const plainRate = rates.get(scenario.plain ?? '');
      if (plainRate !== undefined) {
        samples.add(system.name, row, 'slowdown', plainRate / report.operationsPerSecond);
      }
    } catch (error) {
      samples.fail(system.name, row, messageOf(error));
      await cluster?.remove();
      cluster = undefined;
    }
  }
  await cluster?.remove();
}

/**
 * A cluster that has worked for a moment, as one in use has: code compiled, connections between
 * members open.
 */
async function startWarm(binary: string, members: number): Promise<Cluster> {
  const cluster = await Cluster.start(binary, members, ['--auto-tls']);
  try {
    await runLoad(cluster, [...WARMING, '--seconds', String(2 + members), '--warmup', '0']);
    await runLoad(cluster, [...LONE_WARMING, '--seconds', String(1 + members), '--warmup', '0']);
  } catch (error) {
    await cluster.remove();
    throw error;
  }
  return cluster;
}

function addReport(samples: Samples, system: string, row: string, report: LoadReport): void {
  const figures: Record<string, number> = {
    rate: report.operationsPerSecond,
    'p50 ms': report.p50Us / 1000,
    'p99 ms': report.p99Us / 1000,
    'p99.9 ms': report.p999Us / 1000,
    'CPU us per operation': report.serverCpuUs,
    ...(system === OURS && { 'of these on the event loop': report.serverMainThreadUs }),
    'memory MB': report.serverRssBytes / 1e6,
    errors: report.errorCount,
  };
  for (const [figure, value] of Object.entries(figures)) samples.add(system, row, figure, value);
  if (report.errorCount > 0) samples.fail(system, row, `errors, the first ${report.firstError}`);
  const rate = Math.round(report.operationsPerSecond);
  const p99 = (report.p99Us / 1000).toFixed(2);
  printErrorLine(
    `  ${system} ${row}: ${rate}/s, p99 ${p99} ms, ${report.serverCpuUs.toFixed(1)} us`,
  );
}

async function runExperiment(
  settings: Settings,
  { row, run, size = 0, isOursOnly }: Experiment,
  samples: Samples,
): Promise<void> {
  const systems = settings.systems.filter(({ name }) => name === OURS || isOursOnly !== true);
  for (let round = 0; round < settings.rounds; round++) {
    for (const { name, binary } of orderOf(systems, round)) {
      const emit = (figure: string, value: number): void => {
        printErrorLine(`  ${name} ${row}: ${figure} ${value.toFixed(2)}`);
        samples.add(name, row, figure, value);
      };
      await run(binary, emit, size).catch((error) => samples.fail(name, row, messageOf(error)));
      printErrorLine(`${elapsedText()}: ${row}, round ${round + 1}, ${name}`);
    }
  }
}

function rowNamesOf(settings: Settings): RowName[] {
  const loads = settings.memberCounts.flatMap((members) =>
    scenariosOf(settings, members).map(({ name, about }) => ({
      row: `${name}/${members}`,
      section: members === 1 ? 'One member' : `${members} members`,
      about,
    })),
  );
  return [...loads, ...settings.experiments];
}

/** Prints the ratios to the baseline, and fails the run for those that are worse. */
function gate(samples: Samples): void {
  const comparisons = comparisonsOf(samples);
  for (const comparison of comparisons) printLine(comparisonText(comparison));
  const regressions = comparisons.filter(({ isWorse }) => isWorse).map(comparisonText);
  const worse = [...findFailures(samples), ...regressions];
  for (const line of worse) printErrorLine(`worse than the baseline: ${line}`);
  printErrorLine(`${comparisons.length} ratios compared, ${worse.length} worse than the baseline`);
  if (worse.length > 0 || comparisons.length === 0) process.exitCode = 1;
}

function elapsedText(): string {
  return `${Math.round(performance.now() / 1000)} s`;
}

async function main(argv: readonly string[]): Promise<void> {
  const settings = readSettings(argv, rootDirectory());
  const samples = createSamples();
  const run = describeRun(settings.root, settings.systems, commandText(argv));
  const parts = [
    ...settings.memberCounts.map((members) => () => runRounds(settings, members, samples)),
    ...settings.experiments.map((one) => () => runExperiment(settings, one, samples)),
  ];
  const names = rowNamesOf(settings);
  for (const part of parts) {
    await part();
    // After each part, so that an interrupted run keeps what it has finished.
    if (settings.isPublishing) publish(settings.root, resultsOf(names, samples, run));
  }
  if (settings.isComparing) gate(samples);
  else if (!settings.isPublishing) printLine(renderMeasured(resultsOf(names, samples, run)));
}

main(process.argv.slice(2)).catch((error: unknown) => {
  printErrorLine(messageOf(error));
  process.exit(1);
});
