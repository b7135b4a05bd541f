// Injects failures and delays into a member's calls, for both gRPC and the JSON gateway.
import { copyBytes } from '../../lib/base/bytes.ts';
import { ERROR_TABLE, GrpcStatus, type GrpcStatusCode } from '../../lib/base/errors.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type {
  BidiCall,
  BidiListener,
  BidiMethod,
  GrpcCall,
  GrpcMethod,
  ServiceTable,
} from '../rpc/grpc/types.ts';
import { failCall } from '../rpc/status.ts';
import type { FailureCode } from './types.ts';

/** The maximum delay of a Node timer. */
const DELAY_MS_MAX = 0x7fff_ffff;

type Failure = readonly [status: GrpcStatusCode, message: string];

const nothing = (): void => undefined;
const DEAF: BidiListener = {
  onMessage: nothing,
  onHalfClosed: nothing,
  onDrain: nothing,
  onCancelled: nothing,
};

export class CallFaults {
  readonly #scheduler: () => Scheduler | undefined;
  readonly #paths: Set<string> = new Set();
  readonly #failures: Map<string, Failure[]> = new Map();
  readonly #delaysMs: Map<string, number> = new Map();
  /** Delayed calls that have not run yet. */
  readonly #held: Set<GrpcCall> = new Set();

  /** `scheduler` is that of the running member: delays end with it. */
  constructor(scheduler: () => Scheduler | undefined) {
    this.#scheduler = scheduler;
  }

  failNext(method: string, code: FailureCode): void {
    const path = this.#pathOf(method);
    this.#failures.set(path, [...(this.#failures.get(path) ?? []), failureOf(code)]);
  }

  delay(method: string, ms: number): void {
    if (!(ms >= 0 && ms <= DELAY_MS_MAX)) throw new RangeError(`cannot delay calls by ${ms} ms`);
    this.#delaysMs.set(this.#pathOf(method), ms);
  }

  /** Also cancels delayed calls: they would write into the next test. */
  clear(): void {
    this.#failures.clear();
    this.#delaysMs.clear();
    for (const call of this.#held) call.stop(GrpcStatus.canceled, 'delayed call canceled by reset');
    this.#held.clear();
  }

  wrap(table: ServiceTable): ServiceTable {
    for (const path of Object.keys(table)) this.#paths.add(path);
    return Object.fromEntries(
      Object.entries(table).map(([path, method]) => [path, this.#wrapMethod(method)]),
    );
  }

  #wrapMethod(method: GrpcMethod): GrpcMethod {
    switch (method.kind) {
      case 'unary':
        return { kind: 'unary', handle: (call) => this.#handle(call, method.handle) };
      case 'serverStream':
        return { kind: 'serverStream', handle: (call) => this.#handle(call, method.handle) };
      case 'bidi':
        return { kind: 'bidi', open: (call) => this.#open(call, method) };
    }
  }

  #handle<Call extends GrpcCall & { message: Uint8Array }>(
    call: Call,
    handle: (call: Call) => void,
  ): void {
    if (this.#maybeFail(call)) return;
    // The message is a view that is valid only in this turn.
    const message = copyBytes(call.message);
    const proceed = (): void => {
      call.message = message;
      handle(call);
    };
    if (!this.#maybeHold(call, proceed)) handle(call);
  }

  #open(call: BidiCall, method: BidiMethod): BidiListener {
    if (this.#maybeFail(call)) return DEAF;
    const listener = method.open(call);
    if (this.#maybeHold(call, () => call.resume())) call.pause();
    return listener;
  }

  #maybeFail(call: GrpcCall): boolean {
    const failure = this.#failures.get(call.path)?.shift();
    if (failure !== undefined) call.fail(...failure);
    return failure !== undefined;
  }

  #maybeHold(call: GrpcCall, proceed: () => void): boolean {
    const delayMs = this.#delaysMs.get(call.path) ?? 0;
    if (delayMs === 0) return false;
    this.#held.add(call);
    this.#scheduler()?.after(delayMs, () => {
      this.#held.delete(call);
      try {
        if (!call.finished) proceed();
      } catch (error) {
        failCall(call, error);
      }
    });
    return true;
  }

  /** No two services have a method of the same name. */
  #pathOf(method: string): string {
    const paths = [...this.#paths];
    const found = paths.find(
      (path) => path === method || path.endsWith(`/${method}`) || path.endsWith(`.${method}`),
    );
    if (found !== undefined) return found;
    const names = paths.map((path) => path.slice(path.lastIndexOf('/') + 1));
    throw new RangeError(`etcd has no method "${method}"; its methods are ${names.join(', ')}`);
  }
}

function failureOf(code: FailureCode): Failure {
  for (const [name, [status, text]] of Object.entries(ERROR_TABLE)) {
    if (name === code) return [GrpcStatus[status], text];
  }
  for (const [name, status] of Object.entries(GrpcStatus)) {
    const isNamed = name === code || status === code;
    if (isNamed && status !== GrpcStatus.ok) return [status, 'failure injected by failNext'];
  }
  throw new RangeError(`"${code}" is neither an etcd error nor a failing gRPC status`);
}
