// Tells the holder of a lock or a leadership that it holds it no longer. A live session is not
// enough: anyone may delete the holder's key, and the next contender then takes over.

import { setMaxListeners } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { GrpcStatus } from '../lib/base/errors.ts';
import type { RangeResponse } from '../lib/proto/gen/rpc.ts';
import type { EtcdClient } from './client.ts';
import { ClientError } from './client-error.ts';
import { RETRY_WAIT_MAX_MS } from './limits.ts';
import type { Session } from './session.ts';
import { needsRead } from './watch.ts';

interface OwnedKey {
  readonly key: string;
  readonly createRevision: number;
}

export class Ownership {
  /** Aborted when the key is deleted, the session is lost, or `end` is called. */
  readonly lost: AbortSignal;
  readonly #losing: AbortController = new AbortController();

  /** The key is known to have existed at `revision`. */
  constructor(session: Session, owned: OwnedKey, revision: number = owned.createRevision) {
    this.lost = this.#losing.signal;
    setMaxListeners(0, this.lost);
    const onLost = (): void => this.#losing.abort(session.lost.reason);
    if (session.lost.aborted) onLost();
    else session.lost.addEventListener('abort', onLost);
    void untilDeleted(session.client, owned, revision, this.lost).then((isDeleted) => {
      session.lost.removeEventListener('abort', onLost);
      const message = `ownership lost: key ${owned.key} was deleted`;
      this.#losing.abort(
        isDeleted ? new ClientError(GrpcStatus.failedPrecondition, message) : undefined,
      );
    });
  }

  end(): void {
    this.#losing.abort();
  }
}

/** What a recipe throws when its session ends while it waits. */
export function sessionExpired(recipe: string, cause?: unknown): ClientError {
  return new ClientError(GrpcStatus.failedPrecondition, `${recipe}: session is expired`, { cause });
}

/** False when the signal is aborted or the client is closed first. Never rejects. */
async function untilDeleted(
  client: EtcdClient,
  { key, createRevision }: OwnedKey,
  revision: number,
  signal: AbortSignal,
): Promise<boolean> {
  for (let seen: number | undefined = revision; !signal.aborted; seen = undefined) {
    try {
      if (seen === undefined) {
        const current: RangeResponse = await client.kv.get(key, { signal, keysOnly: true });
        if (current.kvs[0]?.createRevision !== createRevision) return true;
        seen = current.header?.revision ?? 0;
      }
      const options = { signal, noPut: true, startRevision: seen + 1 };
      for await (const { events } of client.watches.follow(key, options)) {
        if (events.length > 0) return true;
      }
      return false;
    } catch (error) {
      if (needsRead(error)) continue;
      await wait(RETRY_WAIT_MAX_MS, undefined, { signal }).catch(() => undefined);
    }
  }
  return false;
}
