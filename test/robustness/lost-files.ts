// The damage of single files: the directory of a member after a long run, and in copies of it
// every kind of file removed, emptied, cut, flipped and zeroed, one at a time. A member on such a
// copy is refused with one line that says why, or serves what was acknowledged; and when a start
// was refused and the file is put back, everything is there again.

import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Prng } from '../../lib/base/prng.ts';
import { expect, InvariantViolation, invariant } from '../support/failure.ts';
import type { MemberProcess } from '../support/member-process.ts';
import { run } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { withTimeout } from '../support/until.ts';
import { delay, expectNothing, fatalLines, Scenario } from './scenario.ts';

/** CI_FULL=1 plays all; otherwise the seed chooses. */
const CASES = 200;
const CASES_OF_A_PART = 25;
const END_TIMEOUT_MS = 60_000;
const ARGS = ['--snapshot-count=300', '--snapshot-catchup-entries=100', '--max-wals=3'];
const VALUE_BYTES = 30_000;
/** What a long run has come to: so many segments of the log, snapshots, and logs of the store. */
const SEGMENTS = 3;
const SNAPSHOTS = 2;
const STORE_LOGS = 2;
const RUN_TIMEOUT_MS = 180_000;
/** Longer than the store takes to commit what was applied. */
const COMMIT_MS = 1000;

/** Undefined: the file goes. */
type Damage = (bytes: Buffer, random: Prng) => Buffer | undefined;

const DAMAGES: readonly (readonly [name: string, damage: Damage])[] = [
  ['removed', () => undefined],
  ['emptied', () => Buffer.alloc(0)],
  ['cut', (bytes, random) => bytes.subarray(0, random.below(bytes.length))],
  ['flipped', flip],
  ['zeroed', zero],
];

interface Case {
  /** From the data directory on. */
  readonly file: string;
  readonly name: string;
  readonly damage: Damage;
}

/** What a member had before it ended. */
interface LongRun {
  readonly original: string;
  readonly revision: number;
  readonly hash: number;
}

export async function runLostFiles(tally: Tally, seed: number): Promise<void> {
  const count = process.env['CI_FULL'] === '1' ? CASES : CASES_OF_A_PART;
  await tally.run(`${count} damaged files: each start is refused or right`, () =>
    Scenario.run(seed + 200, (scenario) => damageFiles(scenario, count)),
  );
}

async function damageFiles(scenario: Scenario, count: number): Promise<string> {
  const longRun = await makeLongRun(scenario);
  const cases = shuffled(casesOf(longRun.original), scenario.random);
  const wrong: string[] = [];
  let refusedCount = 0;
  for (let i = 0; i < count; i++) {
    // With every round the bytes that are hit are others.
    const one = cases[i % cases.length];
    if (one === undefined) break;
    try {
      const reason = await play(scenario, longRun, one);
      if (reason !== undefined) refusedCount += 1;
    } catch (error) {
      wrong.push(`${one.file} ${one.name}: ${error instanceof Error ? error.message : error}`);
    }
  }
  expectNothing(wrong);
  return `${refusedCount} refused, ${count - refusedCount} right, of ${cases.length} kinds`;
}

async function makeLongRun(scenario: Scenario): Promise<LongRun> {
  const { dataDir, history } = scenario;
  const original = `${dataDir}-original`;
  // The second process makes tables of the first one's logs.
  await write(scenario, () => history.writeCount > 500);
  const last = await write(scenario, () => isLong(dataDir));
  renameSync(dataDir, original);
  return { original, ...last };
}

/** Writes until something holds, and kills the member when it has committed all of it. */
async function write(
  scenario: Scenario,
  isEnough: () => boolean,
): Promise<Omit<LongRun, 'original'>> {
  const member = await scenario.start({ args: ARGS });
  const calls = scenario.calls(member);
  const load = scenario.load(calls, { valueBytes: VALUE_BYTES });
  for (const endMs = performance.now() + RUN_TIMEOUT_MS; !isEnough(); await delay(20)) {
    expect(performance.now() < endMs, 'the run did not get long in time');
  }
  expectNothing(await load.stop());
  await calls.compact(Math.floor(scenario.history.revision / 2));
  await delay(COMMIT_MS);
  const { hash, header } = await calls.hashKv();
  await member.kill();
  return { hash, revision: header?.revision ?? 0 };
}

function isLong(dataDir: string): boolean {
  const names = readdirSync(join(dataDir, 'member'), { recursive: true }).map(String);
  const count = (ending: string): number => names.filter((name) => name.endsWith(ending)).length;
  const hasSnapshots = count('.snap') >= SNAPSHOTS;
  return hasSnapshots && count('.wal') >= SEGMENTS && count('.log') >= STORE_LOGS;
}

function shuffled<T>(items: readonly T[], random: Prng): T[] {
  const keyed = items.map((item) => ({ item, key: random.below(2 ** 30) }));
  return keyed.sort((a, b) => a.key - b.key).map(({ item }) => item);
}

/** Every file that has content, with every damage. */
function casesOf(original: string): readonly Case[] {
  const files = filesIn(original).filter((file) => statSync(join(original, file)).size > 0);
  return files.flatMap((file) => DAMAGES.map(([name, damage]) => ({ file, name, damage })));
}

/** Undefined when the member serves all it should, otherwise why it does not. */
async function play(scenario: Scenario, longRun: LongRun, one: Case): Promise<string | undefined> {
  const { original } = longRun;
  const { dataDir } = scenario;
  await copy(original, dataDir);
  try {
    const file = join(dataDir, one.file);
    const damaged = one.damage(readFileSync(file), scenario.random);
    rmSync(file);
    if (damaged !== undefined) writeFileSync(file, damaged, { mode: 0o600 });
    const before = contentOf(dataDir);
    const reason = await tryStart(scenario, longRun);
    if (reason === undefined || reason.includes('cannot read')) return reason;
    const after = contentOf(dataDir);
    invariant(after === before, `${reason}: the start changed\n${before}\nto\n${after}`);
    rmSync(file, { force: true });
    await command('cp', '-a', join(original, one.file), file);
    const again = await tryStart(scenario, longRun);
    expect(again === undefined, `${reason}; put back: ${again}`);
    return reason;
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

/** Links do for tables alone: whatever else there is may be cut or written on by a start. */
async function copy(from: string, to: string): Promise<void> {
  await command('cp', '-al', from, to);
  for (const file of filesIn(to)) {
    if (file.endsWith('.sst')) continue;
    rmSync(join(to, file));
    await command('cp', '-a', '--sparse=always', join(from, file), join(to, file));
  }
}

async function command(name: string, ...args: readonly string[]): Promise<void> {
  const { code, stderr } = await run(name, args);
  expect(code === 0, `${name}: ${stderr}`);
}

function filesIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort();
}

/** Names and sizes. */
function contentOf(directory: string): string {
  return filesIn(directory)
    .map((file) => `${file} ${statSync(join(directory, file)).size}`)
    .join('\n');
}

/** Starts a member and compares all it has. Returns the one line that it ended with, if it did. */
async function tryStart(scenario: Scenario, longRun: LongRun): Promise<string | undefined> {
  const member = scenario.launch({ args: ARGS });
  const compared = compare(scenario, member, longRun);
  const outcome = await Promise.race([
    compared.then(
      () => 'right' as const,
      (error: Error) => error,
    ),
    member.exited,
  ]);
  if (outcome === 'right') {
    await member.kill();
    return undefined;
  }
  if (outcome instanceof InvariantViolation) {
    await member.kill();
    throw outcome;
  }
  // A request may fail a moment before the process has ended.
  const exit = await withTimeout(member.exited, END_TIMEOUT_MS);
  await member.kill();
  await compared.catch(() => undefined);
  if (exit === undefined) throw outcome;
  const lines = fatalLines(member.log);
  expect(exit.code === 1 && lines.length === 1, `${lines.length} fatal lines\n${member.log}`);
  const { msg, error } = lines[0] ?? {};
  expect(typeof error === 'string' && !/uncaught/.test(String(msg)), `no reason: ${member.log}`);
  return String(error);
}

async function compare(
  scenario: Scenario,
  member: MemberProcess,
  { revision, hash }: LongRun,
): Promise<void> {
  await member.ready();
  const calls = scenario.calls(member);
  await scenario.compare(calls);
  const found = await calls.hashKv(revision);
  invariant(found.hash === hash, `hash ${found.hash} at revision ${revision}, it was ${hash}`);
}

function flip(bytes: Buffer, random: Prng): Buffer {
  const at = random.below(bytes.length);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << random.below(8));
  return bytes;
}

function zero(bytes: Buffer, random: Prng): Buffer {
  const at = random.below(bytes.length);
  return bytes.fill(0, at, Math.min(bytes.length, at + 4096));
}
