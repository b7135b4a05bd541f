// Parses the options of `npm run bench`.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import type { CallKind } from '../calls/call-kind.ts';
import { CALL_KINDS } from '../calls/kinds.ts';
import { buildBaseline } from './baseline-build.ts';
import { BULK_EXPERIMENTS, EXPERIMENTS, type Experiment, TOOL_EXPERIMENTS } from './experiments.ts';
import { buildImageLauncher } from './image-launcher.ts';
import { SCENARIOS, type Scenario } from './scenarios.ts';
import { BASELINE, NEWEST_ETCD, OURS, STABLE_ETCD, type System } from './systems.ts';

const USAGE = `usage: npm run bench -- [options]
  --standard          the rows that docs/ publishes, in about two hours; needs --newest and --tool
  --rounds N          rounds per program (5)
  --seconds N         counted time of a load (5), after --warmup seconds (1)
  --workloads a,b     only these: ${SCENARIOS.map(({ name }) => name).join(', ')}
  --members 1,3       cluster sizes of the loads (1; none if only experiments are named)
  --experiments a,b=N these experiments, N being another SIZE; "all" takes hours, "bulk" is the first ${BULK_EXPERIMENTS.length}
${EXPERIMENTS.map(({ row, size, about }) => `      ${row}${size ? `=${size}` : ''}: ${about}`).join('\n')}
  --calls REGEXP      only the kinds of call-costs whose names match
  --etcd PATH         the etcd to compare with; else ETCD_BIN, else that of test/compat/fetch-etcd.sh
  --newest PATH       a second etcd; else that of bench/fetch-newest-etcd.sh, if it was fetched
  --tool PATH         etcd's tools/benchmark, for the experiments "tool" (benchmark on the PATH)
  --ours PATH         our launcher (bin/etcd); "none" for a program leaves it out
  --image             run ours from the files of the container image; needs root
  --publish           put the measured rows into docs/ as well
  --add               with --publish and experiments alone: add the rounds to those on the page
  --compare           beside the commit of bench/baseline.json instead of etcd; fail when a rate is
                      under 0.85 of its rate in every round, or a cost as much higher`;

/** The defaults of `--standard`. */
const STANDARD = {
  rounds: '3',
  experiments: [
    'kubernetes,everyday,call-costs,small-share',
    'nodes-100=10,nodes-1000,nodes-3000,nodes-5000,long-peak',
    'busy-writers-1,busy-writers-3,busy-follower',
    'tool-put-split,tool-get-split,tool-put-features,tool-put-large,tool-put-lone',
    'tool-list,tool-list-scattered',
  ].join(),
  etcd: 'none',
};

const PATH_OPTIONS = ['--etcd', '--newest', '--ours', '--tool'];

export interface Settings {
  readonly root: string;
  readonly rounds: number;
  readonly seconds: number;
  readonly warmup: number;
  readonly tool: string;
  readonly scenarios: readonly Scenario[];
  readonly callKinds: readonly CallKind[];
  readonly memberCounts: readonly number[];
  /** With the sizes that were asked for. */
  readonly experiments: readonly Experiment[];
  readonly systems: readonly System[];
  readonly isPublishing: boolean;
  readonly isAdding: boolean;
  readonly isComparing: boolean;
}

const text = { type: 'string' } as const;
const flag = { type: 'boolean', default: false } as const;

export function readSettings(argv: readonly string[], root: string): Settings {
  const { values: given } = parseArgs({
    args: [...argv],
    options: {
      ...{ help: flag, publish: flag, add: flag, compare: flag, standard: flag, image: flag },
      ...{ rounds: text, seconds: text, warmup: text, workloads: text, members: text },
      ...{ experiments: text, etcd: text, newest: text, ours: text, tool: text, calls: text },
    },
  });
  const values = given.standard ? { ...STANDARD, ...given } : given;
  if (values.help) throw new Error(USAGE);
  if (values.compare && values.publish) throw new Error('--compare has no rows to publish');
  if (values.calls !== undefined && values.publish) {
    throw new Error('--publish replaces all kinds of call, so it takes no --calls');
  }
  if (values.image && values.ours !== undefined) throw new Error('give --image or --ours');
  if (values.standard && [values.newest, values.tool].some((file) => !existsSync(file ?? ''))) {
    throw new Error(
      '--standard needs the paths of etcd in --newest, and of its benchmark in --tool',
    );
  }
  const hasLoads = values.experiments === undefined || values.workloads !== undefined;
  const members = values.members ?? (hasLoads ? '1' : 'none');
  if (values.add && !(values.publish && members === 'none')) {
    throw new Error('--add needs --publish, and takes experiments but no loads');
  }
  return {
    root,
    rounds: numberOf(values.rounds ?? '5'),
    seconds: numberOf(values.seconds ?? '5'),
    warmup: numberOf(values.warmup ?? '1'),
    tool: values.tool ?? 'benchmark',
    scenarios: scenariosOf(values.workloads),
    callKinds: callKindsOf(values.calls),
    memberCounts: members === 'none' ? [] : members.split(',').map(numberOf),
    experiments: experimentsOf(values.experiments),
    systems: chosenSystems(
      root,
      values.image ? { ...values, ours: buildImageLauncher(root) } : values,
    ),
    isPublishing: values.publish,
    isAdding: values.add,
    isComparing: values.compare,
  };
}

function numberOf(given: string): number {
  const value = Number(given);
  if (!Number.isFinite(value) || value < 0) throw new Error(`no number: ${given}\n\n${USAGE}`);
  return value;
}

function experimentsOf(names: string | undefined): Experiment[] {
  const groups = new Map([
    ['all', EXPERIMENTS],
    ['bulk', BULK_EXPERIMENTS],
    ['tool', TOOL_EXPERIMENTS],
  ]);
  const wanted = (names?.split(',') ?? []).flatMap(
    (word) => groups.get(word)?.map(({ row }) => row) ?? word,
  );
  return wanted.map((word) => {
    const [name, given] = word.split('=');
    const found = EXPERIMENTS.find(({ row }) => row === name);
    if (found === undefined) throw new Error(`no experiment ${name}\n\n${USAGE}`);
    const size = given === undefined ? (found.size ?? 0) : numberOf(given);
    return { ...found, size, about: found.about.replace('SIZE', String(size)) };
  });
}

function scenariosOf(names: string | undefined): readonly Scenario[] {
  const wanted = names?.split(',');
  const unknown = wanted?.find((name) => SCENARIOS.every((scenario) => scenario.name !== name));
  if (unknown !== undefined) throw new Error(`no workload ${unknown}\n\n${USAGE}`);
  return SCENARIOS.filter(({ name }) => wanted?.includes(name) ?? true);
}

function callKindsOf(pattern = ''): readonly CallKind[] {
  const kinds = CALL_KINDS.filter(({ name }) => new RegExp(pattern).test(name));
  if (kinds.length > 0) return kinds;
  const names = CALL_KINDS.map(({ name }) => name);
  throw new Error([`no kind of call matches ${pattern}; the kinds are:`, ...names].join('\n  '));
}

function chosenSystems(
  root: string,
  {
    ours,
    etcd,
    newest,
    compare,
  }: { ours?: string; etcd?: string; newest?: string; compare: boolean },
): System[] {
  const own = { name: OURS, binary: ours ?? path.join(root, 'bin/etcd') };
  if (compare) return [own, { name: BASELINE, binary: buildBaseline(root) }];
  const fetched = path.join(root, '.cache/etcd-debian/root/usr/bin/etcd');
  const fetchedNewest = path.join(root, '.cache/etcd-newest/root/usr/bin/etcd');
  const systems = [
    own,
    { name: STABLE_ETCD, binary: etcd ?? process.env['ETCD_BIN'] ?? fetched },
    { name: NEWEST_ETCD, binary: newest ?? (existsSync(fetchedNewest) ? fetchedNewest : 'none') },
  ].filter(({ binary }) => binary !== 'none');
  const missing = systems.find(({ binary }) => !existsSync(binary));
  if (missing !== undefined) throw new Error(`${missing.binary} is not there\n\n${USAGE}`);
  return systems;
}

/** The command without its machine-specific paths. */
export function commandText(argv: readonly string[]): string {
  const words = argv.filter(
    (word, i) => !PATH_OPTIONS.includes(word) && !PATH_OPTIONS.includes(argv[i - 1] ?? ''),
  );
  return ['npm run bench --', ...words].join(' ');
}
