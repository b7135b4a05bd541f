// Runs etcd's integration tests against our server, or with --control against Debian's etcd.
// Arguments are `all`, packages, or tests as PACKAGE:TEST. Without any, the commit chooses a share.
// With --proxy, the tests of watches and leases reach each member through a gRPC proxy.

import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { SERVER_BIN } from '../support/paths.ts';
import { chooseToday } from '../support/rotation.ts';
import { mustRun } from '../support/run.ts';
import { Tally } from '../support/tally.ts';
import { type GoTest, type Places, patternOf, readList, runTests, withGoTests } from './go-test.ts';

/** The whole list takes over 20 minutes on two busy processors, mostly to start members. */
const PARTS = 4;
const ALONE = readList('integration/alone.txt');
/** The package `lease` also has the tests of a client's cache, named TestLeasing. */
const PROXIED = /^(?:integration|clientv3|lease):Test(?:V3)?(?:Watch|Lease)/;
const SERVER_LOG_LINE = /^ *\{"level":|^ +logger\.go:/;

const { values, positionals } = parseArgs({
  options: {
    control: { type: 'boolean', default: false },
    proxy: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const side = values.control ? 'control' : 'ours';
const exceptions = readList('integration/exceptions.txt')
  .filter((line) => !line.startsWith(values.control ? 'ours:' : 'control:'))
  .map((line) => line.replace(`${side}:`, ''));

/** Every compiled test, as PACKAGE:TEST. */
async function listTests(work: string): Promise<readonly string[]> {
  const names: string[] = [];
  for (const file of readdirSync(work).filter((name) => name.endsWith('.test'))) {
    const output = await mustRun(join(work, file), ['-test.list', '^Test']);
    for (const [test] of output.matchAll(/^Test\w+/gm))
      names.push(`${basename(file, '.test')}:${test}`);
  }
  const unknown = exceptions.filter((line) => !names.includes(line.replace(/\/.*/, '')));
  if (unknown.length > 0) throw new Error(`exceptions for unknown tests: ${unknown.join(', ')}`);
  return names;
}

/** A test that is asked for by name runs even if it is an exception. */
async function chooseTests(all: readonly string[]): Promise<readonly string[]> {
  const usable = all.filter(
    (name) => !exceptions.includes(name) && (!values.proxy || PROXIED.test(name)),
  );
  if (positionals.length === 0) {
    const items = usable.map((name) => ({ name, text: name }));
    return [
      ...(await chooseToday({ title: "etcd's integration tests", items, parts: PARTS, files: [] })),
    ];
  }
  return positionals.flatMap((word) => {
    if (all.includes(word.replace(/\/.*/, ''))) return [word];
    const found = usable.filter((name) => word === 'all' || name.startsWith(`${word}:`));
    if (found.length === 0) throw new Error(`${word} is neither a package nor PACKAGE:TEST`);
    return found;
  });
}

function testOf(name: string, { work, debianBin }: Places): GoTest {
  const colon = name.indexOf(':');
  const pattern = (line: string): string => patternOf(line.slice(colon + 1));
  const skipped = exceptions.filter((line) => line.startsWith(`${name}/`));
  const server = values.control ? join(debianBin, 'etcd') : SERVER_BIN;
  return {
    name,
    command: [
      join(work, `${name.slice(0, colon)}.test`),
      `-test.run=${pattern(name)}`,
      `-test.skip=${skipped.map(pattern).join('|')}`,
    ],
    env: { INTEGRATION_SERVER: server, INTEGRATION_PROXY: values.proxy ? server : '' },
    // A test that starts no member, or embeds Go's, would pass whatever our server does.
    mustLog: values.proxy ? 'started proxy ' : 'started member ',
    runsAlone: ALONE.includes(name),
    noise: SERVER_LOG_LINE,
  };
}

await withGoTests('build-integration.sh', async (places) => {
  const names = await chooseTests(await listTests(places.work));
  const tally = new Tally(`etcd integration tests (${side}${values.proxy ? ', proxied' : ''})`);
  await runTests(
    names.map((name) => testOf(name, places)),
    places,
    tally,
  );
  await tally.finish();
});
