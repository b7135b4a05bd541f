// The Lock service: a mutex held by the first key in a queue. etcd:
// server/etcdserver/api/v3lock/lock.go.

import { copyBytes, EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import {
  decodeLockRequest,
  decodeUnlockRequest,
  encodeLockResponse,
  encodeUnlockResponse,
} from '../../../lib/proto/gen/lock.ts';
import { createDeleteRangeRequest, encodeDeleteRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import type { GrpcCall, ServiceTable, UnaryCall } from '../grpc/types.ts';
import type { ResponseHeaderWriter } from '../response-header.ts';
import { failAsClient, unary } from '../status.ts';
import { type QueueDeps, QueuedCall, type QueueKind } from './queued-call.ts';

export interface QueueServiceDeps extends QueueDeps {
  readonly header: ResponseHeaderWriter;
}

/** Binds the dependencies to the caller's permissions. Throws EtcdError. */
export function asCaller(deps: QueueServiceDeps, call: GrpcCall): QueueServiceDeps {
  return { store: deps.store.of(call), places: deps.places, header: deps.header };
}

export function createLockService(deps: QueueServiceDeps): ServiceTable {
  const kind: QueueKind = {
    lostMessage: 'mutex: session is expired',
    answer: (call, { key }, revision) =>
      call.respondBytes(encodeLockResponse({ header: deps.header.header(revision), key })),
  };
  return {
    '/v3lockpb.Lock/Lock': unary((call) => lock(deps, call, kind), failAsClient),
    '/v3lockpb.Lock/Unlock': unary((call) => unlock(deps, call), failAsClient),
  };
}

function lock(deps: QueueServiceDeps, call: UnaryCall, kind: QueueKind): void {
  // Copied, because the request outlives the read buffer.
  const { name, lease } = decodeLockRequest(copyBytes(call.message));
  new QueuedCall(asCaller(deps, call), call, { name, lease, value: EMPTY_BYTES }, kind).start();
}

function unlock(deps: QueueServiceDeps, call: UnaryCall): void {
  const { key } = decodeUnlockRequest(call.message);
  const raw = encodeDeleteRangeRequest(createDeleteRangeRequest({ key }));
  deps.store.of(call).deleteRange(raw, (result) => {
    if (isEtcdError(result)) failAsClient(call, result);
    else call.respondBytes(encodeUnlockResponse({ header: deps.header.header(result.revision) }));
  });
}
