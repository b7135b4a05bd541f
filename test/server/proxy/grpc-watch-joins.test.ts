// Goal: a watcher gets every event once and in order, whenever it joins a shared watch. Method: a
// proxy in front of three members, which take writes all the time; watchers begin at random moments
// and revisions, and are compared with a member's history. A failure means lost or repeated events.
import { expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import type { Watcher } from '../../../client/watch.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { Prng } from '../../../lib/base/prng.ts';
import { TestCluster } from '../../support/cluster.ts';
import { Proxies } from '../../support/grpc-proxy.ts';
import { seedsOr } from '../../support/seeds.ts';
import { PATIENT } from '../../support/server-process.ts';

const CLIENTS = 12;
const WATCHERS_PER_CLIENT = 50;
const PREFIXES = ['keys/', 'keys/a/'];
/** Within both prefixes, and written last. */
const LAST_KEY = 'keys/a/last';

interface Change {
  readonly key: string;
  readonly revision: number;
}

interface Seen {
  readonly prefix: string;
  readonly start: number;
  readonly changes: readonly Change[];
}

/** One writer at each member. */
class Writers {
  revision = 1;
  readonly #done: Promise<unknown>;
  readonly #waiting: (() => void)[] = [];
  #isStopped = false;

  constructor(cluster: TestCluster, seed: number) {
    const writers = cluster.members.map(({ client }, i) => this.#write(client, new Prng(seed + i)));
    this.#done = Promise.all(writers);
  }

  async afterWrites(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await new Promise<void>((wake) => this.#waiting.push(wake));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
  }

  async #write({ kv }: EtcdClient, random: Prng): Promise<void> {
    while (!this.#isStopped) {
      const key = `keys/${random.below(2) === 0 ? 'a' : 'b'}/${random.below(5)}`;
      const { header } = await (random.below(8) === 0 ? kv.delete(key) : kv.put(key, ''));
      this.revision = Math.max(this.revision, header?.revision ?? 0);
      for (const wake of this.#waiting.splice(0)) wake();
    }
  }
}

/** Reads until the last key, or until at least `count` events have come. */
async function read(watcher: Watcher, count: number): Promise<Change[]> {
  const changes: Change[] = [];
  for await (const { events } of watcher) {
    for (const { kv } of events) {
      if (kv !== undefined) changes.push({ key: utf8Text(kv.key), revision: kv.modRevision });
    }
    if (changes.length >= count || changes.at(-1)?.key === LAST_KEY) break;
  }
  return changes;
}

/** Resolves when all watchers of the client are created. */
async function join(client: EtcdClient, writers: Writers, random: Prng): Promise<Promise<Seen>[]> {
  const seen: Promise<Seen>[] = [];
  for (let i = 0; i < WATCHERS_PER_CLIENT; i++) {
    await writers.afterWrites(random.below(8));
    const prefix = PREFIXES[random.below(PREFIXES.length)] ?? '';
    // Half of them begin now, and the others shortly before or after.
    const near = Math.max(writers.revision - 3 + random.below(12), 1);
    // Rounding makes several clients resume from the same revision.
    const startRevision = random.below(2) === 0 ? 0 : near - ((near - 1) % random.between(1, 20));
    const watcher = client.watches.open(prefix, { prefix: true, startRevision });
    const { header } = await watcher.whenCreated();
    const start = startRevision || (header?.revision ?? 0) + 1;
    if (random.below(10) === 0) watcher.requestProgress();
    const count = random.below(30) === 0 ? Number.POSITIVE_INFINITY : 1 + random.below(40);
    seen.push(read(watcher, count).then((changes) => ({ prefix, start, changes })));
  }
  return seen;
}

it.each(seedsOr(1, 1))('shows no gap to watchers that join during writes, seed %i', (seed) =>
  TestCluster.run({ size: 3 }, async (cluster) => {
    const proxies = new Proxies();
    const { address } = await proxies.start(cluster.endpoints.join());
    const clients = Array.from(
      { length: CLIENTS },
      () => new EtcdClient({ endpoints: [address], ...PATIENT }),
    );
    const writers = new Writers(cluster, 1000 * seed);
    try {
      const joined = await Promise.all(
        clients.map((client, i) => join(client, writers, new Prng(1000 * seed + 100 + i))),
      );
      // Some watchers begin in the future.
      await writers.afterWrites(30);
      await writers.stop();
      const direct = cluster.anyClient();
      await direct.kv.put(LAST_KEY, '');
      const all = direct.watches.open('keys/', { prefix: true, startRevision: 1 });
      const history = await read(all, Number.POSITIVE_INFINITY);
      const wrong = (await Promise.all(joined.flat())).flatMap(({ prefix, start, changes }) => {
        const due = history.filter(
          ({ key, revision }) => key.startsWith(prefix) && revision >= start,
        );
        const at = changes.findIndex(({ revision }, i) => revision !== due[i]?.revision);
        if (at < 0 && changes.length > 0) return [];
        return `${prefix} from ${start}: ${changes[at]?.revision} in place of ${due[at]?.revision}`;
      });
      expect(wrong).toEqual([]);
    } finally {
      await writers.stop();
      for (const client of clients) client.close();
      await proxies.stop();
    }
  }),
);
