// The grpc.health.v1 service. Only the name "" is known, and it is SERVING once the member accepts
// clients.

import { GrpcStatus } from '../../lib/base/errors.ts';
import {
  decodeHealthCheckRequest,
  encodeHealthCheckResponse,
  ServingStatus as Status,
} from '../../lib/proto/gen/health.ts';
import type { SendingCall, ServerStreamCall, ServiceTable, UnaryCall } from './grpc/types.ts';
import { failCall, unary } from './status.ts';

/** The member's serving status. Watchers are notified of each change. */
export class HealthState {
  #serving = true;
  readonly #watchers: Set<SendingCall> = new Set();

  get serving(): boolean {
    return this.#serving;
  }

  set(serving: boolean): void {
    if (serving === this.#serving) return;
    this.#serving = serving;
    for (const call of this.#watchers) call.sendBytes(statusBytes(serving));
  }

  add(call: SendingCall): void {
    this.#watchers.add(call);
    call.sendBytes(statusBytes(this.#serving));
  }

  remove(call: SendingCall): void {
    this.#watchers.delete(call);
  }
}

export function createHealthService(state: HealthState): ServiceTable {
  return {
    '/grpc.health.v1.Health/Check': unary((call) => check(state, call)),
    '/grpc.health.v1.Health/Watch': {
      kind: 'serverStream',
      handle: (call) => watch(state, call),
    },
  };
}

function statusBytes(serving: boolean): Uint8Array {
  return encodeHealthCheckResponse({ status: serving ? Status.serving : Status.notServing });
}

function check(state: HealthState, call: UnaryCall): void {
  const { service } = decodeHealthCheckRequest(call.message);
  if (service !== '') call.fail(GrpcStatus.notFound, 'unknown service');
  else call.respondBytes(statusBytes(state.serving));
}

function watch(state: HealthState, call: ServerStreamCall): void {
  try {
    const { service } = decodeHealthCheckRequest(call.message);
    if (service !== '') {
      call.sendBytes(encodeHealthCheckResponse({ status: Status.serviceUnknown }));
      return;
    }
    call.listener = { onDrain: () => undefined, onCancelled: () => state.remove(call) };
    state.add(call);
  } catch (error) {
    failCall(call, error);
  }
}
