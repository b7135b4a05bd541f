// Schedules workload rounds across programs and clusters.

import { messageOf } from '../../lib/base/message-of.ts';
import { printErrorLine } from '../../lib/process/output.ts';
import type { LoadReport } from '../load/load.ts';
import { comparisonsOf } from './baseline.ts';
import { runLoad } from './load-process.ts';
import { elapsedText, orderOf } from './rounds.ts';
import type { Samples } from './samples.ts';
import type { Scenario } from './scenarios.ts';
import { Cluster } from './server-processes.ts';
import type { Settings } from './settings.ts';
import { OURS, type System } from './systems.ts';

const WARMING = ['txn-mixed', '--conns', '100', '--clients', '1000'];
/**
 * A single client uses other code paths a thousand times less often, so half a second of warm-up
 * does not get them compiled.
 */
const LONE_WARMING = ['put', '--conns', '1', '--clients', '1'];

export function scenariosOf(settings: Settings, members: number): readonly Scenario[] {
  return settings.scenarios.filter(({ isSingleOnly }) => members === 1 || isSingleOnly !== true);
}

/**
 * Each program runs all its workloads alone on the machine. Two of our builds instead alternate per
 * workload, so that changes in host speed within a minute affect both equally.
 */
export async function runLoadRounds(
  settings: Settings,
  members: number,
  samples: Samples,
): Promise<void> {
  let scenarios = scenariosOf(settings, members);
  for (let round = 0; round < settings.rounds && scenarios.length > 0; round++) {
    const all = orderOf(settings.systems, round).map(
      (system) => new Round(settings, system, members, samples),
    );
    for (const together of settings.isComparing ? [all] : all.map((one) => [one])) {
      for (const scenario of scenarios) for (const one of together) await one.run(scenario);
      for (const one of together) await one.removeCluster();
    }
    printErrorLine(`${elapsedText()}: round ${round + 1}, ${members} member(s)`);
    if (settings.isComparing) scenarios = stillWorse(scenarios, members, samples);
  }
}

/** One good round passes a workload, so the next round stops after the last one still failing. */
function stillWorse(scenarios: readonly Scenario[], members: number, samples: Samples): Scenario[] {
  const worse = comparisonsOf(samples).filter(({ isWorse }) => isWorse);
  const last = scenarios.findLastIndex(({ name }) =>
    worse.some(({ target }) => target.row === `${name}/${members}`),
  );
  return scenarios.slice(0, last + 1);
}

/** One program's loads of a round, all on one cluster. */
class Round {
  readonly #time: readonly string[];
  readonly #system: System;
  readonly #members: number;
  readonly #samples: Samples;
  readonly #rates = new Map<string, number>();
  #cluster: Cluster | undefined;

  constructor({ seconds, warmup }: Settings, system: System, members: number, samples: Samples) {
    this.#time = ['--seconds', String(seconds), '--warmup', String(warmup)];
    this.#system = system;
    this.#members = members;
    this.#samples = samples;
  }

  /** After a failure, the remaining workloads continue on a new cluster. */
  async run(scenario: Scenario): Promise<void> {
    const { name } = this.#system;
    const row = `${scenario.name}/${this.#members}`;
    try {
      const report = await this.#measure(scenario);
      addReport(this.#samples, name, row, report);
      this.#rates.set(scenario.name, report.operationsPerSecond);
      const plainRate = this.#rates.get(scenario.plain ?? '');
      if (plainRate !== undefined) {
        this.#samples.add(name, row, 'slowdown', plainRate / report.operationsPerSecond);
      }
    } catch (error) {
      this.#samples.fail(name, row, messageOf(error));
      await this.removeCluster();
    }
  }

  async removeCluster(): Promise<void> {
    await this.#cluster?.remove();
    this.#cluster = undefined;
  }

  async #measure({ isAlone, isTls, load }: Scenario): Promise<LoadReport> {
    if (isAlone === true) await this.removeCluster();
    this.#cluster ??= await startWarm(this.#system.binary, this.#members);
    const { endpoints, secureEndpoints } = this.#cluster;
    const argv = [...this.#time, ...load];
    return runLoad(this.#cluster, argv, isTls === true ? secureEndpoints : endpoints);
  }
}

/** Starts a cluster and warms it up, so that code is compiled and peer connections are open. */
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
