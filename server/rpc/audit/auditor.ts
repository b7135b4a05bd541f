// Writes one line for each request that the audit policy selects, when the request ends.

import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError, GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import {
  decodeLeaseGrantResponse,
  readResponseHeader,
  type WatchCreateRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { Reader } from '../../../lib/proto/reader.ts';
import { CODE_NAMES } from '../grpc/grpc-metrics.ts';
import type { CallRecord, GrpcCall, GrpcMethod, GrpcPeer, ServiceTable } from '../grpc/types.ts';
import { failCall } from '../status.ts';
import type { RequestCall } from '../tenants/tenant.ts';
import {
  type AuditCaller,
  type AuditSubject,
  callerJson,
  subjectJson,
  textJson,
} from './audit-event.ts';
import type { AuditPolicy } from './audit-policy.ts';
import { auditedMethod, hexId, subjectOf } from './request-subjects.ts';

export interface AuditSink {
  /** True while lines arrive faster than they can be written, or cannot be written at all. */
  readonly isFull: boolean;
  write(line: string): void;
}

export interface AuditorDeps {
  readonly policy: AuditPolicy;
  readonly sink: AuditSink;
  readonly clock: Clock;
  readonly nameOf: (call: GrpcCall) => string;
  readonly isRoot: (user: string) => boolean;
}

export class Auditor {
  readonly #deps: AuditorDeps;
  /** The fields of the last caller on each connection. */
  readonly #callers: WeakMap<GrpcPeer, { user: string; json: string }> = new WeakMap();
  #timeMs = 0;
  #timeJson = '';

  constructor(deps: AuditorDeps) {
    this.#deps = deps;
  }

  wrap(table: ServiceTable): ServiceTable {
    return Object.fromEntries(
      Object.entries(table).map(([path, method]) => [path, this.#wrapMethod(path, method)]),
    );
  }

  /** With `whenFull: refuse`, the error for a request that could not be logged. Root gets in. */
  refusal(user: string, subject: AuditSubject): EtcdError | undefined {
    const { policy, sink, isRoot } = this.#deps;
    if (
      !sink.isFull ||
      policy.whenFull === 'drop' ||
      !policy.selects(user, subject) ||
      isRoot(user)
    )
      return undefined;
    return new EtcdError('limitExceeded', { detail: 'the audit log cannot be written' });
  }

  /** Logs a request that is not a call of its own, if the policy selects it. */
  log(
    caller: AuditCaller,
    method: string,
    subject: AuditSubject,
    { result, revision }: { readonly result: string; readonly revision: number },
  ): void {
    if (!this.#deps.policy.selects(caller.user, subject)) return;
    this.write(
      `${callerJson(caller)},"method":${textJson(method)}${subjectJson(subject)}`,
      revision,
      result,
    );
  }

  /** Logs the creation of a watcher, and returns the reason to refuse it, if any. */
  onWatch(
    call: GrpcCall,
    request: WatchCreateRequest,
    denial: EtcdError | undefined,
  ): EtcdError | undefined {
    const subject: AuditSubject = { kind: 'read', ranges: [request] };
    const user = this.#deps.nameOf(call);
    const refusal = denial ?? this.refusal(user, subject);
    const result = CODE_NAMES[refusal?.status ?? GrpcStatus.ok] ?? '';
    this.log(callerAt(call.peer, user), 'Watch', subject, { result, revision: 0 });
    return refusal;
  }

  write(fields: string, revision: number, result: string): void {
    const nowMs = this.#deps.clock.wallMs();
    if (nowMs !== this.#timeMs) {
      this.#timeMs = nowMs;
      this.#timeJson = ['{"time":"', new Date(nowMs).toISOString(), '",'].join('');
    }
    this.#deps.sink.write(
      `${this.#timeJson}${fields},"revision":${revision},"result":"${result}"}\n`,
    );
  }

  #wrapMethod(path: string, method: GrpcMethod): GrpcMethod {
    const { policy, nameOf } = this.#deps;
    const name = path.slice(path.lastIndexOf('/') + 1);
    const audited = auditedMethod(name);
    // A transaction or an alarm may turn out to be a read.
    if (method.kind === 'bidi' || !(policy.maySelect(audited.kind) || policy.maySelect('read')))
      return method;
    // A method is only given calls of its own kind.
    const run = method.handle as (call: RequestCall) => void;
    const methodJson = `,"method":"${name}"`;
    const handle = (call: RequestCall): void => {
      const subject = subjectOf(audited, call.message);
      const user = subject.kind === 'login' ? String(subject.target?.['user'] ?? '') : nameOf(call);
      const refusal = this.refusal(user, subject);
      if (refusal !== undefined) {
        failCall(call, refusal);
        return;
      }
      if (policy.selects(user, subject)) {
        const fields = this.#callerJson(call.peer, user) + methodJson + subjectJson(subject);
        call.record = new PendingLine(this, name, fields);
      }
      run(call);
    };
    return { kind: method.kind, handle };
  }

  #callerJson(peer: GrpcPeer, user: string): string {
    const known = this.#callers.get(peer);
    if (known?.user === user) return known.json;
    const json = callerJson(callerAt(peer, user));
    if (peer.isGateway !== true) this.#callers.set(peer, { user, json });
    return json;
  }
}

function callerAt({ remoteAddress, isGateway, isConsole }: GrpcPeer, user: string): AuditCaller {
  return {
    user,
    address: remoteAddress,
    via: isConsole ? 'console' : isGateway ? 'gateway' : 'grpc',
  };
}

/** Responses of our own services, whose first field is not etcd's header. */
const HEADERLESS = /^(?:HotKeys|PrefixSizes|Settings|Usage)$/;
const TAG_HEADER = 10;

class PendingLine implements CallRecord {
  readonly #auditor: Auditor;
  readonly #method: string;
  #fields: string;
  #revision = 0;

  constructor(auditor: Auditor, method: string, fields: string) {
    this.#auditor = auditor;
    this.#method = method;
    this.#fields = fields;
  }

  onResponse(response: unknown): void {
    if (this.#revision > 0 || typeof response !== 'object' || response === null) return;
    if (response instanceof Uint8Array) {
      this.#readBytes(response);
      return;
    }
    if ('revision' in response) this.#revision = Number(response.revision);
    if ('succeeded' in response) this.#fields += `,"succeeded":${response.succeeded}`;
  }

  onEnd(status: GrpcStatusCode): void {
    this.#auditor.write(this.#fields, this.#revision, CODE_NAMES[status] ?? '');
  }

  #readBytes(bytes: Uint8Array): void {
    if (bytes[0] !== TAG_HEADER || HEADERLESS.test(this.#method)) return;
    const reader = new Reader(bytes, 1, bytes.length);
    this.#revision = readResponseHeader(reader, reader.end()).revision;
    if (this.#method === 'LeaseGrant') {
      this.#fields += `,"lease":"${hexId(decodeLeaseGrantResponse(bytes).id)}"`;
    }
  }
}
