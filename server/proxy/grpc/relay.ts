// Relays streams through the proxy message by message, with backpressure.
import type {
  BidiCall,
  BidiListener,
  CancelReason,
  GrpcCall,
  GrpcMethod,
  SendingCall,
  ServerStreamCall,
  ServerStreamListener,
} from '../../rpc/grpc/types.ts';
import { type AnswerStream, type DuplexStream, failFrom, type Upstream } from './upstream.ts';

type Change = (message: Uint8Array) => Uint8Array;

function unchanged(message: Uint8Array): Uint8Array {
  return message;
}

/** A server-streaming method. The request and the responses can be rewritten. */
export function streaming(
  upstream: Upstream,
  changeRequest: Change = unchanged,
  changeAnswer: Change = unchanged,
): GrpcMethod {
  return {
    kind: 'serverStream',
    handle: (call) => {
      const relay = new Relay(call, changeAnswer);
      void relay.ask(upstream, call, changeRequest);
    },
  };
}

/** A bidirectional method whose messages are forwarded unchanged. */
export function relayBidiStream(upstream: Upstream): GrpcMethod {
  return {
    kind: 'bidi',
    open: (call) => {
      const relay = new DuplexRelay(call, unchanged);
      void relay.connect(upstream, call);
      return relay;
    },
  };
}

/** Relays the responses of one stream. */
class Relay implements ServerStreamListener {
  readonly abort: AbortController = new AbortController();
  readonly #call: SendingCall;
  readonly #change: Change;
  #source: AnswerStream | DuplexStream | undefined = undefined;

  constructor(call: SendingCall, change: Change) {
    this.#call = call;
    this.#change = change;
  }

  async ask(upstream: Upstream, call: ServerStreamCall, changeRequest: Change): Promise<void> {
    call.listener = this;
    try {
      const request = changeRequest(call.message.slice());
      this.follow(await upstream.serverStream(call, request, this.abort.signal));
    } catch (error) {
      failFrom(call, error);
    }
  }

  follow(source: AnswerStream | DuplexStream): void {
    this.#source = source;
    source.on('data', (part: Uint8Array) => {
      if (!this.#call.sendBytes(this.#change(part))) source.pause();
    });
    source.on('error', (error: unknown) => failFrom(this.#call, error));
    source.on('end', () => this.#call.end());
  }

  onDrain(_call: SendingCall): void {
    this.#source?.resume();
  }

  onCancelled(_call: GrpcCall, _reason: CancelReason): void {
    this.abort.abort();
  }
}

/** Both directions of one stream. */
class DuplexRelay extends Relay implements BidiListener {
  #target: DuplexStream | undefined = undefined;

  /** Pauses the client's messages until the upstream stream is ready. */
  async connect(upstream: Upstream, call: BidiCall): Promise<void> {
    call.pause();
    try {
      const stream = await upstream.bidiStream(call, this.abort.signal);
      this.#target = stream;
      this.follow(stream);
      stream.on('drain', () => call.resume());
      call.resume();
    } catch (error) {
      failFrom(call, error);
    }
  }

  onMessage(call: BidiCall, message: Uint8Array): void {
    if (this.#target?.write(message.slice()) === false) call.pause();
  }

  onHalfClosed(_call: BidiCall): void {
    this.#target?.end();
  }
}
