// The interface between listeners and HTTP routes. It is the same for HTTP/1.1 and for HTTP/2 on
// the gRPC port. Types only.

/** A whole request: the body has arrived and is bounded by the listener's limit. */
export interface HttpRequest {
  /** Upper case. */
  readonly method: string;
  /** Path without the query, as sent (not percent-decoded). */
  readonly path: string;
  readonly query: URLSearchParams;
  /** The query as sent; absent where a test makes its own request. */
  readonly rawQuery?: string;
  /** Names in lower case; repeated fields joined by ", ". `host` is also filled from :authority. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** True over TLS. */
  readonly secure: boolean;
  /** ip:port of the peer, "@" for a unix socket; absent where a test makes its own request. */
  readonly remoteAddress?: string;
  /** Common name of the verified client certificate; absent without one. */
  readonly clientCommonName?: string;
  /** For handlers whose answer may take long; absent where a test makes its own request. */
  readonly exchange?: HttpExchange;
  /** Further input after `body`: of a WebSocket, or of a JSON stream over HTTP/2. */
  readonly parts?: HttpBodyParts;
}

/** The rest of a body that continues while the response is sent. */
export interface HttpBodyParts {
  /** Requests the next part. Calling it again replaces the listener. */
  next(listener: HttpPartListener): void;
}

export interface HttpPartListener {
  onPart(bytes: Uint8Array): void;
  /** No further part comes. A WebSocket's body never ends. */
  onEnd(): void;
}

/** Lets a handler observe a pending request. */
export interface HttpExchange {
  /** Called if the peer disconnects before the response. */
  onGone: (() => void) | undefined;
}

export interface HttpResponse {
  readonly status: number;
  /** Names in any case; content-length and date are added by the listener. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string | HttpStreamBody;
}

/** A body of unknown length, for the streaming gateway paths. */
export interface HttpStreamBody {
  /** Called once, after the headers were sent; the body writes to `sink` from now on. */
  start(sink: HttpSink): void;
  /** The peer has read enough after `write` returned false. */
  onDrain(): void;
  /** The peer has disconnected. No further writes are allowed. */
  onAborted(): void;
}

export interface HttpSink {
  /** Queues a part; false asks the caller to wait for onDrain. */
  write(part: Uint8Array | string): boolean;
  end(): void;
  /** Ends a body that cannot be completed, in a way that no client takes for its end. */
  abort(): void;
}

/** `respond` is called exactly once, at any later time. */
export type HttpHandler = (request: HttpRequest, respond: (response: HttpResponse) => void) => void;
