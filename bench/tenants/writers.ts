// Writers that put as fast as the member answers, and retry at once when it refuses.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import { createPutRequest, encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { type CallEvents, Connection } from '../load/connection.ts';
import type { Login } from './setup.ts';

export const PUT = '/etcdserverpb.KV/Put';
const KEYS_PER_WRITER = 20;

export function putOf(key: string, valueBytes = 256): Uint8Array {
  return encodePutRequest(
    createPutRequest({ key: utf8Bytes(key), value: new Uint8Array(valueBytes) }),
  );
}

export class Writers {
  readonly #writers: { connection: Connection; puts: Uint8Array[] }[] = [];

  /** One connection for each login, with `depth` requests in flight on it. */
  static async open(endpoint: string, logins: readonly Login[], depth: number): Promise<Writers> {
    const all = new Writers();
    for (const { user, token } of logins) {
      const connection = await Connection.open(endpoint, token);
      for (let i = 0; i < depth; i++) {
        const puts = Array.from({ length: KEYS_PER_WRITER }, (_, key) =>
          putOf(`/${user}/${all.#writers.length}/${key}`),
        );
        all.#writers.push({ connection, puts });
      }
    }
    return all;
  }

  /** Returns successful puts a second. */
  async run(durationMs: number): Promise<number> {
    const startMs = performance.now();
    let putCount = 0;
    const loops = this.#writers.map(
      ({ connection, puts }) =>
        new Promise<void>((resolve, reject) => {
          let sent = 0;
          const next = (): void =>
            connection.unary(PUT, puts[sent++ % puts.length] as Uint8Array, events);
          const events: CallEvents = {
            onMessage: () => void putCount++,
            onEnd: (status, message) => {
              if (status !== 0 && !message.includes('requests per second'))
                reject(new Error(message));
              else if (performance.now() - startMs < durationMs) next();
              else resolve();
            },
          };
          next();
        }),
    );
    const counted = sleep(durationMs).then(() => (putCount * 1000) / (performance.now() - startMs));
    await Promise.all(loops);
    return await counted;
  }

  close(): void {
    for (const { connection } of this.#writers) connection.close();
  }
}
