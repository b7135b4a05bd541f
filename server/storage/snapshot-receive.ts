// Saves a database received from the network: writes a temporary file, fsyncs it and renames it.

import { open, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { move } from '../../lib/process/durable-files.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import { RECEIVED_SYNC_BYTES } from './limits.ts';

/** The longest pause after a piece. On a slow link, pieces take long but cause little load. */
const RECEIVE_PAUSE_MS_MAX = 50;

/** Total pause time per received database. */
const RECEIVE_PAUSES_MS_MAX = 60_000;

let receiveCount = 0;

/**
 * Writes `body` to `path` and returns its size, cleaning up on failure. While `mayRest` is true, it
 * pauses after each piece for as long as the piece took, to reduce load on the sender and the disk.
 * `onSynced` receives the final fsync's duration.
 */
export async function receiveDatabase(
  body: AsyncIterable<Uint8Array>,
  path: string,
  mayRest: () => boolean,
  onSynced: (seconds: number) => void = () => undefined,
): Promise<number> {
  const temporary = `${dirname(path)}/tmp-received-${process.pid}-${receiveCount++}`;
  let sizeBytes = 0;
  try {
    const file = await open(temporary, 'wx', 0o600);
    try {
      let unsyncedBytes = 0;
      let pausedMs = 0;
      let pieceStartMs = performance.now();
      for await (const piece of body) {
        // Unlike `write`, this never writes partially.
        await file.writeFile(piece);
        sizeBytes += piece.length;
        unsyncedBytes += piece.length;
        if (unsyncedBytes < RECEIVED_SYNC_BYTES) continue;
        await file.datasync();
        unsyncedBytes = 0;
        if (pausedMs < RECEIVE_PAUSES_MS_MAX && mayRest()) {
          const pauseMs = Math.min(performance.now() - pieceStartMs, RECEIVE_PAUSE_MS_MAX);
          pausedMs += pauseMs;
          await sleep(pauseMs);
        }
        pieceStartMs = performance.now();
      }
      const syncMs = performance.now();
      await file.sync();
      onSynced((performance.now() - syncMs) / 1000);
    } finally {
      await file.close();
    }
    await move(temporary, path);
    return sizeBytes;
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}
