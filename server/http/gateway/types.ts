// The gateway's interfaces to the rest of the server. Types only.

import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import type { HttpRequest } from '../types.ts';
import type { ErrorForm } from './errors.ts';

/** The caller as seen by the services. */
export interface GatewayPeer {
  readonly remoteAddress: string;
  readonly secure: boolean;
  /** Always empty, because HTTP callers are identified only by a token. */
  readonly commonName: '';
  readonly isGateway: true;
}

export interface GatewayCallRequest {
  /** "/etcdserverpb.KV/Put". */
  readonly path: string;
  readonly peer: GatewayPeer;
  readonly metadata: readonly (readonly [name: string, value: string])[];
  /** Infinity for none. */
  readonly timeoutMs: number;
}

/** Receives the events of a call. */
export interface GatewayCaller {
  /** Receives a message. Returning false pauses the handler until `taken` is called. */
  onMessage(bytes: Uint8Array): boolean;
  /** Like `onMessage`, for the next whole fields of a streamed message of `sizeBytes`. */
  onPart(bytes: Uint8Array, sizeBytes: number): boolean;
  onEnd(status: GrpcStatusCode, message: string): void;
  /** The handler has caught up after `send` returned false. */
  onReadable(): void;
  /** The client has stopped reading a message whose memory others need. End it, and `cancel`. */
  onStalled(): void;
}

/** A call to the same services that gRPC clients use. */
export interface GatewayCall {
  /** Sends a message with its gRPC prefix. The buffer may be reused afterwards. */
  send(framed: Uint8Array): boolean;
  end(): void;
  /** All messages given so far are on their way to the client. */
  taken(): void;
  /** Reports bytes that were written to the socket, which shows that the client is reading. */
  moved(sizeBytes: number): void;
  cancel(): void;
}

export interface GatewayPorts {
  /** The owner whose share of `concurrentCallsMax` the request uses. */
  readonly ownerOf?: ((request: HttpRequest) => Owner) | undefined;
  /** Undefined when the call has ended at once. */
  open(request: GatewayCallRequest, caller: GatewayCaller): GatewayCall | undefined;
}

export interface GatewayOptions {
  /** Calls that may be open at the same time; further ones wait. */
  readonly concurrentCallsMax: number;
  readonly errorForm: ErrorForm;
}
