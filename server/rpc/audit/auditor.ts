// Writes one line for each request that the audit policy selects, when the request ends.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError, GrpcStatus } from '../../../lib/base/errors.ts';
import type { WatchCreateRequest } from '../../../lib/proto/gen/rpc.ts';
import { CODE_NAMES } from '../grpc/grpc-metrics.ts';
import type { GrpcCall, GrpcMethod, GrpcPeer, RequestCall, ServiceTable } from '../grpc/types.ts';
import { type MethodTraits, traitsOf } from '../methods.ts';
import { failCall } from '../status.ts';
import type { AuditCaller, AuditSubject } from './audit-event.ts';
import type { AuditPolicy } from './audit-policy.ts';
import { DeferredLine } from './deferred-line.ts';
import { LineHead, PendingLine } from './pending-line.ts';
import { subjectOf } from './request-subjects.ts';

export interface AuditSink {
  /** True while lines arrive faster than they can be written, or cannot be written at all. */
  readonly isFull: boolean;
  write(line: PendingLine): void;
}

export type TokenCall = Pick<GrpcCall, 'metadata'>;

export interface AuditorDeps {
  readonly policy: AuditPolicy;
  readonly sink: AuditSink;
  readonly clock: Clock;
  readonly nameOf: (call: GrpcCall) => string;
  readonly isRoot: (user: string) => boolean;
  /** The error that tells a caller without a valid token to log in, if it has to. */
  readonly loginError: (call: TokenCall) => EtcdError | undefined;
}

export class Auditor {
  readonly #deps: AuditorDeps;
  #timeMs = 0;
  #time: Uint8Array = EMPTY_BYTES;

  constructor(deps: AuditorDeps) {
    this.#deps = deps;
  }

  wrap(table: ServiceTable): ServiceTable {
    return Object.fromEntries(
      Object.entries(table).map(([path, method]) => [path, this.#wrapMethod(path, method)]),
    );
  }

  /**
   * With `whenFull: refuse`, returns the error for a request that cannot be logged. Root is exempt.
   * A `call` whose token has ended is told so, because it may be root's.
   */
  refusal(user: string, subject: AuditSubject, call?: TokenCall): EtcdError | undefined {
    const { policy, sink, isRoot } = this.#deps;
    if (
      !sink.isFull ||
      policy.whenFull === 'drop' ||
      !policy.selects(user, subject) ||
      isRoot(user)
    )
      return undefined;
    const mayLogIn = user === '' && subject.kind !== 'login' && call !== undefined;
    const error = mayLogIn ? this.#deps.loginError(call) : undefined;
    return error ?? new EtcdError('limitExceeded', { detail: 'the audit log cannot be written' });
  }

  /** Logs a request that is not a call of its own, if the policy selects it. */
  log(
    caller: AuditCaller,
    method: string,
    subject: AuditSubject,
    { result, revision }: { readonly result: string; readonly revision: number },
  ): void {
    if (!this.#deps.policy.selects(caller.user, subject)) return;
    new PendingLine(new LineHead(caller, method), subject, this.#write).endWith(result, revision);
  }

  /** Logs the creation of a watcher, and returns the reason to refuse it, if any. */
  onWatch(
    call: GrpcCall,
    request: WatchCreateRequest,
    denial: EtcdError | undefined,
  ): EtcdError | undefined {
    const subject: AuditSubject = { kind: 'read', ranges: [request] };
    const user = this.#deps.nameOf(call);
    const refusal = denial ?? this.refusal(user, subject, call);
    const result = CODE_NAMES[refusal?.status ?? GrpcStatus.ok] ?? '';
    this.log(callerAt(call.peer, user), 'Watch', subject, { result, revision: 0 });
    return refusal;
  }

  readonly #write = (line: PendingLine): void => {
    const nowMs = this.#deps.clock.wallMs();
    if (nowMs !== this.#timeMs) {
      this.#timeMs = nowMs;
      this.#time = Buffer.from(`{"time":"${new Date(nowMs).toISOString()}",`);
    }
    line.time = this.#time;
    this.#deps.sink.write(line);
  };

  #wrapMethod(path: string, method: GrpcMethod): GrpcMethod {
    const { policy, nameOf } = this.#deps;
    const name = path.slice(path.lastIndexOf('/') + 1);
    const { audit, describe, response } = traitsOf(path);
    // A transaction or an alarm may turn out to be a read.
    if (method.kind === 'bidi' || !(policy.maySelect(audit) || policy.maySelect('read')))
      return method;
    // A method is only given calls of its own kind.
    const run = method.handle as (call: RequestCall) => void;
    const headOf = cachedHeads(name, response);
    const handle = (call: RequestCall): void => {
      const subject = subjectOf(audit, describe, call.message);
      const user = subject.kind === 'login' ? String(subject.target?.['user'] ?? '') : nameOf(call);
      const refusal = this.refusal(user, subject, call);
      if (refusal !== undefined) {
        failCall(call, refusal);
        return;
      }
      if (policy.selects(user, subject)) {
        const head = headOf(call.peer, user);
        call.record =
          subject.refine === undefined
            ? new PendingLine(head, subject, this.#write)
            : new DeferredLine(head, subject, policy, this.#write);
      }
      run(call);
    };
    return { kind: method.kind, handle };
  }
}

/** Remembers the last caller of a method on each connection. */
function cachedHeads(
  method: string,
  response: MethodTraits['response'],
): (peer: GrpcPeer, user: string) => LineHead {
  const heads = new WeakMap<GrpcPeer, LineHead>();
  return (peer, user) => {
    const known = heads.get(peer);
    if (known?.user === user) return known;
    const head = new LineHead(callerAt(peer, user), method, response);
    if (peer.isGateway !== true) heads.set(peer, head);
    return head;
  };
}

function callerAt({ remoteAddress, isGateway, isConsole }: GrpcPeer, user: string): AuditCaller {
  return {
    user,
    address: remoteAddress,
    via: isConsole ? 'console' : isGateway ? 'gateway' : 'grpc',
  };
}
