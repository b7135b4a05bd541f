// Runs etcd's compiled Go tests. Each has its own process, folder and time limit, and its own
// network where the machine allows that. Servers that it leaves behind are killed.

import { spawn } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { printLine } from '../../lib/process/output.ts';
import { logKeeper } from '../support/attempt.ts';
import { foreignFailure } from '../support/foreign-failure.ts';
import { compatFile, SERVER_BIN } from '../support/paths.ts';
import { mustRun, run } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';

/**
 * On two processors 157 end-to-end tests take 212 s, and pass in 247 s too when two other
 * programs never stop computing.
 */
const LANES = 3;
const LOG_LINES_SHOWN = 25;
const LOG_COLUMNS_SHOWN = 300;
const BUILD_TIMEOUT_MS = 1_800_000;
const TEST_TIMEOUT_MS = 150_000;
/** A server killed a moment ago may still write into its folder. */
const REMOVE_TRIES = 5;
/** A new network has a loopback interface that is down. */
const WITH_LOOPBACK = 'ip link set lo up && exec "$@"';

export interface GoTest {
  readonly name: string;
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The test needs an idle machine, and runs after the others. */
  readonly runsAlone: boolean;
  /** The test fails unless its log contains this. */
  readonly mustLog?: string;
  /** Lines that are left out when a failure is shown. */
  readonly noise?: RegExp;
}

export interface Places {
  /** The folder of the compiled tests. */
  readonly work: string;
  readonly debianBin: string;
  readonly logs: string;
  /** Where the folders of the running tests are. */
  readonly temporary: string;
  /**
   * The command that gives the one after it a network of its own; empty where that is not possible.
   */
  readonly ownNetwork: readonly string[];
}

/** The words before the first blank of each line; "#" starts a comment. */
export function readList(file: string): readonly string[] {
  const lines = readFileSync(compatFile(file), 'utf8').split('\n');
  return lines.map((line) => line.replace(/#.*/, '').trim().split(/\s+/)[0] ?? '').filter(Boolean);
}

/** The pattern for exactly one test, or for one subtest given as Test/Sub. */
export function patternOf(test: string): string {
  return test
    .split('/')
    .map((part) => `^${part}$`)
    .join('/');
}

/** Compiles tests with the script, and removes their temporary files after `use`. */
export async function withGoTests(
  script: string,
  use: (places: Places) => Promise<void>,
): Promise<void> {
  const ownNetwork = await findOwnNetwork();
  const work = (await mustRun(compatFile(script), [], { timeoutMs: BUILD_TIMEOUT_MS })).trim();
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), 'etcd-go-')));
  const logs = process.env['E2E_LOGS'] ?? join(temporary, 'logs');
  mkdirSync(logs, { recursive: true });
  try {
    await use({ work, debianBin: join(work, '../root/usr/bin'), logs, temporary, ownNetwork });
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/** Runs several tests at a time, because they mostly wait. */
export async function runTests(
  tests: readonly GoTest[],
  places: Places,
  tally: Tally,
): Promise<void> {
  const waiting = tests.filter((test) => !test.runsAlone).values();
  const lane = async (): Promise<void> => {
    for (const test of waiting) await tally.runBeside(test.name, () => runTest(test, places));
  };
  await Promise.all(Array.from({ length: laneCount(places.ownNetwork) }, lane));
  for (const test of tests) {
    if (test.runsAlone) await tally.run(test.name, () => runTest(test, places));
  }
}

/** Throws with the end of the log when the test does not pass, or shows nothing. */
async function runTest(test: GoTest, places: Places): Promise<string> {
  const { name, mustLog = '', noise } = test;
  const keepLog = logKeeper(name);
  const logFile = join(places.logs, `${name.replaceAll(/[/:]/g, '.')}.log`);
  const startMs = performance.now();
  const ended = await runOnce(test, places, logFile);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const log = readFileSync(logFile, 'utf8');
  keepLog(log);
  const skipped = [...log.matchAll(/^ +--- SKIP: /gm)].length;
  // A test of which every part skipped itself has shown nothing.
  const isHollow = skipped > 0 && !/^ +--- PASS: /m.test(log);
  if (ended === 0 && /^--- PASS: /m.test(log) && !isHollow) {
    if (!log.includes(mustLog)) throw new Error(`passed without logging "${mustLog}"`);
    return `${seconds} s${skipped === 0 ? '' : `, ${skipped} parts skipped themselves`}`;
  }
  const isSkipped = isHollow || /^--- SKIP: /m.test(log);
  const why = isSkipped ? 'skipped itself' : `ended with ${ended} after ${seconds} s`;
  const end = log
    .split('\n')
    .filter((line) => !noise?.test(line))
    .slice(-LOG_LINES_SHOWN);
  throw foreignFailure(
    name,
    [why, ...end.map((text) => text.slice(0, LOG_COLUMNS_SHOWN))].join('\n'),
  );
}

/** How many tests run at a time. Throws when E2E_LANES is no number of them. */
function laneCount(ownNetwork: readonly string[]): number {
  if (ownNetwork.length === 0) {
    printLine('one test at a time: unshare --net and ip (iproute2) give no network here');
    return 1;
  }
  const asked = Number(process.env['E2E_LANES'] ?? LANES);
  if (!Number.isInteger(asked) || asked < 1) throw new Error('E2E_LANES is no positive integer');
  return asked;
}

/**
 * The command before another that gives it a network of its own: as root, else as root of a user
 * namespace, else empty.
 */
async function findOwnNetwork(): Promise<readonly string[]> {
  for (const flags of [['--net'], ['--net', '--map-root-user']]) {
    const command = ['unshare', ...flags, 'sh', '-c', WITH_LOOPBACK, 'sh'];
    const probe = await run('unshare', [...command.slice(1), 'true']).catch(() => undefined);
    if (probe?.code === 0) return command;
  }
  return [];
}

/** Runs a test, writing its log. Resolves the exit code, or why there is none. */
async function runOnce(test: GoTest, places: Places, logFile: string): Promise<number | string> {
  const folder = mkdtempSync(join(places.temporary, 'run-'));
  // The tests reach ../fixtures and leave data and sockets where they run.
  const cwd = join(folder, 'tests/run');
  mkdirSync(cwd, { recursive: true });
  mkdirSync(join(folder, 'tmp'));
  const source = join(places.work, 'gopath/src/go.etcd.io/etcd/tests');
  symlinkSync(join(source, 'fixtures'), join(folder, 'tests/fixtures'));
  symlinkSync(join(source, 'integration/fixtures-expired'), join(cwd, 'fixtures-expired'));
  const command = [...places.ownNetwork, ...test.command, '-test.v'];
  const ended = await runIn(cwd, { ...test.env, TMPDIR: join(folder, 'tmp') }, command, logFile);
  endLeftovers(folder);
  rmSync(folder, { recursive: true, force: true, maxRetries: REMOVE_TRIES });
  return ended;
}

function runIn(
  cwd: string,
  env: GoTest['env'],
  [program = '', ...args]: readonly string[],
  logFile: string,
): Promise<number | string> {
  const log = openSync(logFile, 'w');
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      cwd,
      env: { ...process.env, ...env, OUR_ETCDUTL: join(dirname(SERVER_BIN), 'etcdutl') },
      stdio: ['ignore', log, log],
      timeout: TEST_TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    closeSync(log);
    child.on('error', reject);
    child.on('close', (code, signal) => resolve(code ?? signal ?? 'nothing'));
  });
}

/**
 * Kills what a test left running in its folder: it takes the processor, and without networks the
 * ports, of the next.
 */
function endLeftovers(folder: string): void {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (readlinkSync(`/proc/${pid}/cwd`).startsWith(`${folder}/`))
        process.kill(Number(pid), 'SIGKILL');
    } catch {
      // It has ended, or is somebody else's.
    }
  }
}
