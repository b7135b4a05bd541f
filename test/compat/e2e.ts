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

import { join } from 'node:path';
import { chooseToday } from '../support/rotation.ts';
import { Tally } from '../support/tally.ts';
import { makeBinDir } from './bin-dir.ts';
import { type GoTest, type Places, patternOf, readList, runTests, withGoTests } from './go-test.ts';

/** The whole list takes eight minutes of a run that has 60 for everything. */
const PARTS = 4;
const ALONE = readList('e2e-alone.txt');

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

function testOf(line: string, work: string, binDir: string): GoTest {
  const [test = '', ...prefixes] = line.split(':').reverse();
  const program = join(work, `${['e2e', ...prefixes].join('-')}.test`);
  return {
    name: line,
    runsAlone: runsAlone(line),
    command: [program, '-bin-dir', binDir, '-test.run', patternOf(test)],
    env: {
      // Hashes at the usual cost take a second for every ten commands, and a test has 15 s.
      ETCD_BCRYPT_COST: '4',
    },
  };
}

async function main(places: Places): Promise<void> {
  const binDir = join(places.temporary, 'bin');
  makeBinDir(binDir, places.debianBin);
  const tally = new Tally('etcd end-to-end tests');
  const lines = await chosenLines(process.argv.slice(2));
  const tests = lines.map((line) => testOf(line, places.work, binDir));
  await runTests(tests, places, tally);
  await tally.finish();
}

await withGoTests('build-e2e.sh', main);
