// Deletes the keys of released locks again when a restore of the cluster has brought them back.
// Their session is alive, so they would block every other contender for good.

import { utf8Text } from '../lib/base/bytes.ts';
import type { EtcdClient } from './client.ts';
import type { LeaseKeeper } from './keep-alive.ts';
import { RELEASED_KEYS_MAX } from './limits.ts';
import { compareCreate, deleteOp } from './op.ts';

export class ReleasedKeys {
  readonly #client: EtcdClient;
  readonly #leaseId: bigint;
  /** The create revision that each key last had. */
  readonly #revisions: Map<string, number> = new Map();
  #cleaning: Promise<void> | undefined = undefined;

  constructor(client: EtcdClient, keeper: LeaseKeeper) {
    this.#client = client;
    this.#leaseId = keeper.id;
    keeper.on('renewed', () => {
      if (!keeper.wasInterrupted || this.#cleaning !== undefined) return;
      keeper.wasInterrupted = false;
      this.#cleaning = this.#clean()
        .catch(() => {
          keeper.wasInterrupted = true;
        })
        .finally(() => {
          this.#cleaning = undefined;
        });
    });
  }

  add(key: string, createRevision: number): void {
    const [oldest = key] = this.#revisions.set(key, createRevision).keys();
    if (this.#revisions.size > RELEASED_KEYS_MAX) this.#revisions.delete(oldest);
  }

  /** To be awaited before the key is used again. */
  async forget(key: string): Promise<void> {
    if (this.#revisions.delete(key)) await this.#cleaning;
  }

  async #clean(): Promise<void> {
    if (this.#revisions.size === 0) return;
    const { keys } = await this.#client.leases.timeToLive(this.#leaseId, { keys: true });
    for (const key of keys) {
      const revision = this.#revisions.get(utf8Text(key));
      if (revision === undefined) continue;
      // A newer key belongs to another session on the same lease.
      const compare = [compareCreate(key, '<', revision + 1)];
      await this.#client.kv.txn({ compare, success: [deleteOp(key)] });
    }
  }
}
