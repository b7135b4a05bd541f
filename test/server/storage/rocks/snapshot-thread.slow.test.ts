// Goal: a snapshot made on any thread holds exactly the commits before its view, whatever the
// event loop does to the store meanwhile, and an abort or closing the store ends the thread.
// Method: a process of its own (threads of the test runner cannot load the sources) exports while
// it writes; the file is read back here. A failure means a snapshot whose content and index do not
// belong together, or a crash.

import { execFile } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { utf8Bytes, utf8Text } from '../../../../lib/base/bytes.ts';
import { importSnapshot } from '../../../../server/storage/rocks/snapshots/snapshot-file.ts';
import { contentOf } from './store-content.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const SCRIPT = fileURLToPath(new URL('./snapshot-process.ts', import.meta.url));

interface Outcome {
  readonly error?: string;
  readonly viewMain: number;
  readonly turns: number;
  readonly threadCount: number;
  readonly openReadCount?: number;
}

async function runProcess(
  mode: string,
  valueBytes: number,
): Promise<{ outcome: Outcome; file: string }> {
  const directory = await temporaryDirectory();
  const file = path.join(directory, 'snapshot.db');
  const argv = [SCRIPT, path.join(directory, 'rocks'), file, mode, `${valueBytes}`];
  const { stdout } = await promisify(execFile)(process.execPath, argv);
  return { outcome: JSON.parse(stdout), file };
}

describe.each([
  ['on the event loop', 100],
  ['in a thread', 2000],
])('a snapshot %s', (_, valueBytes) => {
  it.each(['write', 'defragment'])('holds the commits before its view, mode %s', async (mode) => {
    const { outcome, file } = await runProcess(mode, valueBytes);
    expect(outcome.error).toBeUndefined();
    expect(outcome.viewMain).toBeGreaterThanOrEqual(10_000);
    expect(outcome.turns).toBeGreaterThan(5);
    expect(outcome.threadCount > 0).toBe(valueBytes > 100);
    const store = await openStore();
    await importSnapshot(store, file);
    // Revisions 2 to viewMain without 1001 to viewMain - 4000, and the counter.
    expect(contentOf(store)).toHaveLength(outcome.viewMain - 1 - (outcome.viewMain - 5000) + 1);
    const counter = utf8Text(store.get('meta', utf8Bytes('counter')) ?? utf8Bytes(''));
    expect(Number(counter)).toBe(outcome.viewMain);
    expect(store.getRevision(outcome.viewMain, 0)?.[0]).toBe(outcome.viewMain % 256);
    expect(store.getRevision(outcome.viewMain + 1, 0)).toBeUndefined();
    expect(store.getRevision(outcome.viewMain - 4000, 0)).toBeUndefined();
    expect(store.getRevision(outcome.viewMain - 3999, 0)).toBeDefined();
  });

  it.each(['abortEarly', 'abort'])('ends when nobody wants it, mode %s', async (mode) => {
    const { outcome } = await runProcess(mode, valueBytes);
    expect(outcome.error).toMatch(mode === 'abort' ? /^SnapshotExportError: / : 'nobody wants it');
    expect(outcome.viewMain > 0).toBe(mode === 'abort');
    expect(outcome.openReadCount).toBe(0);
  });

  it('ends with the store', async () => {
    const { outcome } = await runProcess('close', valueBytes);
    expect(outcome.error).toMatch(/^SnapshotExportError: cannot write the snapshot: /);
  });
});
