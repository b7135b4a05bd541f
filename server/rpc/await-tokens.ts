// Owns that calls wait for their token: a client that logged in on one member and goes on with
// another may be faster than the log. Everything else about tokens is asked by the services.

import { copyBytes } from '../../lib/base/bytes.ts';
import { addressOwner } from '../../lib/base/fair-share.ts';
import type { GrpcCall, GrpcMethod, ServiceTable } from './grpc/types.ts';
import { failCall } from './status.ts';

export interface TokenWait {
  /** The entry of the log that the call's token came with; 0 when it can be judged now. */
  awaitedIndexOf(call: GrpcCall): number;
  /** False when there is nothing to wait for, or no room; otherwise `proceed` comes later, once. */
  add(wait: {
    readonly index: number;
    readonly owner: string;
    readonly heldBytes: number;
    readonly proceed: () => void;
  }): boolean;
}

/** Who logs in may still send an old token, which is not looked at. */
const LOGIN = '/etcdserverpb.Auth/Authenticate';

/** The same methods, run once this member can judge the tokens of their calls. */
export function awaitTokens(table: ServiceTable, wait: TokenWait): ServiceTable {
  return Object.fromEntries(
    Object.entries(table).map(([path, method]) => [
      path,
      path === LOGIN ? method : awaitToken(method, wait),
    ]),
  );
}

function awaitToken(method: GrpcMethod, wait: TokenWait): GrpcMethod {
  switch (method.kind) {
    case 'unary':
      return { kind: 'unary', handle: afterToken(method.handle, wait) };
    case 'serverStream':
      return { kind: 'serverStream', handle: afterToken(method.handle, wait) };
    case 'bidi':
      return {
        kind: 'bidi',
        open: (call) => {
          const listener = method.open(call);
          const index = wait.awaitedIndexOf(call);
          const proceed = (): void => call.resume();
          const owner = addressOwner(call.peer.remoteAddress);
          if (index > 0 && wait.add({ index, owner, heldBytes: 0, proceed })) call.pause();
          return listener;
        },
      };
  }
}

function afterToken<Call extends GrpcCall & { message: Uint8Array }>(
  handle: (call: Call) => void,
  wait: TokenWait,
): (call: Call) => void {
  return (call) => {
    const index = wait.awaitedIndexOf(call);
    if (index === 0 || !handleLater(call, index, handle, wait)) handle(call);
  };
}

function handleLater<Call extends GrpcCall & { message: Uint8Array }>(
  call: Call,
  index: number,
  handle: (call: Call) => void,
  wait: TokenWait,
): boolean {
  // What the call has is a view that ends with this turn.
  const message = copyBytes(call.message);
  const proceed = (): void => {
    if (call.finished) return;
    call.message = message;
    try {
      handle(call);
    } catch (error) {
      failCall(call, error);
    }
  };
  const owner = addressOwner(call.peer.remoteAddress);
  return wait.add({ index, owner, heldBytes: message.length, proceed });
}
