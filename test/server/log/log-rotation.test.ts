// Goal: a log file makes room when it is full, loses no line, and leaves the old files that it is
// told to leave. Method: names alone, then real files. A failure means that a disk fills with logs,
// or that lines are lost when they are needed.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { LogRotation } from '../../../lib/base/logger.ts';
import { backupName, planBackups } from '../../../server/log/log-rotation.ts';
import { openLogging } from '../../../server/log/logging.ts';

const ROTATION: LogRotation = {
  fileBytesMax: 1200,
  backupDaysMax: 0,
  backupsMax: 0,
  localTime: false,
  compress: false,
};
const NOON = Date.parse('2026-11-04T12:00:00.123Z');
const DAY_MS = 86_400_000;

describe('old log files', () => {
  const daysAgo = (days: number): string => backupName('etcd.log', NOON - days * DAY_MS, false);

  it('have the time in their names', () => {
    expect(backupName('etcd.log', NOON, false)).toBe('etcd-2026-11-04T12-00-00.123.log');
    expect(backupName('log', NOON, false)).toBe('log-2026-11-04T12-00-00.123');
  });

  it('go when there are too many, or when they are too old', () => {
    const names = [daysAgo(3), daysAgo(1), `${daysAgo(2)}.gz`, daysAgo(2)];
    const others = ['etcd.log', 'etcd-today.log', 'other-2026-11-04T12-00-00.123.log'];
    const plan = (changes: Partial<LogRotation>): readonly string[] =>
      planBackups('etcd.log', [...names, ...others], { ...ROTATION, ...changes }, NOON).remove;
    expect(plan({})).toEqual([]);
    expect(plan({ backupsMax: 2 })).toEqual([daysAgo(3)]);
    expect(plan({ backupDaysMax: 1 })).toEqual([`${daysAgo(2)}.gz`, daysAgo(2), daysAgo(3)]);
  });

  it('are compressed once', () => {
    const names = [daysAgo(1), `${daysAgo(2)}.gz`];
    const { compress } = planBackups('etcd.log', names, { ...ROTATION, compress: true }, NOON);
    expect(compress).toEqual([daysAgo(1)]);
  });
});

describe('a log file', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'etcd-ts-rotation-'));
  });
  afterEach(() => {
    rmSync(directory, { recursive: true });
  });

  /** All lines, of the oldest file first. */
  function numbers(): readonly unknown[] {
    const old = readdirSync(directory).filter((name) => name !== 'etcd.log');
    return [...old.sort(), 'etcd.log'].flatMap((name) => {
      const bytes = readFileSync(join(directory, name));
      const text = (name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
      const lines = text.split('\n').slice(0, -1);
      return lines.map((line) => JSON.parse(line).number);
    });
  }

  it('is renamed when it is full, and compressed', async () => {
    const path = join(directory, 'etcd.log');
    const rotation = { ...ROTATION, compress: true };
    const logging = openLogging({ level: 'info', format: 'json', outputs: [path], rotation });
    const logger = logging.logger('x');
    for (let number = 0; number < 12; number++) {
      logger.info(`line ${number}`, { number, text: 'x'.repeat(400) });
      // Names have milliseconds: the next file comes in another one.
      const start = performance.now();
      while (performance.now() - start < 2);
    }
    const isTidy = (): boolean =>
      readdirSync(directory).every((name) => name === 'etcd.log' || name.endsWith('.gz'));
    await expect.poll(isTidy).toBe(true);
    expect(readdirSync(directory)).toHaveLength(6);
    expect(numbers()).toEqual(Array.from({ length: 12 }, (_, number) => number));
  });

  it('goes on where it was, and keeps as many old ones as it is told', async () => {
    const path = join(directory, 'etcd.log');
    writeFileSync(path, '{"number":-1}\n');
    const rotation = { ...ROTATION, backupsMax: 1 };
    for (const day of ['01', '02', '03']) {
      writeFileSync(join(directory, `etcd-2020-01-${day}T00-00-00.000.log`), '');
    }
    openLogging({ level: 'info', format: 'json', outputs: [path], rotation })
      .logger('x')
      .info('next', { number: 0 });
    await expect.poll(() => readdirSync(directory)).toHaveLength(2);
    expect(numbers()).toEqual([-1, 0]);
  });
});
