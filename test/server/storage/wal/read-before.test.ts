// Goal: what is read from before a snapshot was committed and leads to it without a gap. Method:
// logs in memory with small segments, overwritten entries and snapshots of a leader. A failure
// means entries in the archive that the cluster never applied, or a gap in it.
import { beforeEach, expect, it } from 'vitest';
import type { Entry } from '../../../../server/raft/types.ts';
import { readBefore } from '../../../../server/storage/wal/read-before.ts';
import { Wal } from '../../../../server/storage/wal/wal.ts';
import { WalError } from '../../../../server/storage/wal/wal-error.ts';
import { MemoryFileSystem } from './memory-file-system.ts';
import { CONF_STATE, DIRECTORY, entriesOf, METADATA, testOptions } from './support.ts';

const ENTRY_BYTES = 20;

let fileSystem: MemoryFileSystem;
let wal: Wal;

beforeEach(() => {
  fileSystem = new MemoryFileSystem();
  wal = Wal.create(DIRECTORY, METADATA, testOptions(fileSystem));
});

function append(from: number, to: number, term = 1): Entry[] {
  const entries = entriesOf(from, to, ENTRY_BYTES, term);
  for (const entry of entries) {
    wal.append([entry], undefined, true);
    fileSystem.finishSyncs();
  }
  return entries;
}

function snapshot(index: number, term = 1): void {
  wal.saveSnapshot({ index, term, confState: CONF_STATE }, () => undefined);
  fileSystem.finishSyncs();
}

function read(index: number, keptBytes = 1e6): Entry[] {
  return readBefore(fileSystem, DIRECTORY, index, keptBytes);
}

it('gives the entries up to the snapshot, across earlier ones', () => {
  const entries = append(1, 12);
  snapshot(4);
  snapshot(10);
  append(13, 15);
  expect(read(10)).toEqual(entries.slice(0, 10));
  expect(read(0)).toEqual([]);
});

it('goes back into the segment before, wherever the snapshot lies in its own', () => {
  const entries: Entry[] = [];
  for (let index = 10; index <= 300; index += 10) {
    entries.push(...append(index - 9, index + 2).slice(0, 10));
    snapshot(index);
    const found = read(index);
    expect(found).toEqual(entries.slice(-found.length));
    expect(found.length).toBeGreaterThanOrEqual(Math.min(index, 50));
  }
  expect(read(300).length).toBeLessThan(200);
});

it('leaves out entries that were replaced', () => {
  const old = append(1, 9);
  const replacing = append(4, 7, 2);
  snapshot(6, 2);
  expect(read(6)).toEqual([...old.slice(0, 3), ...replacing.slice(0, 3)]);
});

it.each([
  ['ended earlier', 3],
  ['ended there, in another term', 6],
  ['went on in another term', 8],
])("has nothing from before a leader's snapshot, where the log %s", (_, last) => {
  append(1, last);
  snapshot(6, 2);
  const after = append(7, 9, 2);
  snapshot(9, 2);
  expect(read(6)).toEqual([]);
  expect(read(9)).toEqual(after);
});

it('keeps the newest entries, in bounded memory', () => {
  for (let index = 5; index <= 30; index++) {
    append(index === 5 ? 1 : index, index);
    snapshot(index);
    const found = read(index, 5 * ENTRY_BYTES);
    expect(found).toEqual(entriesOf(index - found.length + 1, index));
    expect(found.length).toBeGreaterThanOrEqual(5);
    expect(found.length).toBeLessThan(10);
  }
});

it('refuses a damaged segment', () => {
  append(1, 100);
  snapshot(100);
  const path = `${DIRECTORY}/${fileSystem.list(DIRECTORY).toSorted()[0]}`;
  fileSystem.setContents(path, fileSystem.contents(path).slice().fill(0xee, 1000, 1010));
  expect(() => read(100)).toThrow(WalError);
});
