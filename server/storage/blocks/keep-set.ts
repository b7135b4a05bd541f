// The revisions that a compaction keeps, or that HashKV counts, at 8 bytes each. They are added in
// any order, and then taken out in ascending order.

import { assert } from '../../../lib/base/assert.ts';
import { isBefore } from '../../../lib/base/revision-key.ts';

/** Main revisions in one group of a keep set. With a sub revision of 32 bits they fit a double. */
const KEEP_GROUP_MAINS = 4096;

const TWO_32 = 0x1_0000_0000;

interface Group {
  readonly firstMain: number;
  /** (main - firstMain) * 2^32 + sub */
  marks: Float64Array;
  length: number;
}

export class KeepSet {
  readonly #groups: Map<number, Group> = new Map();
  /** Groups not yet reached, the next one last; undefined while revisions are added. */
  #rest: Group[] | undefined = undefined;
  #firstMain = 0;
  #marks: Float64Array = new Float64Array(0);
  #at = 0;

  /** `revisions` alternates main and sub. */
  add(revisions: Float64Array): void {
    assert(this.#rest === undefined, 'a keep set is complete before it is read');
    let group: Group | undefined;
    for (let i = 0; i < revisions.length; i += 2) {
      const main = revisions[i] as number;
      const firstMain = Math.floor(main / KEEP_GROUP_MAINS) * KEEP_GROUP_MAINS;
      if (group?.firstMain !== firstMain) group = this.#groupOf(firstMain);
      if (group.length === group.marks.length) {
        const grown = new Float64Array(Math.ceil(1.5 * group.length));
        grown.set(group.marks);
        group.marks = grown;
      }
      group.marks[group.length++] = (main - firstMain) * TWO_32 + (revisions[i + 1] as number);
    }
  }

  /**
   * Removes and returns the revisions before the given one, ascending, as alternating main and sub.
   */
  takeBefore(endMain: number, endSub: number): number[] {
    const taken: number[] = [];
    for (; this.#at < this.#marks.length || this.#nextGroup(); this.#at++) {
      const mark = this.#marks[this.#at] as number;
      const main = this.#firstMain + Math.floor(mark / TWO_32);
      const sub = mark >>> 0;
      if (!isBefore(main, sub, endMain, endSub)) break;
      taken.push(main, sub);
    }
    return taken;
  }

  #groupOf(firstMain: number): Group {
    const group = this.#groups.get(firstMain);
    return (
      group ??
      this.#groups.getOrInsert(firstMain, { firstMain, marks: new Float64Array(8), length: 0 })
    );
  }

  #nextGroup(): boolean {
    this.#rest ??= [...this.#groups.values()].sort((a, b) => b.firstMain - a.firstMain);
    const group = this.#rest.pop();
    if (group === undefined) return false;
    this.#groups.delete(group.firstMain);
    this.#firstMain = group.firstMain;
    // Doubles that are not negative sort like their bits, and V8 sorts integers faster.
    new BigUint64Array(group.marks.buffer, 0, group.length).sort();
    this.#marks = group.marks.subarray(0, group.length);
    this.#at = 0;
    return true;
  }
}
