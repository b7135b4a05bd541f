// `npm run test:slow -- SUITE [arguments]` builds what a suite of suites.ts needs, and runs it.
// `--choice` prints the steps that CI chooses for the present commit.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { printErrorLine, printLine } from '../lib/process/output.ts';
import { chooseSteps, minutesOf, PART_STEPS, type PartStep } from './choose-steps.ts';
import { BUDGET_MINUTES, CI_PARTS, SUITES, type Suite } from './suites.ts';
import { changedFiles, headCommit } from './support/rotation.ts';

type Command = readonly string[];

const BUILD: Command = ['node', 'scripts/build.mjs'];
const BUILDS = {
  nothing: [],
  programs: [BUILD],
  image: [BUILD, ['node', 'dist/scripts/build-image.js']],
};

const [name = '', ...args] = process.argv.slice(2);
if (Object.hasOwn(SUITES, name)) {
  for (const command of commandsOf(SUITES[name])) {
    process.exitCode = await run(command);
    if (process.exitCode !== 0) break;
  }
} else if (name === '--steps') {
  const { chosen, report } = await choose();
  if (process.env['CI_FULL'] !== '1' && !process.env['CI_ONLY']) printErrorLine(report);
  printLine([namesOf(chosen), ...stepLines()].join('\n'));
} else if (name === '--choice') {
  printLine((await choose()).report);
} else if (name === '--help') {
  printLine(usage());
} else {
  printErrorLine(`${name === '' ? 'name a suite' : `unknown suite "${name}"`}\n\n${usage()}`);
  process.exitCode = 2;
}

function commandsOf({ run, needs = 'programs' }: Suite): readonly Command[] {
  const script = ['node', '--enable-source-maps', `test/${run}`];
  return [...BUILDS[needs], [...(typeof run === 'string' ? script : run), ...args]];
}

async function run([program, ...rest]: Command): Promise<number> {
  const child = spawn(program === 'node' ? process.execPath : program, rest, { stdio: 'inherit' });
  // Suites remove their processes and mounts on a signal, so wait for that.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, 'exit');
  return code ?? 1;
}

/** The steps of CI_PART, or else those of the present commit, and a report for the log. */
async function choose(): Promise<{ chosen: readonly PartStep[]; report: string }> {
  const asked = process.env['CI_PART'];
  if (asked) {
    const chosen = PART_STEPS.filter(({ parts }) => parts.includes(Number(asked)));
    if (chosen.length > 0)
      return { chosen, report: `slow steps of part ${asked}: ${namesOf(chosen)}` };
    printErrorLine(`error: CI_PART is a number from 1 to ${CI_PARTS}`);
    process.exit(2);
  }
  const commit = await headCommit();
  const skipped = (process.env['CI_SKIP'] ?? '').split(' ');
  const { part, folders, forChanges, byHash, leftOut } = chooseSteps(
    commit,
    await changedFiles(),
    skipped,
  );
  const chosen = [...forChanges, ...byHash];
  const report = [
    `slow steps of commit ${commit.slice(0, 10) || 'unknown'}: about ${minutesOf(chosen)} of ${BUDGET_MINUTES} minutes; CI_FULL=1 runs all`,
    `  changed: ${folders.join(' ') || 'no folder with steps, or there is no history'}`,
    `  for these changes: ${namesOf(forChanges) || 'none'}`,
    `  by the hash, from part ${part} of ${CI_PARTS} on: ${namesOf(byHash) || 'none'}`,
    `  left out for lack of time: ${namesOf(leftOut) || 'none'}`,
  ];
  return { chosen, report: report.join('\n') };
}

function namesOf(steps: readonly PartStep[]): string {
  return steps.map((step) => step.name).join(' ');
}

/** The lines that .ci/run reads after the names of the chosen steps. */
function stepLines(): string[] {
  return Object.entries(SUITES).flatMap(([suite, { steps }]) =>
    steps.map(({ name = suite, parts, minutes, within = '-', mode = '-', env = '', args = '' }) => {
      const command = `${env} npm run test:slow -- ${suite} ${args}`.trim();
      return [name, parts, minutes, within, mode, command].join(' ');
    }),
  );
}

function usage(): string {
  const rows = Object.entries(SUITES).map(([suite, { about }]) => `  ${suite.padEnd(13)}${about}`);
  return [
    'npm run test:slow -- SUITE [arguments] | --choice; see test/README.md',
    '',
    ...rows,
  ].join('\n');
}
