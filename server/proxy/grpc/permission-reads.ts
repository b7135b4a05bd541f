// Asks the cluster whether a watcher may read its keys, with a minimal read as the caller, which
// the cluster rejects if it would reject the watch. Few reads run at once. Watchers with the same
// token and range share one that still waits for its turn, and never one that was sent before they
// came.
import type { EtcdClient } from '../../../client/client.ts';
import { createRangeRequest, type ResponseHeader } from '../../../lib/proto/gen/rpc.ts';
import { PERMISSION_READS_MAX, PERMISSION_TURN_MS } from '../limits.ts';
import type { KeyRange } from './range-index.ts';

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
  #runningCount = 0;

  constructor(client: EtcdClient, wait: (ms: number) => Promise<void>) {
    this.#client = client;
    this.#wait = wait;
  }

  /** Resolves with the header of the read, or with undefined if it failed for any reason. */
  check(reader: Reader, rangeId: string): Promise<ResponseHeader | undefined> {
    return new Promise((resolve) => {
      const id = `${reader.token.length} ${reader.token}${rangeId}`;
      const waiting = this.#waiting.get(id) ?? [];
      waiting.push([reader, resolve]);
      this.#waiting.set(id, waiting);
      if (this.#runningCount < PERMISSION_READS_MAX) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#runningCount++;
    for (const [id, waiting] of this.#waiting) {
      this.#waiting.delete(id);
      const [reader] = waiting.find(([{ isClosed }]) => !isClosed) ?? [];
      const answered = Promise.resolve(reader && this.#read(reader)).then((header) => {
        for (const [, resolve] of waiting) resolve(header);
      });
      const overdue = this.#wait(PERMISSION_TURN_MS).then(() => true);
      // Doubles the reads of the next turn, so that a long queue of slow ones is soon passed.
      if ((await Promise.race([answered, overdue])) === true) void this.#run();
    }
    this.#runningCount--;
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
