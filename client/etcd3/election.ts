// An election with etcd3's key layout, `election/<name>/<lease ID in decimal>`, so that programs
// using either library take part in the same one.
import { Campaign } from './campaign.ts';
import { readLeader, valueAs } from './candidates.ts';
import { ELECTION_TTL_SECONDS } from './limits.ts';
import type { Namespace } from './namespace.ts';
import { ElectionObserver } from './observer.ts';

/** Chooses one leader among processes: `await client.election('cron').campaign(name).wait()`. */
export class Election {
  /** The start of the keys of all elections. */
  static readonly prefix = 'election';
  readonly name: string;
  readonly #candidates: Namespace;
  readonly #ttlSeconds: number;

  /** `ttl` is how many seconds a crashed candidate keeps its place (default: 60). */
  constructor(parent: Namespace, name: string, ttl: number = ELECTION_TTL_SECONDS) {
    this.name = name;
    this.#candidates = parent.namespace(`${Election.prefix}/${name}/`);
    this.#ttlSeconds = ttl;
  }

  /** Becomes a candidate; observers see `value` while it leads. */
  campaign(value: string): Campaign {
    return new Campaign(this.#candidates, value, this.#ttlSeconds);
  }

  /** Reads the leader's value; undefined when there is no leader. */
  leader(encoding?: BufferEncoding): Promise<string | undefined>;
  leader(encoding: 'buffer'): Promise<Buffer | undefined>;
  async leader(encoding: BufferEncoding | 'buffer' = 'utf8'): Promise<string | Buffer | undefined> {
    const { kvs } = await readLeader(this.#candidates);
    return valueAs(kvs[0], encoding);
  }

  /** Follows the leader; resolves once the current one is known. */
  observe(): Promise<ElectionObserver> {
    const observer = new ElectionObserver(this.#candidates);
    return new Promise((resolve, reject) => {
      observer.once('change', () => resolve(observer)).once('error', reject);
    });
  }
}
