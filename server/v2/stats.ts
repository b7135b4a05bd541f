// Counts this member's requests by action and outcome for GET /v2/stats/store. etcd:
// server/etcdserver/api/v2store/stats.go.

interface V2Count {
  succeeded: number;
  failed: number;
}

const COUNTED = [
  'get',
  'set',
  'delete',
  'update',
  'create',
  'compareAndSwap',
  'compareAndDelete',
] as const;

export type CountedAction = (typeof COUNTED)[number];

/** The names that clients read, in etcd's order. */
const NAMES: Readonly<Record<CountedAction, string>> = {
  get: 'gets',
  set: 'sets',
  delete: 'delete',
  update: 'update',
  create: 'create',
  compareAndSwap: 'compareAndSwap',
  compareAndDelete: 'compareAndDelete',
};

export class V2Stats {
  readonly #counts: Readonly<Record<CountedAction, V2Count>> = {
    get: newCount(),
    set: newCount(),
    delete: newCount(),
    update: newCount(),
    create: newCount(),
    compareAndSwap: newCount(),
    compareAndDelete: newCount(),
  };
  #expiredCount = 0;

  count(action: CountedAction, succeeded: boolean): void {
    if (succeeded) this.#counts[action].succeeded++;
    else this.#counts[action].failed++;
  }

  countExpired(): void {
    this.#expiredCount++;
  }

  /** The counters under their names in the HTTP response. */
  view(watcherCount: number): Readonly<Record<string, number>> {
    const view: Record<string, number> = {};
    for (const action of COUNTED) {
      view[`${NAMES[action]}Success`] = this.#counts[action].succeeded;
      view[`${NAMES[action]}Fail`] = this.#counts[action].failed;
    }
    return { ...view, expireCount: this.#expiredCount, watchers: watcherCount };
  }
}

function newCount(): V2Count {
  return { succeeded: 0, failed: 0 };
}
