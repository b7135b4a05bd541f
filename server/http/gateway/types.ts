// The gateway's interfaces to the rest of the server. Types only.

import type { Owner } from '../../../lib/base/fair-share.ts';
import type { LocalCall } from '../../rpc/grpc/local-call.ts';
import type { LocalCaller, LocalRequest } from '../../rpc/grpc/types.ts';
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

export interface GatewayCallRequest extends LocalRequest {
  readonly peer: GatewayPeer;
}

/** A call to the same services that gRPC clients use. */
export type GatewayCall = Pick<LocalCall, 'send' | 'end' | 'taken' | 'moved' | 'cancel'>;

export interface GatewayPorts {
  /** The owner whose share of `concurrentCallsMax` the request uses. */
  readonly ownerOf?: ((request: HttpRequest) => Owner) | undefined;
  /** Undefined when the call has ended at once. */
  open(request: GatewayCallRequest, caller: LocalCaller): GatewayCall | undefined;
}

export interface GatewayOptions {
  /** Calls that may be open at the same time; further ones wait. */
  readonly concurrentCallsMax: number;
  readonly errorForm: ErrorForm;
}
