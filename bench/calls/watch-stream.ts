// Watches that share one stream, as those of clientv3 do.

import * as rpc from '../../lib/proto/gen/rpc.ts';
import type { CallStream } from '../load/call-stream.ts';
import type { Connection } from '../load/connection.ts';
import { Path } from '../load/task.ts';

interface Watch {
  isCreated: boolean;
  isCanceled: boolean;
  eventCount: number;
  onChange?: () => void;
}

export interface OpenWatch {
  /** Resolves once the watch has had this many events in all. One caller may wait at a time. */
  readonly received: (eventCount: number) => Promise<void>;
  readonly cancel: () => Promise<void>;
}

export class WatchStream {
  readonly #stream: CallStream;
  readonly #watches: Map<bigint, Watch> = new Map();
  #lastId = 0n;
  #endReason: string | undefined;

  constructor(connection: Connection) {
    this.#stream = connection.stream(Path.watch, {
      onMessage: (bytes, start, end) =>
        this.#take(rpc.decodeWatchResponse(bytes.subarray(start, end))),
      onEnd: (status, text) => {
        this.#endReason = `status ${status}: ${text}`;
        for (const watch of this.#watches.values()) watch.onChange?.();
      },
    });
  }

  async open(request: Partial<rpc.WatchCreateRequest>): Promise<OpenWatch> {
    const watchId = ++this.#lastId;
    const watch: Watch = { isCreated: false, isCanceled: false, eventCount: 0 };
    this.#watches.set(watchId, watch);
    this.#send({ createRequest: rpc.createWatchCreateRequest({ ...request, watchId }) });
    await this.#until(watch, () => watch.isCreated);
    return {
      received: (eventCount) => this.#until(watch, () => watch.eventCount >= eventCount),
      cancel: () => {
        this.#send({ cancelRequest: { watchId } });
        return this.#until(watch, () => watch.isCanceled);
      },
    };
  }

  /** Creates a watch, and cancels it after `eventCount` events. */
  async read(request: Partial<rpc.WatchCreateRequest>, eventCount: number): Promise<void> {
    const watch = await this.open(request);
    await watch.received(eventCount);
    await watch.cancel();
  }

  #send(request: Partial<rpc.WatchRequest>): void {
    this.#stream.send(rpc.encodeWatchRequest(rpc.createWatchRequest(request)), false);
  }

  #take({ watchId, created, canceled, events }: rpc.WatchResponse): void {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return;
    watch.isCreated ||= created;
    watch.isCanceled = canceled;
    watch.eventCount += events.length;
    if (canceled) this.#watches.delete(watchId);
    watch.onChange?.();
  }

  async #until(watch: Watch, isReached: () => boolean): Promise<void> {
    while (!isReached()) {
      if (watch.isCanceled) throw new Error('the server canceled a watch');
      if (this.#endReason !== undefined) throw new Error(`watches ended with ${this.#endReason}`);
      await new Promise<void>((resolve) => {
        watch.onChange = resolve;
      });
    }
  }
}
