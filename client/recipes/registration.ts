// Owns a key that exists while its process lives: tied to a session, and written again under a new
// one when that was lost. Others find such keys with an Informer.
import { setTimeout as wait } from 'node:timers/promises';
import type { EtcdClient } from '../client.ts';
import { RETRY_WAIT_MAX_MS } from '../limits.ts';
import type { BytesLike } from '../method.ts';
import { Session, type SessionOptions } from '../session.ts';

/** The TTL of a registration (default: 60 s), and where its failures are reported. */
export interface RegisterOptions extends Pick<SessionOptions, 'ttlSeconds'> {
  /** Called when the lease was lost, and for each failed attempt to register again. */
  readonly onError?: (error: unknown) => void;
}

/** A key that is kept alive until `close`. */
export interface Registration extends AsyncDisposable {
  /** Deletes the key now. */
  close(): Promise<void>;
}

/**
 * Keeps a key alive while this process lives. Resolves when the key is written. Throws when that
 * first attempt fails.
 * @example
 * ```ts
 * await using entry = await register(client, 'services/web/a', address, { ttlSeconds: 10 });
 * ```
 */
export async function register(
  client: EtcdClient,
  key: string,
  value: BytesLike,
  options: RegisterOptions = {},
): Promise<Registration> {
  const closing = new AbortController();
  const signal = AbortSignal.any([closing.signal, client.closed]);
  const open = async (): Promise<Session> => {
    const opened = await Session.open(client, { ...options, signal });
    await client.kv.put(key, value, { lease: opened.leaseId }).catch((error: unknown) => {
      opened.orphan();
      throw error;
    });
    return opened;
  };
  let session = await open();
  const keep = async (): Promise<void> => {
    let failure: unknown = await session.done;
    while (!signal.aborted) {
      options.onError?.(failure);
      try {
        session = await open();
        if (!signal.aborted) failure = await session.done;
      } catch (error) {
        failure = error;
        await wait(RETRY_WAIT_MAX_MS, undefined, { signal }).catch(() => undefined);
      }
    }
  };
  const kept = keep();
  const close = async (): Promise<void> => {
    closing.abort();
    session.orphan();
    await kept;
    await session[Symbol.asyncDispose]();
  };
  return { close, [Symbol.asyncDispose]: close };
}
