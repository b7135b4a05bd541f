// Hashes and compacts blocks in batches. A block is read only if its records are treated
// differently; otherwise its directory entry suffices.

import { at } from '../../../lib/base/assert.ts';
import type { SweepRule } from '../../../lib/base/backend.ts';
import { combineCrc32c, crc32c } from '../../../lib/base/crc32c.ts';
import { isBefore } from '../../../lib/base/revision-key.ts';
import type { Block, BlockEntry } from './block.ts';
import { BlockPacker } from './block-packer.ts';
import { KeepSet } from './keep-set.ts';
import { SMALL_BLOCK_BYTES } from './limits.ts';

/** `count` blocks of a batch, from `start` on, are to be replaced with `blocks`. */
export interface BlockEdit {
  readonly start: number;
  count: number;
  readonly blocks: Uint8Array[];
}

export interface SweptBatch {
  /** The running checksum of all batches. */
  readonly crc: number;
  readonly edits: readonly BlockEdit[];
}

interface BlockPlan {
  readonly entry: BlockEntry;
  /** Alternating main and sub. */
  readonly kept: readonly number[];
  readonly hashed: 'all' | 'none' | 'some';
  fate: 'stay' | 'drop' | 'rewrite';
}

export class Sweeper {
  readonly keepSet: KeepSet = new KeepSet();
  readonly #rule: SweepRule;
  readonly #packer: BlockPacker;
  #edits: BlockEdit[] = [];
  #crc: number;

  constructor(rule: SweepRule) {
    this.#rule = rule;
    this.#crc = rule.crc;
    this.#packer = new BlockPacker(({ bytes }) => {
      at(this.#edits, this.#edits.length - 1).blocks.push(bytes.slice());
    });
  }

  /** Sweeps adjacent blocks that follow those of the last call. */
  sweep(
    entries: readonly BlockEntry[],
    read: (entries: readonly BlockEntry[]) => readonly Block[],
  ): SweptBatch {
    const plans = entries.map((entry) => this.#plan(entry));
    if (this.#rule.isCompaction) mergeSmallBlocks(plans);
    const blocks = read(plans.filter(isRead).map(({ entry }) => entry));
    this.#edits = [];
    let readCount = 0;
    for (const [i, plan] of plans.entries()) {
      const { entry, hashed, fate } = plan;
      if (fate === 'stay') this.#packer.flush();
      else this.#replace(i);
      if (hashed === 'all') this.#crc = combineCrc32c(this.#crc, entry.crc, entry.payloadBytes);
      if (isRead(plan)) this.#sweepRecords(at(blocks, readCount++), plan);
    }
    this.#packer.flush();
    return { crc: this.#crc, edits: this.#edits };
  }

  #plan(entry: BlockEntry): BlockPlan {
    const { revision, compactRevision, isCompaction } = this.#rule;
    this.keepSet.takeBefore(entry.firstMain, entry.firstSub);
    const kept = this.keepSet.takeBefore(entry.lastMain, entry.lastSub + 1);
    const isAllKept = kept.length === 2 * entry.count;
    const isInside = entry.lastMain <= revision;
    let hashed: BlockPlan['hashed'] = 'some';
    if (isInside && (isAllKept || entry.firstMain > compactRevision)) hashed = 'all';
    else if (kept.length === 0 && entry.lastMain <= compactRevision) hashed = 'none';
    if (!isCompaction || isAllKept) return { entry, kept, hashed, fate: 'stay' };
    return { entry, kept, hashed, fate: isInside && kept.length === 0 ? 'drop' : 'rewrite' };
  }

  #replace(index: number): void {
    const edit = this.#edits.at(-1);
    if (edit !== undefined && edit.start + edit.count === index) edit.count++;
    else this.#edits.push({ start: index, count: 1, blocks: [] });
  }

  #sweepRecords(block: Block, { kept, hashed, fate }: BlockPlan): void {
    const { revision, compactRevision } = this.#rule;
    let next = 0;
    // Neighbours are hashed in one call.
    let runStart = 0;
    for (let i = 0; i < block.count; i++) {
      const main = block.main(i);
      const sub = block.sub(i);
      while (next < kept.length && isBefore(at(kept, next), at(kept, next + 1), main, sub))
        next += 2;
      const isKept = next < kept.length && kept[next] === main && kept[next + 1] === sub;
      if (fate === 'rewrite' && (isKept || main > revision)) this.#packer.addRecordOf(block, i);
      if (hashed !== 'some' || (main <= revision && (isKept || main > compactRevision))) continue;
      this.#crc = crc32c(this.#crc, block.bytes, runStart, block.start(i));
      runStart = block.start(i + 1);
    }
    if (hashed === 'some') this.#crc = crc32c(this.#crc, block.bytes, runStart, block.payloadBytes);
  }
}

function isRead({ hashed, fate }: BlockPlan): boolean {
  return hashed === 'some' || fate === 'rewrite';
}

/** Rewrites a small block too, if the survivor beside it is small or is rewritten anyway. */
function mergeSmallBlocks(plans: readonly BlockPlan[]): void {
  let previous: BlockPlan | undefined;
  for (const plan of plans) {
    if (plan.fate === 'drop') continue;
    const canMerge = plan.fate === 'rewrite' || plan.entry.payloadBytes < SMALL_BLOCK_BYTES;
    if (canMerge && previous !== undefined) {
      previous.fate = 'rewrite';
      plan.fate = 'rewrite';
    }
    previous = canMerge ? plan : undefined;
  }
}
