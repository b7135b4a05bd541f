// The programs that run while endpoints are killed, and write down what they see: writers,
// watchers and contenders for one lock.
import { randomUUID } from 'node:crypto';
import {
  ClientError,
  type EtcdClient,
  EtcdError,
  Mutex,
  putOp,
  Session,
} from '../../../client/index.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { delay } from '../../support/until.ts';
import type { Change, History } from './history.ts';

/** Runs `act` until `stop`, and returns the number of failed calls. Other errors are bugs. */
export async function repeat(stop: AbortSignal, act: () => Promise<void>): Promise<number> {
  let failed = 0;
  while (!stop.aborted) {
    await act().catch((error: unknown) => {
      if (!(error instanceof ClientError || error instanceof EtcdError)) throw error;
      failed++;
    });
  }
  return failed;
}

export async function write(client: EtcdClient, history: History): Promise<void> {
  const value = randomUUID();
  const key = `keys/${value[0]}`;
  const { header } = await client.kv.put(key, value);
  history.acknowledged.push({ revision: header?.revision ?? 0, key, value });
}

/** The key whose event ends all watchers. */
export const LAST_KEY = 'last';

/** Notes every event of the store. A slow watcher stalls now and then, so that its queue fills. */
export async function watch(
  client: EtcdClient,
  seen: Change[],
  pace: 'fast' | 'slow',
): Promise<void> {
  for await (const { events } of client.watches.open('', { prefix: true, startRevision: 1 })) {
    for (const { kv } of events) {
      if (kv === undefined) throw new Error('an event without a key');
      const key = utf8Text(kv.key);
      if (key === LAST_KEY) return;
      seen.push({ revision: kv.modRevision, key, value: utf8Text(kv.value) });
    }
    if (pace === 'slow' && Math.random() < 0.005) await delay(200);
  }
}

/** Takes the lock again and again with one session, until that is lost. */
export async function contend(
  client: EtcdClient,
  history: History,
  stop: AbortSignal,
): Promise<void> {
  await using session = await Session.open(client, { ttlSeconds: 10 });
  await repeat(session.until({ signal: stop }).signal, async () => {
    await using mutex = new Mutex(session, 'lock');
    await mutex.lock({ signal: stop });
    const token = mutex.fencingToken;
    history.lock.push({ step: 'enter', token });
    try {
      const txn = { compare: [mutex.isOwner()], success: [putOp('guarded', randomUUID())] };
      const { succeeded } = await client.kv.txn(txn, { signal: session.lost });
      if (!succeeded) history.lock.push({ step: 'fenced', token });
    } finally {
      history.lock.push({ step: 'leave', token });
    }
  });
}
