// Starts in-process calls on the server's method table, and ends them at shutdown.

import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { BidiServerCall } from './bidi-server-call.ts';
import type { SessionServer } from './host.ts';
import { LocalCall, type LocalCallKeeper } from './local-call.ts';
import { ServerStreamServerCall, UnaryServerCall } from './one-message-call.ts';
import { explainUnknownMethod } from './request-head.ts';
import type { CallStart, ServerCall } from './server-call.ts';
import type { LocalCaller, LocalRequest } from './types.ts';

export class LocalCalls implements LocalCallKeeper {
  readonly #server: SessionServer;
  /** Open streaming calls, which shutdown must end. */
  readonly streams: Set<ServerCall> = new Set();
  #unaryCount = 0;

  constructor(server: SessionServer) {
    this.#server = server;
  }

  /** Calls not answered yet. */
  get count(): number {
    return this.#unaryCount + this.streams.size;
  }

  /**
   * Starts a call; use `send` and `end` for its requests. An unknown method ends immediately and
   * returns undefined.
   */
  open(request: LocalRequest, caller: LocalCaller): LocalCall | undefined {
    const { path, peer, metadata, timeoutMs } = request;
    const { methods, services } = this.#server.tables;
    const entry = methods.get(path);
    if (entry === undefined) {
      caller.onEnd(GrpcStatus.unimplemented, explainUnknownMethod(path, services));
      return undefined;
    }
    const local = new LocalCall(this.#server, this, peer, caller);
    const head = { method: 'POST', path, scheme: 'http', authority: '', fields: metadata };
    const start: CallStart = { entry, timeoutMs, encoding: '' };
    if (entry.method.kind === 'unary') {
      this.#unaryCount++;
      local.start(new UnaryServerCall(local, local, head, start));
    } else if (entry.method.kind === 'serverStream') {
      local.start(this.#addStream(new ServerStreamServerCall(local, local, head, start)));
    } else {
      const bidi = new BidiServerCall(local, local, head, start);
      local.start(this.#addStream(bidi));
      bidi.start();
    }
    return local;
  }

  stopStreams(status: GrpcStatusCode, message: string, sparesRenewals: boolean): void {
    for (const call of [...this.streams])
      if (!(sparesRenewals && isLastRenewal(call))) call.stop(status, message);
  }

  onLocalFinished(call: ServerCall): void {
    if (call.kind === 'unary') this.#unaryCount--;
    else this.streams.delete(call);
  }

  #addStream(call: ServerCall): ServerCall {
    this.streams.add(call);
    return call;
  }
}

/** Such a stream ends with its answer, as a unary call does. */
function isLastRenewal(call: ServerCall): boolean {
  const isRenewal = call.path === '/etcdserverpb.Lease/LeaseKeepAlive';
  return isRenewal && call instanceof BidiServerCall && call.isHalfClosed;
}
