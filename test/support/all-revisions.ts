// Reads a store's records to their end. One scan stops at about a megabyte, so a test that used a
// single scan would compare only the beginning of a store.
import type { Backend, RevisionRecord } from '../../lib/base/backend.ts';

export function allRevisions(
  backend: Backend,
  fromMain = 0,
  toMain = Number.MAX_SAFE_INTEGER,
): RevisionRecord[] {
  const records: RevisionRecord[] = [];
  for (;;) {
    const { main, sub } = records.at(-1) ?? { main: fromMain, sub: -1 };
    const next = backend.scanRevisions(main, sub + 1, toMain, 10_000);
    if (next.length === 0) return records;
    records.push(...next);
  }
}
