// Goal: a store of which any file was removed, emptied, cut or changed is refused, or opens with
// every commit up to one at or after the last sync; and a refusal changes nothing, so that the file
// put back makes the store whole again. Method: a process writes a store of several tables and
// logs, syncs, writes on and is killed. Every file is damaged in every way, one at a time, in a
// copy. A failure means that a member would serve old or missing data, or destroy the rest.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { link, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { Prng } from '../../../../lib/base/prng.ts';
import { StoreFatalError, StoreOpenError } from '../../../../server/storage/rocks/errors.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { seedOr } from '../../../support/seeds.ts';
import { checkCommits } from './long-run.ts';
import { temporaryDirectory } from './temporary-store.ts';

const SCRIPT = fileURLToPath(new URL('./long-run-process.ts', import.meta.url));
/** 0: every file is damaged in one way only, which takes seconds. */
const ROUNDS = Number(process.env['DAMAGE_ROUNDS'] ?? 0);
const SEED = seedOr(1);

interface LongRun {
  readonly directory: string;
  /** Commits before the last sync, and all. */
  readonly synced: number;
  readonly written: number;
}

/** Undefined: the file goes. */
type Damage = (bytes: Buffer, random: Prng) => Buffer | undefined;

const DAMAGES: readonly (readonly [name: string, damage: Damage])[] = [
  ['removed', () => undefined],
  ['emptied', () => Buffer.alloc(0)],
  ['cut', (bytes, random) => bytes.subarray(0, random.below(bytes.length))],
  ['flipped', flip],
  ['zeroed', zero],
];

function flip(bytes: Buffer, random: Prng): Buffer {
  const at = random.below(bytes.length);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << random.below(8));
  return bytes;
}

function zero(bytes: Buffer, random: Prng): Buffer {
  const at = random.below(bytes.length);
  return bytes.fill(0, at, Math.min(bytes.length, at + 4096));
}

async function makeLongRun(): Promise<LongRun> {
  const directory = path.join(await temporaryDirectory(), 'store');
  const child = spawn(process.execPath, [SCRIPT, directory], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (data) => {
    output += data;
  });
  await once(child, 'close');
  const [synced = 0, written = 0] = output.trim().split(' ').map(Number);
  return { directory, synced, written };
}

/** Files of a directory and below, as names in it. */
async function filesOf(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  return files
    .map(({ name, parentPath }) => path.relative(directory, path.join(parentPath, name)))
    .sort();
}

/** Names, sizes and inodes: what a refused start must leave alone. */
async function shapeOf(directory: string): Promise<string[]> {
  const files = await filesOf(directory);
  const stats = await Promise.all(files.map((file) => stat(path.join(directory, file))));
  return files.map((file, i) => `${file} ${stats[i]?.ino} ${stats[i]?.size}`);
}

/** Nothing the store does changes a file that is there: links do for a copy. */
async function copyOf(directory: string, without: string): Promise<string> {
  const copy = path.join(await temporaryDirectory(), 'store');
  for (const file of await filesOf(directory)) {
    await mkdir(path.dirname(path.join(copy, file)), { recursive: true });
    if (file !== without) await link(path.join(directory, file), path.join(copy, file));
  }
  return copy;
}

/** The commits in a store, or why there is none to be had. */
async function tryStore(directory: string): Promise<number | string> {
  let store: RocksBackend | undefined;
  try {
    store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
    return checkCommits(store);
  } catch (error) {
    if (error instanceof StoreOpenError || error instanceof StoreFatalError) return error.message;
    throw error;
  } finally {
    await store?.close();
  }
}

/** What a start makes of the store with one file damaged. Throws unless that is right. */
async function check(run: LongRun, file: string, damaged: Buffer | undefined): Promise<string> {
  const copy = await copyOf(run.directory, file);
  const name = path.join(copy, file);
  if (damaged !== undefined) await writeFile(name, damaged);
  const before = await shapeOf(copy);
  const outcome = await tryStore(copy);
  if (typeof outcome === 'number') {
    expect(outcome).toBeGreaterThanOrEqual(run.synced);
  } else if (!outcome.startsWith('cannot read')) {
    expect(await shapeOf(copy)).toEqual(before);
    await rm(name, { force: true });
    await link(path.join(run.directory, file), name);
    expect(await tryStore(copy)).toBe(run.written);
  }
  await rm(copy, { recursive: true });
  return String(outcome);
}

describe('a damaged store', () => {
  it('is refused or right', { timeout: 900_000 }, async () => {
    const random = new Prng(SEED);
    const run = await makeLongRun();
    const files = await filesOf(run.directory);
    expect(files.filter((file) => file.endsWith('.log')).length).toBeGreaterThan(3);
    const wrong: string[] = [];
    for (let round = 0; round < Math.max(1, ROUNDS); round++) {
      for (const [place, file] of files.entries()) {
        const bytes = await readFile(path.join(run.directory, file));
        const isChosen = (way: number): boolean => ROUNDS > 0 || way === place % DAMAGES.length;
        for (const [name, damage] of DAMAGES.filter((_, way) => isChosen(way))) {
          if (bytes.length === 0) continue;
          const outcome = await check(run, file, damage(Buffer.from(bytes), random)).catch(
            (error: Error) => {
              wrong.push(`${file} ${name}: ${error.message}`);
              return 'WRONG';
            },
          );
          if (ROUNDS > 0) console.log(`${file} ${name}: ${outcome}`);
        }
      }
    }
    expect(wrong).toEqual([]);
  });
});
