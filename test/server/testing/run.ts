// Goal: etcd-ts/testing and etcd-ts/server work where their pages say so. Method: each example runs
// as a program that has to end by itself, in its test runner or on several runtimes. A full run
// adds suites that were written for a real etcd. A failure means that a page promises too much.
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printLine } from '../../../lib/process/output.ts';
import { ROOT } from '../../support/paths.ts';
import { mustRun } from '../../support/run.ts';
import { Tally } from '../../support/tally.ts';

type Command = readonly [program: string, ...args: string[]];

const NODE = process.execPath;
const VITEST: Command = [NODE, join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run'];
const TIMEOUT_MS = 180_000;
const EXAMPLE_TIMEOUT_MS = 40_000;
const PATIENCE = `--testTimeout=${EXAMPLE_TIMEOUT_MS}`;

/** By the heading of their example. */
const RUNNERS: Readonly<Record<string, Command>> = {
  Vitest: [...VITEST, PATIENCE],
  Jest: [NODE, '--experimental-vm-modules', 'node_modules/jest/bin/jest.js', PATIENCE],
  'node:test': [NODE, '--test'],
};

/** By their package. */
const RUNTIMES: Readonly<Record<string, Command>> = {
  'bun@1.5.0': ['bun'],
  'deno@2.9.6': ['deno', 'run', '--allow-all'],
};

const isFull = process.env['CI_FULL'] === '1';
const tally = new Tally('testing');
const scratch = mkdtempSync(join(tmpdir(), 'etcd-ts-testing-'));
try {
  const project = await install('jest@30.5.2');
  symlinkSync(ROOT, join(project, 'node_modules/etcd-ts'));
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(project, 'node_modules/vitest'));
  await playExamples(project, `node ${process.version}`, (title) => RUNNERS[title] ?? [NODE]);
  for (const [name, [program, ...args]] of await chosenRuntimes()) {
    const command: Command = [join(await install(name), 'node_modules/.bin', program), ...args];
    await playExamples(project, name, (title) => (title in RUNNERS ? undefined : command));
  }
  if (isFull) {
    await tally.run('the suite of @hkube/etcd', playHkube);
    await tally.run("our client's tests", playClientTests);
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
await tally.finish();

async function chosenRuntimes(): Promise<readonly (readonly [string, Command])[]> {
  const all = Object.entries(RUNTIMES);
  if (isFull) return all;
  const commit = await mustRun('git', ['rev-parse', 'HEAD'], { cwd: ROOT }).catch(() => '0');
  const part = Number.parseInt(commit.slice(0, 8), 16) % all.length;
  printLine(`runtime ${part + 1} of ${all.length}, chosen by the commit; CI_FULL=1 runs all`);
  return all.slice(part, part + 1);
}

/** Returns the directory of a new project that has these packages. */
async function install(...packages: readonly string[]): Promise<string> {
  const cwd = mkdtempSync(join(scratch, 'project-'));
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ jest: { transform: {} } }));
  const args = ['install', '--no-audit', '--no-fund', '--prefer-offline', ...packages];
  await tally.run(`npm install ${packages[0]}`, async () => {
    await mustRun('npm', args, { cwd, timeoutMs: TIMEOUT_MS });
    return '';
  });
  return cwd;
}

async function playExamples(
  cwd: string,
  runtime: string,
  commandOf: (title: string) => Command | undefined,
): Promise<void> {
  const pages = ['testing', 'embedding'].map((name) =>
    readFileSync(join(ROOT, `docs/${name}.md`), 'utf8'),
  );
  const examples = [...pages.join('\n').matchAll(/^#+ ([^\n]+)[^#]*?```js\n(.*?)```/gms)];
  if (examples.length === 0) throw new Error('the pages have no examples');
  for (const [, title = '', source = ''] of examples) {
    const [program, ...args] = commandOf(title) ?? [];
    if (program === undefined) continue;
    writeFileSync(join(cwd, 'example.test.mjs'), source);
    await tally.run(`${runtime}: ${title}`, async () => {
      await mustRun(program, [...args, 'example.test.mjs'], { cwd, timeoutMs: EXAMPLE_TIMEOUT_MS });
      return '';
    });
  }
}

/** Its tests are in its package; only their port is changed. */
async function playHkube(): Promise<string> {
  const tools = ['mocha@6', 'chai@4', 'sinon@7', 'await-delay@1', 'await-done@1'];
  const cwd = await install('@hkube/etcd@5.1.11', ...tools);
  const file = join(cwd, 'node_modules/@hkube/etcd/tests/test.js');
  const { startEtcd } = await import('../../../server/testing/index.ts');
  const { url, stop } = await startEtcd();
  try {
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('4001', new URL(url).port));
    const args = [
      'node_modules/mocha/bin/_mocha',
      '--exit',
      '--reporter=dot',
      '--timeout=30000',
      // It fails in the same way on Go's etcd.
      ...['--invert', '--fgrep', 'should only able register once'],
      file,
    ];
    return /\d+ passing/.exec(await mustRun(NODE, args, { cwd, timeoutMs: TIMEOUT_MS }))?.[0] ?? '';
  } finally {
    await stop();
  }
}

async function playClientTests(): Promise<string> {
  const [program, ...args] = VITEST;
  const env = { ...process.env, TEST_SERVER: 'memory', NO_COLOR: '1' };
  const printed = await mustRun(program, [...args, 'test/client/'], {
    cwd: ROOT,
    env,
    timeoutMs: TIMEOUT_MS,
  });
  return /Tests +(.*)/.exec(printed)?.[1] ?? '';
}
