// Chooses the stream of a watcher. Watchers share one unless they need other metadata.
import type { Caller, StreamOptions } from './caller.ts';
import { RETIRED_WATCH_STREAMS_MAX } from './limits.ts';
import { WatchStream } from './watch-stream.ts';

export class WatchStreams {
  readonly #caller: Caller;
  /** By metadata, the oldest first. All but the last are retired. */
  readonly #streams: Map<string, Set<WatchStream>> = new Map();

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  shared(options: StreamOptions): WatchStream {
    const key = JSON.stringify([options.requireLeader, options.token]);
    const streams = this.#streams.get(key) ?? new Set();
    const newest = [...streams].at(-1);
    if (newest?.isRetired === false) return newest;
    for (const old of [...streams].slice(0, -RETIRED_WATCH_STREAMS_MAX)) old.drain();
    const stream = new WatchStream(this.#caller, options, () => {
      streams.delete(stream);
      if (streams.size === 0) this.#streams.delete(key);
    });
    this.#streams.set(key, streams.add(stream));
    return stream;
  }

  exclusive(options: StreamOptions): WatchStream {
    return new WatchStream(this.#caller, options, () => undefined);
  }
}
