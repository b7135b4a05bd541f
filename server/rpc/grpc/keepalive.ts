// Enforces keepalive on a connection as grpc-go does (internal/transport/http2_server.go): limits
// client pings, and pings and then disconnects a silent client.

/**
 * grpc-go: internal/transport/http2_server.go: least span between pings of a client without open
 * streams.
 */
const IDLE_PING_SPAN_MS = 2 * 60 * 60 * 1000;

/** grpc-go: the third strike closes the connection. */
const PING_STRIKES_MAX = 2;

export interface KeepaliveOptions {
  /** Minimum interval between pings from a client with open streams. */
  readonly minTimeMs: number;
  /** True allows minTimeMs also without open streams. */
  readonly permitWithoutStream: boolean;
  /** True if clients with TLS may ping freely. */
  readonly exemptsTls?: boolean;
  /** Silence after which the server pings. It never does if this or `timeoutMs` is 0. */
  readonly intervalMs: number;
  /** Silence after that ping which ends the connection. */
  readonly timeoutMs: number;
}

/** The action that the connection must take. */
export type KeepaliveAction = 'none' | 'ping' | 'close';

export class Keepalive {
  readonly #options: KeepaliveOptions;
  #lastPingMs = Number.NEGATIVE_INFINITY;
  #strikes = 0;
  /**
   * The response frame count at the last ping. A client that receives responses may ping freely.
   */
  #answeredFrames = 0;
  #lastReadMs: number;
  /** When our ping went out; NaN while none is outstanding. */
  #pingSentMs = Number.NaN;

  constructor(options: KeepaliveOptions, nowMs: number) {
    this.#options = options;
    this.#lastReadMs = nowMs;
  }

  /** Called when any data arrives. */
  onReceived(nowMs: number): void {
    this.#lastReadMs = nowMs;
  }

  /**
   * Handles a ping from the client. `answeredFrames` counts the response frames sent so far.
   * Returns false if the client has pinged too often.
   */
  onPing(nowMs: number, activeStreams: number, answeredFrames: number): boolean {
    const previousMs = this.#lastPingMs;
    this.#lastPingMs = nowMs;
    if (answeredFrames !== this.#answeredFrames) {
      this.#answeredFrames = answeredFrames;
      this.#strikes = 0;
      return true;
    }
    const idle = activeStreams < 1 && !this.#options.permitWithoutStream;
    const spanMs = idle ? IDLE_PING_SPAN_MS : this.#options.minTimeMs;
    if (previousMs + spanMs > nowMs) this.#strikes++;
    return this.#strikes <= PING_STRIKES_MAX;
  }

  /** Called about once a second. */
  tick(nowMs: number): KeepaliveAction {
    if (this.#options.intervalMs <= 0 || this.#options.timeoutMs <= 0) return 'none';
    if (!Number.isNaN(this.#pingSentMs)) {
      if (this.#lastReadMs >= this.#pingSentMs) this.#pingSentMs = Number.NaN;
      else return nowMs - this.#pingSentMs >= this.#options.timeoutMs ? 'close' : 'none';
    }
    if (nowMs - this.#lastReadMs < this.#options.intervalMs) return 'none';
    this.#pingSentMs = nowMs;
    return 'ping';
  }
}
