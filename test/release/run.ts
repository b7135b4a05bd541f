// Goal: programs written against an earlier release keep working. Method: that release's own tests
// of the client, the testing helper, embedding and etcdctl run against today's package, and the
// examples of its manual are compiled against it. Arguments are `newest`, `older` or versions.
// A failure is a break: undo it, or list it in exceptions.ts and in the changelog.
import { ok } from 'node:assert';
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JsonTestResults } from 'vitest/reporters';
import { TOOLS } from '../../scripts/package/tools.ts';
import { recipeExamples } from '../package/recipe-examples.ts';
import { ROOT } from '../support/paths.ts';
import { builtRelease, EARLIER_RELEASES, type Release } from '../support/releases.ts';
import { mustRun, run } from '../support/run.ts';
import { runSuite } from '../support/suite.ts';
import { EXCEPTIONS, NEEDS_SOURCES } from './exceptions.ts';
import { copyAgainstPackage } from './old-checkout.ts';

/** Inside the checkout, where vitest and the package's native dependencies are found. */
const FOLDER = join(ROOT, 'dist/releases');
const INSTALLED = join(FOLDER, 'node_modules/etcd-ts');
const TIMEOUT_MS = 900_000;
/** Each release has more: fewer mean that its files were not found. */
const TESTS_MIN = 250;
const PAGES = ['README', 'README.zh-CN', 'docs/etcd3', 'docs/testing', 'docs/embedding'];

const VITEST = {
  include: [
    'test/{client,testing,server/testing,server/embed}/*.test.ts',
    'test/ctl/{etcdctl-,tenants,check,discovery,v2}*.test.ts',
  ],
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000, interval: 20 } },
  testNamePattern: `^(?!${NEEDS_SOURCES})`,
  maxWorkers: 4,
};

await runSuite({
  title: 'releases',
  secondTriesMax: 0,
  parts: EARLIER_RELEASES.map((release) => ({
    name: release,
    groups: [release === EARLIER_RELEASES.at(-1) ? 'newest' : 'older'],
    run: async (tally) => {
      const copy = join(FOLDER, release);
      copyAgainstPackage(await builtRelease(release), copy, INSTALLED);
      await tally.run(`the examples of ${release} compile`, () => compileExamples(copy));
      await tally.run(`the tests of ${release} pass`, async () =>
        judge(release, await runTests(copy)),
      );
    },
  })),
  around: async (tally, runParts) => {
    await mustRun(process.execPath, ['dist/scripts/build-package.js'], { timeoutMs: TIMEOUT_MS });
    rmSync(FOLDER, { recursive: true, force: true });
    cpSync(join(ROOT, 'dist/package'), INSTALLED, { recursive: true });
    symlinkSync(join(TOOLS, 'node_modules/@jest'), join(FOLDER, 'node_modules/@jest'));
    await runParts();
    if (tally.failed === 0) rmSync(FOLDER, { recursive: true });
  },
});

async function compileExamples(copy: string): Promise<string> {
  const cwd = join(copy, 'test/package/project');
  const sources = recipeExamples('127.0.0.1:2379', copy).map(({ source }) => source);
  sources.push(readFileSync(join(ROOT, 'test/package/project/earlier-programs.ts'), 'utf8'));
  for (const page of PAGES) {
    const blocks = readFileSync(join(copy, `${page}.md`), 'utf8').matchAll(/```[jt]s\n(.*?)```/gs);
    sources.push(...[...blocks].map(([, source = '']) => source));
  }
  for (const [index, source] of sources.entries()) {
    writeFileSync(join(cwd, `example-${index}.ts`), source);
  }
  const args = ['-p', 'tsconfig.nodenext.json', '--noEmit', '--skipLibCheck'];
  await mustRun(join(ROOT, 'node_modules/.bin/tsc'), args, { cwd, timeoutMs: TIMEOUT_MS });
  return `${sources.length} examples`;
}

async function runTests(cwd: string): Promise<JsonTestResults> {
  writeFileSync(
    join(cwd, 'vitest.config.ts'),
    `export default ${JSON.stringify({ test: VITEST })}`,
  );
  const args = ['run', '--reporter=dot', '--reporter=json', '--outputFile=results.json'];
  const vitest = join(ROOT, 'node_modules/.bin/vitest');
  const { stdout, stderr, timedOut } = await run(vitest, args, { cwd, timeoutMs: TIMEOUT_MS });
  // The JSON report omits errors outside tests.
  ok(!timedOut && !`${stdout}${stderr}`.includes('Unhandled Error'), `${stdout}${stderr}`);
  return JSON.parse(readFileSync(join(cwd, 'results.json'), 'utf8'));
}

function judge(release: Release, { testResults, numPassedTests }: JsonTestResults): string {
  const failures = new Map<string, string>();
  for (const { name, status, message, assertionResults } of testResults) {
    const failed = assertionResults.filter((test) => test.status === 'failed');
    for (const test of failed) failures.set(test.fullName, `${test.failureMessages}`);
    if (status === 'failed' && (failed.length === 0 || message)) failures.set(name, message);
  }
  const changes = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8').replaceAll(/\s+/g, ' ');
  const problems: string[] = [];
  for (const { test, changelog, isRace } of EXCEPTIONS[release]) {
    if (!failures.delete(test) && !isRace)
      problems.push(`${test}: is listed as an exception, but did not fail`);
    if (!changes.includes(changelog)) problems.push(`${test}: the changelog lacks "${changelog}"`);
  }
  for (const [test, message] of failures) problems.push(`${test}: ${message}`);
  if (numPassedTests < TESTS_MIN) problems.push(`only ${numPassedTests} tests passed`);
  ok(problems.length === 0, problems.join('\n'));
  return `${numPassedTests} tests, ${EXCEPTIONS[release].length} exceptions`;
}
