// Goal: a transaction too big for one batch is there as a whole or not at all. Method: write parts
// of one, close the store, which loses what was not committed as the end of a process does, and
// open it again. A failure means half transactions after a crash, or records that are missing after
// the replay.

import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import type { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { allRevisions } from '../../../support/all-revisions.ts';
import { hex } from './store-content.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const VALUE = utf8Bytes('value');
const INDEX = utf8Bytes('consistent_index');
/** More than are taken back in one go. */
const CHANGES = 1000;

function change(store: RocksBackend, main: number, from: number, to: number): void {
  for (let sub = from; sub < to; sub++) store.putRevision(main, sub, sub % 3 === 0, VALUE);
}

function countOf(store: RocksBackend, main: number): number {
  return allRevisions(store, main, main).length;
}

describe('a transaction written in parts', () => {
  it('is seen while it goes on, and taken back when the process ends before its last part', async () => {
    const directory = await temporaryDirectory();
    const store = await openStore(directory);
    change(store, 2, 0, 10);
    store.put('meta', INDEX, utf8Bytes('1'));
    store.commit();
    const sizeBytes = store.sizeInUseBytes();
    change(store, 3, 0, CHANGES);
    store.writePart(3);
    change(store, 3, CHANGES, CHANGES + 5);
    expect([countOf(store, 3), hex(store.getRevision(3, 1))]).toEqual([CHANGES + 5, hex(VALUE)]);
    store.writePart(3);
    store.put('meta', INDEX, utf8Bytes('2'));
    await store.close();

    const again = await openStore(directory);
    expect([countOf(again, 2), countOf(again, 3)]).toEqual([10, 0]);
    expect(hex(again.get('meta', INDEX))).toBe(hex(utf8Bytes('1')));
    expect(again.sizeInUseBytes()).toBe(sizeBytes);
    // It is applied again, from its first change on.
    change(again, 3, 0, 20);
    again.commit();
    await again.close();
    const third = await openStore(directory);
    expect([countOf(third, 2), countOf(third, 3)]).toEqual([10, 20]);
    await third.close();
  });

  it('stays when its last part was committed', async () => {
    const directory = await temporaryDirectory();
    const store = await openStore(directory);
    change(store, 2, 0, CHANGES);
    store.writePart(2);
    change(store, 2, CHANGES, CHANGES + 5);
    store.commit();
    change(store, 3, 0, 1);
    store.commit();
    await store.close();
    const again = await openStore(directory);
    expect([countOf(again, 2), countOf(again, 3)]).toEqual([CHANGES + 5, 1]);
    await again.close();
  });

  it('is whole in a database that was defragmented meanwhile', async () => {
    const directory = await temporaryDirectory();
    const store = await openStore(directory);
    change(store, 2, 0, CHANGES);
    store.commit();
    const defragmented = store.defragment();
    change(store, 3, 0, CHANGES);
    store.writePart(3);
    let isOver = false;
    void defragmented.then(() => {
      isOver = true;
    });
    for (let i = 0; i < 20; i++) await new Promise(setImmediate);
    expect(isOver).toBe(false);
    change(store, 3, CHANGES, CHANGES + 5);
    store.commit();
    await defragmented;
    expect([countOf(store, 2), countOf(store, 3)]).toEqual([CHANGES, CHANGES + 5]);
    await store.close();
    const again = await openStore(directory);
    expect([countOf(again, 2), countOf(again, 3)]).toEqual([CHANGES, CHANGES + 5]);
    await again.close();
  });
});
