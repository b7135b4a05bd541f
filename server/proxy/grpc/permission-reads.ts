// Asks the cluster whether a watcher may read its keys, with a minimal read as the caller, which
// the cluster rejects if it would reject the watch. Few reads start at once. Watchers with the same
// token and range share one that still waits for its turn, and never one that was sent before they
// came.
import type { EtcdClient } from '../../../client/client.ts';
import { createRangeRequest, type ResponseHeader } from '../../../lib/proto/gen/rpc.ts';
import type { KeyRange } from './range-index.ts';

/**
 * Reads that check the permission of watchers and start together. Enough to keep the proxy busy,
 * and few enough that it handles answers in between.
 */
export const PERMISSION_READS_MAX = 64;

/**
 * After this time such a read goes on without counting, so that a user who waits out a rate limit
 * does not hold up the others. It is about what the proxy needs to send a full round of reads.
 */
const PERMISSION_TURN_MS = 5;

interface Reader extends KeyRange {
  readonly token: string;
  readonly isClosed: boolean;
}

type Waiting = readonly [Reader, (header: ResponseHeader | undefined) => void];

export class PermissionReads {
  readonly #client: EtcdClient;
  readonly #wait: (ms: number) => Promise<void>;
  /** By token and range, the oldest first. */
  readonly #waiting: Map<string, Waiting[]> = new Map();
  /** For each token, the last of its reads that wait. */
  readonly #lastIds: Map<string, string> = new Map();
  /** The latest read that had none with its token before it. */
  #newcomerId = '';
  #runningCount = 0;

  constructor(client: EtcdClient, wait: (ms: number) => Promise<void>) {
    this.#client = client;
    this.#wait = wait;
  }

  /** Resolves with the header of the read, or with undefined if it failed for any reason. */
  check(reader: Reader, rangeId: string): Promise<ResponseHeader | undefined> {
    return new Promise((resolve) => {
      const id = `${reader.token.length} ${reader.token}${rangeId}`;
      const waiting = this.#waiting.get(id) ?? this.#enqueue(id, reader.token);
      waiting.push([reader, resolve]);
      if (this.#runningCount < PERMISSION_READS_MAX) void this.#run();
    });
  }

  #enqueue(id: string, token: string): Waiting[] {
    const waiting: Waiting[] = [];
    if (!this.#lastIds.has(token)) this.#newcomerId = id;
    this.#lastIds.set(token, id);
    this.#waiting.set(id, waiting);
    return waiting;
  }

  async #run(): Promise<void> {
    this.#runningCount++;
    for (const oldestId of this.#waiting.keys()) {
      // A newcomer passes the queue, since it may not be part of the crowd before it.
      if (this.#newcomerId !== oldestId && this.#waiting.has(this.#newcomerId)) {
        await this.#serve(this.#newcomerId);
      }
      await this.#serve(oldestId);
    }
    this.#runningCount--;
  }

  /** Sends the read if it still waits. Resolves with its answer, or at the end of its turn. */
  async #serve(id: string): Promise<void> {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    this.#waiting.delete(id);
    const [{ token }] = waiting[0] as Waiting;
    if (this.#lastIds.get(token) === id) this.#lastIds.delete(token);
    const [reader] = waiting.find(([{ isClosed }]) => !isClosed) ?? [];
    const answered = Promise.resolve(reader && this.#read(reader)).then((header) => {
      for (const [, resolve] of waiting) resolve(header);
    });
    await Promise.race([answered, this.#wait(PERMISSION_TURN_MS)]);
  }

  async #read({ key, rangeEnd, token }: Reader): Promise<ResponseHeader | undefined> {
    const request = createRangeRequest({ key, rangeEnd, limit: 1, keysOnly: true });
    try {
      return (await this.#client.kv.range(request, { token })).header;
    } catch {
      return undefined;
    }
  }
}
