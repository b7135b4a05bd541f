// Running etcd's own end-to-end tests against our server: those of e2e-pass.txt, several side
// by side, because they mostly wait, each in its own process, network and folder, because they have
// fixed ports and names. Where the machine gives no networks, one after the other. A failure prints
// the end of the test's log, and gets its second try alone at the end. A line of a list is a test's
// name; "ours:" before it stands for the build of the tests that expects our version, "proxy:" for
// the one whose clients come through a proxy.
// The tests of e2e-alone.txt measure time: they run one by one after the others, and only with
// CI_FULL=1 or when asked for.
// Without arguments the part of the list that the commit chooses; else lines to run ("alone" for
// that list, "all" for all three). E2E_LANES is how many run at a time. E2E_LOGS names a folder to
// keep all logs in.

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printLine } from '../../lib/process/output.ts';
import { logKeeper } from '../support/attempt.ts';
import { foreignFailure } from '../support/foreign-failure.ts';
import { compatFile } from '../support/paths.ts';
import { chooseToday } from '../support/rotation.ts';
import { mustRun } from '../support/run.ts';
import { Tally } from '../support/tally.ts';
import { makeBinDir } from './bin-dir.ts';
import { findOwnNetwork, type Places, runOnce } from './e2e-test.ts';

const BUILD_TIMEOUT_MS = 1_800_000;
/**
 * On two processors 157 tests take 212 s, and pass in 247 s too when two other programs never stop
 * computing.
 */
const LANES = 3;
/** The whole list takes eight minutes of a run that has 60 for everything. */
const PARTS = 4;
const LOG_LINES_SHOWN = 25;
const LOG_COLUMNS_SHOWN = 300;
const ALONE = readList('e2e-alone.txt');

/** The words before the first blank of each line; "#" starts a comment. */
function readList(file: string): readonly string[] {
  const lines = readFileSync(compatFile(file), 'utf8').split('\n');
  return lines.map((line) => line.replace(/#.*/, '').trim().split(/\s+/)[0] ?? '').filter(Boolean);
}

async function chosenLines(args: readonly string[]): Promise<readonly string[]> {
  const passing = readList('e2e-pass.txt');
  if (args[0] === 'all') return [...passing, ...ALONE, ...readList('e2e-missing.txt')];
  if (args.length > 0) return args.flatMap((line) => (line === 'alone' ? ALONE : [line]));
  if (process.env['CI_FULL'] === '1') return [...passing, ...ALONE];
  const today = await chooseToday({
    title: "etcd's end-to-end tests",
    items: passing.map((line) => ({ name: line, text: `\n${line}\n` })),
    parts: PARTS,
    files: ['test/compat/e2e-pass.txt'],
  });
  return passing.filter((line) => today.has(line));
}

/** Also for one part of such a test. */
function runsAlone(line: string): boolean {
  return ALONE.some((test) => line === test || line.startsWith(`${test}/`));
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

async function main(args: readonly string[]): Promise<void> {
  const ownNetwork = await findOwnNetwork();
  const lanes = laneCount(ownNetwork);
  const work = await mustRun(compatFile('build-e2e.sh'), [], { timeoutMs: BUILD_TIMEOUT_MS });
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), 'etcd-e2e-')));
  const places: Places = {
    work: work.trim(),
    binDir: join(temporary, 'bin'),
    temporary,
    ownNetwork,
  };
  const logs = process.env['E2E_LOGS'] ?? join(temporary, 'logs');
  mkdirSync(logs, { recursive: true });
  makeBinDir(places.binDir, join(places.work, '../root/usr/bin'));
  const tally = new Tally('etcd end-to-end tests');
  const lines = await chosenLines(args);
  const waiting = lines.filter((line) => !runsAlone(line));
  const lane = async (): Promise<void> => {
    for (let line = waiting.shift(); line !== undefined; line = waiting.shift()) {
      const test = line;
      await tally.runBeside(test, () => runTest(test, places, logs));
    }
  };
  await Promise.all(Array.from({ length: lanes }, lane));
  for (const line of lines.filter(runsAlone)) {
    await tally.run(line, () => runTest(line, places, logs));
  }
  await tally.finish();
  rmSync(temporary, { recursive: true, force: true });
}

/** Throws with the end of the log when the test does not pass, or shows nothing. */
async function runTest(line: string, places: Places, logs: string): Promise<string> {
  const keepLog = logKeeper(line);
  const logFile = join(logs, `${line.replaceAll(/[/:]/g, '.')}.log`);
  const startMs = performance.now();
  const ended = await runOnce(line, places, logFile);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const log = readFileSync(logFile, 'utf8');
  keepLog(log);
  const skipped = [...log.matchAll(/^ +--- SKIP: /gm)].length;
  // A test of which every part skipped itself has shown nothing.
  const isHollow = skipped > 0 && !/^ +--- PASS: /m.test(log);
  if (ended === 0 && /^--- PASS: /m.test(log) && !isHollow) {
    return `${seconds} s${skipped === 0 ? '' : `, ${skipped} parts skipped themselves`}`;
  }
  const isSkipped = isHollow || /^--- SKIP: /m.test(log);
  const why = isSkipped ? 'skipped itself' : `ended with ${ended} after ${seconds} s`;
  const end = log.split('\n').slice(-LOG_LINES_SHOWN);
  throw foreignFailure(
    line,
    [why, ...end.map((text) => text.slice(0, LOG_COLUMNS_SHOWN))].join('\n'),
  );
}

await main(process.argv.slice(2));
