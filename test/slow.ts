// `npm run test:slow -- SUITE [arguments]` builds what a suite of suites.ts needs, and runs it.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { printErrorLine, printLine } from '../lib/process/output.ts';
import { CI_PARTS, SUITES, type Suite } from './suites.ts';

type Command = readonly string[];

const LOADER = new URL('support/ts-loader.mjs', import.meta.url).href;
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
  printLine([CI_PARTS, ...stepLines()].join('\n'));
} else if (name === '--help') {
  printLine(usage());
} else {
  printErrorLine(`${name === '' ? 'name a suite' : `unknown suite "${name}"`}\n\n${usage()}`);
  process.exitCode = 2;
}

function commandsOf({ run, needs = 'programs' }: Suite): readonly Command[] {
  const script = ['node', '--enable-source-maps', '--import', LOADER, `test/${run}`];
  return [...BUILDS[needs], [...(typeof run === 'string' ? script : run), ...args]];
}

async function run([program, ...rest]: Command): Promise<number> {
  const child = spawn(program === 'node' ? process.execPath : program, rest, { stdio: 'inherit' });
  // Suites remove their processes and mounts on a signal, so wait for that.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, 'exit');
  return code ?? 1;
}

/** The lines that .ci/run reads. */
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
  return ['npm run test:slow -- SUITE [arguments]; see test/README.md', '', ...rows].join('\n');
}
