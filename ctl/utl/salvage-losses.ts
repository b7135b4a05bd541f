// Works out what a salvage has lost, from the records that were saved and the bytes that were not.

import { isBefore, mainOf, REVISION_KEY_BYTES, subOf } from '../../lib/base/revision-key.ts';
import { type BlockEntry, spans } from '../../server/storage/blocks/block.ts';
import type { BlockDirectory } from '../../server/storage/blocks/block-directory.ts';
import { quoted } from '../print/go-text.ts';
import { ownerOf } from './revision-record.ts';

/** A revision key, with the mark of a tombstone, and the tag and length of the record's key. */
const RECORD_START = /\0\0\0.{5}_\0\0\0\0.{4}(t?)\n([\x80-\xff]{0,2}[\0-\x7f])/gs;

interface LostRecord {
  readonly main: number;
  readonly key: string;
  readonly isDeletion: boolean;
}

export class Losses {
  readonly #directory: BlockDirectory | undefined;
  readonly #records: readonly LostRecord[];
  /** For each key with a lost record, its newest saved revision. */
  readonly #savedAt: Map<string, number>;
  /** First and last revisions. */
  readonly #ranges: [number, number][] = [];
  readonly #compacted: number;
  #last = { main: 0, sub: -1 };

  /** After the `compacted` revision, every revision has a record. */
  constructor(
    damaged: readonly Uint8Array[],
    directory: BlockDirectory | undefined,
    compacted: number,
  ) {
    this.#directory = directory;
    this.#compacted = Math.max(compacted, 1);
    this.#records = damaged.flatMap(recordsIn).sort((a, b) => a.main - b.main);
    this.#savedAt = new Map(this.#records.map(({ key }) => [key, 0]));
  }

  /**
   * To be called for each readable record. Returns false for one that RocksDB had deleted or
   * replaced in a damaged block.
   */
  keeps(key: Uint8Array, value: Uint8Array): boolean {
    const [main, sub] = [mainOf(key), subOf(key)];
    const entry = this.#directory?.from(main, sub);
    const isListed =
      this.#directory === undefined || (entry !== undefined && spans(entry, main, sub));
    if (!isListed || !isBefore(this.#last.main, this.#last.sub, main, sub)) return false;
    this.#noteGap(main, sub);
    this.#last = { main, sub };
    const owner = this.#savedAt.size > 0 ? ownerOf(value) : '';
    if (this.#savedAt.has(owner)) this.#savedAt.set(owner, main);
    return true;
  }

  /** To be called after the last record. Returns the newest revision if all of it is lost. */
  end(damagedRevisionMax: number): number | undefined {
    const newest = Math.max(this.#directory?.last?.lastMain ?? 0, damagedRevisionMax);
    const { main } = this.#last;
    // The damage may be in a revision's own bytes, so only one that follows on is believed.
    const named = this.#records.reduce((end, one) => (one.main === end + 1 ? one.main : end), main);
    const end = Math.max(newest, named);
    if (end === main) return undefined;
    this.#ranges.push([main + 1, end]);
    return end;
  }

  /** One line for each range of revisions, and one for each record whose key is still legible. */
  lines(): string[] {
    const ranges = this.#ranges.map(([from, to]) =>
      from === to ? `lost: revision ${from}` : `lost: revisions ${from} to ${to}`,
    );
    const records = this.#records.map(({ main, key, isDeletion }) => {
      const saved = this.#savedAt.get(key) ?? 0;
      const instead =
        saved === 0
          ? 'no version'
          : `${saved > main ? 'the newer' : 'the older'} revision ${saved}`;
      const name = quoted(Buffer.from(key, 'latin1'));
      return `lost: ${isDeletion ? 'deletion' : 'put'} of ${name} at revision ${main}; the snapshot has ${instead} of this key`;
    });
    return [...ranges, ...records];
  }

  #noteGap(main: number, sub: number): void {
    const last = this.#last;
    // Before the compacted revision, only the directory tells a loss from a compaction.
    const skipped: BlockEntry[] = [];
    this.#directory?.walk(last.main, last.sub + 1, (entry) => {
      if (!isBefore(entry.lastMain, entry.lastSub, main, sub)) return false;
      if (!spans(entry, last.main, last.sub)) skipped.push(entry);
      return true;
    });
    const ends = skipped.flatMap(({ firstMain, lastMain }) => [firstMain, lastMain]);
    // The directory's newest pages are not stored, so it may know only a part of the gap.
    const from = Math.max(last.main + 1, this.#compacted + 1);
    const isWhole = main === last.main ? sub === last.sub + 1 : sub === 0;
    if (main > this.#compacted && !isWhole) ends.push(Math.min(from, main), main);
    else if (main > from) ends.push(from, main - 1);
    ends.sort((a, b) => a - b);
    if (ends.length > 0) this.#ranges.push([ends[0] ?? 0, ends.at(-1) ?? 0]);
  }
}

/** The damage may have changed any of these, and a compressed block shows few or none. */
function recordsIn(damaged: Uint8Array): LostRecord[] {
  const bytes = Buffer.from(damaged);
  return [...bytes.toString('latin1').matchAll(RECORD_START)].map(
    ({ index, 1: mark = '', 2: length = '' }) => {
      const keyBytes = [...length].reduceRight(
        (sum, byte) => sum * 128 + (byte.charCodeAt(0) % 128),
        0,
      );
      const start = index + REVISION_KEY_BYTES + mark.length + 1 + length.length;
      const key = bytes.toString('latin1', start, start + keyBytes);
      return { main: mainOf(bytes, index), key, isDeletion: mark !== '' };
    },
  );
}
