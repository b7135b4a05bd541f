// The segments of the log that have their final names, and which of them may be deleted.

import { assert, must } from '../../../lib/base/assert.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { FileSystem } from '../file-system.ts';
import type { SegmentName } from './segment-name.ts';

export class SegmentList {
  /** Released segments with entries from this index on are kept for the archive. */
  keptIndex: () => number = () => Number.POSITIVE_INFINITY;
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #logger: Logger;
  /** The segments, oldest first. The last is the current one, except during a cut. */
  readonly #segments: SegmentName[];
  /** Sequence number of the oldest segment that a start needs. */
  #neededSequence: number;
  #isPurging = false;
  #isStopped = false;

  constructor(
    place: { readonly fileSystem: FileSystem; readonly directory: string; readonly logger: Logger },
    segments: SegmentName[],
    neededSequence: number,
  ) {
    this.#fileSystem = place.fileSystem;
    this.#directory = place.directory;
    this.#logger = place.logger;
    this.#segments = segments;
    this.#neededSequence = neededSequence;
  }

  get names(): string[] {
    return this.#segments.map((segment) => segment.name);
  }

  get last(): SegmentName {
    return must(this.#segments.at(-1), 'a log has a segment');
  }

  /** How many segments before the last one the archive does not need, and how many it does. */
  get oldCounts(): { readonly spare: number; readonly kept: number } {
    const spare = this.#countBefore(this.keptIndex());
    return { spare, kept: this.#segments.length - 1 - spare };
  }

  /** True if a restart would need more than the last segment. */
  get needsOld(): boolean {
    return this.#neededSequence < this.last.sequence;
  }

  add(segment: SegmentName): void {
    this.#segments.push(segment);
  }

  /** See Wal.releaseTo. */
  releaseTo(index: number): void {
    const keep = this.#segments.findLast((segment) => segment.firstIndex < index);
    this.#neededSequence = Math.max(this.#neededSequence, keep?.sequence ?? 0);
  }

  /** Renames the first `count` segments to `.broken`. Returns false while one of them is needed. */
  retire(count: number): boolean {
    const sequence = this.#segments[count - 1]?.sequence ?? -1;
    if (sequence >= this.#neededSequence || this.#isPurging) return false;
    // Oldest first: a crash must not leave a gap.
    for (const old of this.names.slice(0, count)) {
      this.#fileSystem.rename(`${this.#directory}/${old}`, `${this.#directory}/${old}.broken`);
      this.#segments.shift();
    }
    return true;
  }

  /** See Wal.purge. The archive's segments are spared up to a total of `keptCountMax`. */
  purge(countMax: number, keptCountMax: number): void {
    const [oldest] = this.#segments;
    const count = this.#segments.length;
    if (this.#isPurging || this.#isStopped || oldest === undefined || count <= countMax) return;
    if (oldest.sequence >= this.#neededSequence) return;
    if (this.oldCounts.spare === 0 && count <= keptCountMax) return;
    const path = `${this.#directory}/${oldest.name}`;
    assert(count > 1, 'purge of the last WAL segment');
    this.#isPurging = true;
    this.#segments.shift();
    this.#fileSystem.removeLater(path, (error) => {
      this.#isPurging = false;
      if (error === undefined) {
        this.#logger.info('purged', { path });
        this.purge(countMax, keptCountMax);
      } else this.#logger.warn('failed to purge', { path, error });
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** The number of segments before the one in which an entry was written. */
  #countBefore(index: number): number {
    return Math.max(
      0,
      this.#segments.findLastIndex(({ firstIndex }) => firstIndex <= index),
    );
  }
}
