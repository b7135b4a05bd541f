// Delays a call until this member knows its token. A client that logs in on one member and calls
// another can outrun replication. A call whose token was refused again and again waits too. The
// services do all other token checks.

import { copyBytes } from '../../lib/base/bytes.ts';
import { addressOwner } from '../../lib/base/fair-share.ts';
import type { GrpcCall, GrpcMethod, ServiceTable } from './grpc/types.ts';
import { failCall } from './status.ts';

export interface TokenWait {
  /** The log index that must be applied before the call's token can be validated, or 0. */
  awaitedIndexOf(call: GrpcCall): number;
  /** How long the call waits because its token is refused repeatedly, or 0. */
  delayMsOf(call: GrpcCall): number;
  /** Keeps the token of a stream from expiring while that is open. */
  keepToken(stream: GrpcCall): void;
  /**
   * Returns false if there is no need to wait or the queue is full. Otherwise calls `proceed` once,
   * later.
   */
  add(wait: {
    readonly index: number;
    readonly delayMs: number;
    readonly owner: string;
    readonly heldBytes: number;
    readonly stream?: GrpcCall;
    readonly proceed: () => void;
  }): boolean;
}

/** A login may carry an old token, which is ignored. */
const LOGIN = '/etcdserverpb.Auth/Authenticate';

/** Wraps the methods to run only once the call's token can be validated. */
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
          wait.keepToken(call);
          const listener = method.open(call);
          const index = wait.awaitedIndexOf(call);
          const delayMs = wait.delayMsOf(call);
          const proceed = (): void => call.resume();
          const owner = addressOwner(call.peer.remoteAddress);
          const waiting = { index, delayMs, owner, heldBytes: 0, stream: call, proceed };
          if ((index > 0 || delayMs > 0) && wait.add(waiting)) call.pause();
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
    const delayMs = wait.delayMsOf(call);
    if (call.kind === 'serverStream') wait.keepToken(call);
    const isDue = index === 0 && delayMs <= 0;
    if (isDue || !handleLater(call, { index, delayMs }, handle, wait)) handle(call);
  };
}

function handleLater<Call extends GrpcCall & { message: Uint8Array }>(
  call: Call,
  until: { readonly index: number; readonly delayMs: number },
  handle: (call: Call) => void,
  wait: TokenWait,
): boolean {
  // The message is a view that is valid only in this turn.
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
  return wait.add({ ...until, owner, heldBytes: message.length, proceed });
}
