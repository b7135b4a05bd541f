// Groups client watchers onto shared upstream watches. Watchers share a watch if they have the same
// range and account, each has read permission, and none would miss an event. etcd:
// server/proxy/grpcproxy/watch_ranges.go, watch_broadcasts.go.
import type { EtcdClient } from '../../../client/client.ts';
import type { CallFailure } from '../../../client/client-error.ts';
import type { KeySpace } from '../../../client/key-space.ts';
import type { Event } from '../../../lib/proto/gen/kv.ts';
import type { LeaderProbe } from './leader-probe.ts';
import type { ProxyMetrics } from './metrics.ts';
import { PermissionReads } from './permission-reads.ts';
import { latin1 } from './range-index.ts';
import { RangeWatches } from './range-watches.ts';
import { type Receiver, SharedWatch } from './shared-watch.ts';

/** The parts of a client watcher that grouping needs. */
export interface PlacedWatcher extends Receiver {
  /** Includes the namespace. */
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly token: string;
  /** See accounts.ts. */
  readonly account: string;
  /** The first revision it has not seen, or 0 for future events only. */
  readonly nextRevision: number;
  readonly isClosed: boolean;
  fail(failure: CallFailure): void;
}

export interface WatchGroupsDeps {
  readonly client: EtcdClient;
  readonly metrics: ProxyMetrics;
  readonly keySpace: KeySpace | undefined;
  readonly leader: Pick<LeaderProbe, 'isLost' | 'listeners'>;
  readonly wait: (ms: number) => Promise<void>;
}

interface Place {
  readonly watch: SharedWatch<PlacedWatcher>;
  readonly group: string;
}

export class WatchGroups {
  readonly #deps: WatchGroupsDeps;
  readonly #permissions: PermissionReads;
  readonly #groups: Map<string, RangeWatches<PlacedWatcher>> = new Map();
  readonly #places: Map<PlacedWatcher, Place> = new Map();
  #watchCount = 0;

  constructor(deps: WatchGroupsDeps) {
    this.#deps = deps;
    this.#permissions = new PermissionReads(deps.client, deps.wait);
    deps.metrics.watchersCoalescing.read = () => this.#places.size - this.#watchCount;
    deps.leader.listeners.add(() => this.#followLeader());
  }

  /** Attaches a watcher to an existing watch or opens a new one. */
  async place(watcher: PlacedWatcher, isRetry = false): Promise<void> {
    const { account, key, rangeEnd } = watcher;
    const group = `${account.length} ${key.length} ${account}${latin1(key)}${latin1(rangeEnd)}`;
    // Watchers created concurrently wait for the first one and join its watch.
    const opening = this.#groups.get(group)?.openings.get(watcher.nextRevision);
    if (opening !== undefined) await opening.settled;
    // If they resume, that watch has moved on, so they share the next. After a failure they do not,
    // since each would get its error only in a round of its own.
    const resumes = watcher.nextRevision !== 0 && !isRetry;
    const mayJoin =
      (resumes && opening) || this.#groups.get(group)?.find(() => watcher.nextRevision);
    // If the check fails, a new watch with the watcher's token reports the error.
    // Without a leader it would only wait, so the watcher gets a new watch, which merges later.
    const mayCheck = mayJoin && !this.#deps.leader.isLost;
    const header = mayCheck ? await this.#permissions.check(watcher, group) : undefined;
    // A slow client's watchers are placed again when it catches up, even those that wait here.
    if (watcher.isClosed || this.#places.has(watcher)) return;
    const watches = this.#groups.get(group);
    const next = resumes ? watches?.openings.get(watcher.nextRevision) : undefined;
    if (header !== undefined) {
      // Events may have passed during the check. A watcher from now on then begins after them.
      const startAt = (watch: SharedWatch<PlacedWatcher>): number =>
        watcher.nextRevision || Math.max(header.revision, watch.passedRevision) + 1;
      const watch = watches?.find(startAt);
      if (watch !== undefined) {
        const start = startAt(watch);
        const revision = watcher.nextRevision === 0 ? start - 1 : header.revision;
        this.#join(watcher, { watch, group });
        watcher.created({ ...header, revision }, start);
        return;
      }
    }
    // An outage fails every check, and a stream creates its watches one at a time. `next` was
    // opened after the watcher arrived, so with the same token its creation is a check too.
    const mayShare = header !== undefined || next?.first.token === watcher.token;
    if (next !== undefined && mayShare) this.#join(watcher, { watch: next, group });
    else this.#open(watcher, group);
  }

  leave(watcher: PlacedWatcher): void {
    const place = this.#places.get(watcher);
    if (place === undefined) return;
    this.#places.delete(watcher);
    const { receivers, asking } = place.watch;
    asking.delete(watcher);
    // A watch that has failed is closed already.
    if (receivers.delete(watcher) && receivers.size === 0) this.#close(place);
  }

  /** Requests the progress of the watcher's watch. It arrives as an empty batch. */
  requestProgress(watcher: PlacedWatcher): void {
    this.#places.get(watcher)?.watch.requestProgress(watcher);
  }

  #join(watcher: PlacedWatcher, place: Place): void {
    place.watch.receivers.add(watcher);
    this.#places.set(watcher, place);
  }

  #open(watcher: PlacedWatcher, group: string): void {
    const { client, keySpace, metrics, leader } = this.#deps;
    const watch = new SharedWatch<PlacedWatcher>(
      {
        client,
        requireLeader: !leader.isLost,
        visible: keySpace === undefined ? (event) => event : (event) => visible(keySpace, event),
        onDelivered: () => metrics.eventsCoalescing.add(Math.max(watch.receivers.size - 1, 0)),
        onAdvanced: () => {
          watches.endOpening(watch);
          this.#merge({ watch, group });
        },
        onFailed: (failure) => this.#onFailed({ watch, group }, failure),
      },
      watcher,
    );
    this.#places.set(watcher, { watch, group });
    const watches = this.#groups.getOrInsertComputed(group, () => new RangeWatches());
    watches.openings.getOrInsert(watch.startRevision, watch);
    watches.count++;
    this.#watchCount++;
  }

  /**
   * Without a leader, watches that wait for their creation begin on any member. Once there is a
   * leader they begin again, because their member may still be cut off.
   */
  #followLeader(): void {
    const { isLost } = this.#deps.leader;
    const moved = [...this.#places].filter(([, { watch }]) =>
      watch.requiresLeader ? isLost && !watch.isCreated : !isLost,
    );
    for (const [watcher] of moved) this.leave(watcher);
    for (const [watcher] of moved) void this.place(watcher);
  }

  /** Merges separate watches once they have caught up with each other. */
  #merge({ watch, group }: Place): void {
    if (!watch.isCurrent || watch.receivers.size === 0) return;
    const watches = this.#groups.get(group);
    watches?.current.add(watch);
    const other = watches?.find(
      () => watch.nextRevision,
      (candidate) => candidate !== watch && candidate.receivers.size >= watch.receivers.size,
    );
    if (other === undefined) return;
    for (const receiver of watch.receivers) this.#join(receiver, { watch: other, group });
    if (watch.wasAsked) for (const receiver of watch.asking.keys()) other.requestProgress(receiver);
    this.#close({ watch, group });
  }

  /**
   * The watch used the first watcher's token and start revision, so only that watcher gets the
   * error. The others retry.
   */
  #onFailed(place: Place, failure: CallFailure): void {
    const receivers = [...place.watch.receivers];
    this.#close(place);
    for (const watcher of receivers) {
      this.#places.delete(watcher);
      if (watcher === place.watch.first) watcher.fail(failure);
      else void this.place(watcher, true);
    }
  }

  #close({ watch, group }: Place): void {
    watch.stop();
    const watches = this.#groups.get(group);
    if (watches === undefined) return;
    this.#watchCount--;
    watches.current.delete(watch);
    watches.endOpening(watch);
    if (--watches.count === 0) this.#groups.delete(group);
  }
}

function visible(keySpace: KeySpace, { type, kv, prevKv }: Event): Event {
  return {
    type,
    kv: kv && keySpace.keyValue(kv),
    prevKv: prevKv && keySpace.keyValue(prevKv),
  };
}
