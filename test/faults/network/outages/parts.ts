// The outage tables of the `faults` suite; UPDATE=1 rewrites them. A failure means that a Go client
// fares worse than on Go etcd, or than the table in this folder says.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tableLines } from '../../../../bench/runner/markdown-table.ts';
import { expect } from '../../../support/failure.ts';
import { SERVER_BIN } from '../../../support/paths.ts';
import { debianEtcd } from '../../../support/releases.ts';
import type { Part } from '../../../support/suite.ts';
import { builtLoad, runTrial } from '../run-trial.ts';
import { isWorse, OUTAGES, outcomeOf, RACES, type Result } from './table.ts';

const HEAD = ['call', 'endpoints', 'password', 'requires a leader', 'etcd-ts', 'etcd'];

export const OUTAGE_PARTS: readonly Part[] = Object.keys(OUTAGES).map((outage) => ({
  name: `outages/${outage}`,
  groups: ['network', 'outages'],
  isAlone: true,
  run: (tally) => tally.run(`outages/${outage}`, () => compare(outage)),
}));

async function compare(outage: string): Promise<string> {
  const { GO_ETCD, OUR_ETCD, UPDATE } = process.env;
  const load = await builtLoad('outages/calls.go');
  const servers = [OUR_ETCD ?? SERVER_BIN, GO_ETCD ?? (await debianEtcd())];
  const [ours, go] = await Promise.all(servers.map((server) => measure(outage, server, load)));
  const names = [...ours.keys()].sort();
  const file = join(import.meta.dirname, `${outage}.txt`);
  if (UPDATE === '1') {
    const rows = names.map((name) => [
      ...name.split(', '),
      ...[ours, go].map((results) => outcomeOf(results.get(name))),
    ]);
    const lines = tableLines(
      HEAD.map(() => 'left'),
      HEAD,
      rows,
    );
    writeFileSync(file, `${lines.join('\n')}\n`);
  }
  const recorded = readOutcomes(file);
  const problems = names
    .filter((name) => !RACES.test(name))
    .flatMap((name) => {
      const outcome = outcomeOf(ours.get(name));
      const errors = new Set(ours.get(name).flatMap(({ error }) => error ?? []));
      return Object.entries({ 'on etcd': outcomeOf(go.get(name)), recorded: recorded.get(name) })
        .filter(([, other]) => isWorse(outcome, other))
        .map(([where, other]) => `${name}: ${outcome} (${[...errors]}); ${where}: ${other}`);
    });
  const [lost, lostOnEtcd] = [ours, go].map(
    (results) => racesOf(results).filter(({ error }) => error).length,
  );
  if (lost > lostOnEtcd) problems.push('more sessions are lost than on etcd');
  const summary = `of ${racesOf(ours).length} racing sessions, ${lost} are lost; on etcd ${lostOnEtcd}`;
  expect(problems.length === 0, [...problems, summary].join('\n'));
  return summary;
}

/** The results by the first four cells of their row. A password needs a cluster of its own. */
async function measure(outage: string, server: string, load: string) {
  const rows = new Map<string, Result[]>();
  for (const [password, trial] of Object.entries({ no: outage, yes: `${outage}/password` })) {
    for (const result of await runTrial<Result[]>('outages/trial.ts', trial, server, load)) {
      const { call, endpoints, requireLeader } = result;
      const name = [call, endpoints, password, requireLeader ? 'yes' : 'no'].join(', ');
      rows.set(name, [...(rows.get(name) ?? []), result]);
    }
  }
  return rows;
}

function readOutcomes(file: string): Map<string, string> {
  const lines = readFileSync(file, 'utf8').split('\n');
  const rows = lines.map((line) => line.split(/ *\| */));
  return new Map(rows.map((cells) => [cells.slice(1, 5).join(', '), cells[5]]));
}

function racesOf(rows: Map<string, Result[]>): Result[] {
  return [...rows].flatMap(([name, results]) => (RACES.test(name) ? results : []));
}
