// Owns what the gateway asks of the rest of the server. Types only.

import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import type { HttpRequest } from '../types.ts';
import type { ErrorForm } from './errors.ts';

/** Who calls, as services see it. */
export interface GatewayPeer {
  readonly remoteAddress: string;
  readonly secure: boolean;
  /** Always empty: who calls over HTTP is known by a token alone. */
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

/** What a call tells. */
export interface GatewayCaller {
  /** One message; false makes the handler wait until it was `taken`. */
  onMessage(bytes: Uint8Array): boolean;
  onEnd(status: GrpcStatusCode, message: string): void;
  /** The handler has read enough after `send` answered false. */
  onReadable(): void;
}

/** A call on the table of services, as any client's. */
export interface GatewayCall {
  /** A message behind its gRPC prefix; the bytes may change afterwards. */
  send(framed: Uint8Array): boolean;
  end(): void;
  /** All messages given so far are on their way to the client. */
  taken(): void;
  cancel(): void;
}

export interface GatewayPorts {
  /** Whose share of `concurrentCallsMax` a request takes. */
  readonly ownerOf?: ((request: HttpRequest) => Owner) | undefined;
  /** Undefined when the call has ended at once. */
  open(request: GatewayCallRequest, caller: GatewayCaller): GatewayCall | undefined;
}

export interface GatewayOptions {
  /** Calls that may be open at the same time; further ones wait. */
  readonly concurrentCallsMax: number;
  readonly errorForm: ErrorForm;
}
