// Keeps a key registered while its process runs. The key is tied to a session, and is written again
// with a new one if that is lost. Other processes find such keys with an Informer.

import { setTimeout as wait } from 'node:timers/promises';
import { BYTES, CLIENT, check, checkOptions, FUNCTION } from '../arguments.ts';
import type { EtcdClient } from '../client.ts';
import { RETRY_WAIT_MAX_MS } from '../limits.ts';
import type { BytesLike, CallOptions } from '../method.ts';
import { SESSION_OPTIONS } from '../option-shapes.ts';
import { Session, type SessionOptions } from '../session.ts';
import { within } from '../within.ts';

/** The TTL of a registration. `signal` and `timeoutMs` apply to the first attempt only. */
export interface RegisterOptions
  extends Pick<SessionOptions, 'ttlSeconds' | 'signal' | 'timeoutMs'> {
  /** Called when the lease was lost, and for each failed attempt to register again. */
  readonly onError?: (error: unknown) => void;
}

/** A key that is kept alive until `close`. */
export interface Registration extends AsyncDisposable {
  /**
   * Deletes the key now.
   * @throws What a write throws. The key then expires with its lease.
   * @example
   * ```ts
   * await entry.close({ timeoutMs: 2000 });
   * ```
   */
  close(options?: Pick<CallOptions, 'signal' | 'timeoutMs'>): Promise<void>;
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
  check('client', client, CLIENT);
  check('key', key, BYTES);
  check('value', value, BYTES);
  checkOptions(options, { ...SESSION_OPTIONS, onError: FUNCTION });
  const { signal: starting, timeoutMs, onError, ...lease } = options;
  const closing = new AbortController();
  const signal = AbortSignal.any([closing.signal, client.closed]);
  const open = async (): Promise<Session> => {
    const opened = await Session.open(client, { ...lease, signal });
    await client.kv.put(key, value, { lease: opened.leaseId }).catch((error: unknown) => {
      // Otherwise each refused attempt would leave a lease behind.
      opened.close().catch(() => undefined);
      throw error;
    });
    return opened;
  };
  const first = open();
  let session = await within(first, starting, timeoutMs).catch((error: unknown) => {
    closing.abort();
    // The key may still be written. If it cannot be deleted then, it expires.
    first.then((late) => late.close()).catch(() => undefined);
    throw error;
  });
  const keep = async (): Promise<void> => {
    let failure: unknown = await session.done;
    while (!signal.aborted) {
      onError?.(failure);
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
  const close = async (call?: CallOptions): Promise<void> => {
    closing.abort();
    session.orphan();
    const closed = kept.then(() => session[Symbol.asyncDispose]());
    await within(closed, call?.signal, call?.timeoutMs);
  };
  return { close, [Symbol.asyncDispose]: close };
}
