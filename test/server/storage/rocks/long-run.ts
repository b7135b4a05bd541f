// The commits of a store's long run, and what a store must hold that has the first so many of
// them. Each puts three revisions and a counter, and deletes a revision of an earlier one, as a
// compaction does.

import { utf8Bytes, utf8Text } from '../../../../lib/base/bytes.ts';
import type { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { allRevisions } from '../../../support/all-revisions.ts';

const FIRST_MAIN = 2;
const VALUE_BYTES = 60;
/** Commits after which a revision is deleted. */
const DELETED_AFTER = 40;
const COUNTER_KEY = utf8Bytes('counter');

/** The `n`th commit, from 1 on. */
export function commit(store: RocksBackend, n: number): void {
  const main = FIRST_MAIN + n;
  const value = new Uint8Array(VALUE_BYTES).fill(n % 251);
  for (let sub = 0; sub < 3; sub++) store.putRevision(main, sub, false, value);
  if (n > DELETED_AFTER) store.deleteRevision(main - DELETED_AFTER, 1, false);
  store.put('meta', COUNTER_KEY, utf8Bytes(String(n)));
  store.commit();
}

/** How many commits a store says that it has. Throws unless it has exactly what these made. */
export function checkCommits(store: RocksBackend): number {
  const count = Number(utf8Text(store.get('meta', COUNTER_KEY) ?? utf8Bytes('0')));
  const records = allRevisions(store);
  let place = 0;
  for (let n = 1; n <= count; n++) {
    for (let sub = 0; sub < 3; sub++) {
      if (sub === 1 && n <= count - DELETED_AFTER) continue;
      const record = records[place++];
      const isRight =
        record?.main === FIRST_MAIN + n && record.sub === sub && record.value[0] === n % 251;
      if (isRight && record.value.length === VALUE_BYTES) continue;
      throw new Error(
        `commit ${n} of ${count}: ${FIRST_MAIN + n}_${sub} is ${record?.main}_${record?.sub}`,
      );
    }
  }
  if (place !== records.length) throw new Error(`${records.length} records, expected ${place}`);
  return count;
}
