// The upstream watches of one range. There can be thousands while resumed watchers catch up, so a
// search looks only at a few of those that are current.
import type { Receiver, SharedWatch } from './shared-watch.ts';

/** Watches of one range that a watcher tries to join. Current ones merge, so few are usual. */
const WATCH_CANDIDATES_MAX = 8;

export class RangeWatches<Member extends Receiver> {
  /** Including those that are not current. */
  count = 0;
  /** By start revision, the oldest watch that is not settled, and so has delivered nothing. */
  readonly openings: Map<number, SharedWatch<Member>> = new Map();
  readonly current: Set<SharedWatch<Member>> = new Set();

  endOpening(watch: SharedWatch<Member>): void {
    if (this.openings.get(watch.startRevision) === watch) this.openings.delete(watch.startRevision);
  }

  /** A watch that `accepts`, and that would miss nothing from its `startAt`. */
  find(
    startAt: (watch: SharedWatch<Member>) => number,
    accepts?: (watch: SharedWatch<Member>) => boolean,
  ): SharedWatch<Member> | undefined {
    let left = Math.min(this.current.size, WATCH_CANDIDATES_MAX);
    for (const watch of this.current) {
      if (left-- === 0) break;
      if (!watch.admits(startAt(watch))) {
        // Watches that begin in the future must not hide the others.
        this.current.delete(watch);
        this.current.add(watch);
      } else if (accepts?.(watch) !== false) return watch;
    }
    return undefined;
  }
}
