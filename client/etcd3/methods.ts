// Lists etcd's RPCs under etcd3's names, as methods that our client can call.

import { GrpcStatus } from '../../lib/base/errors.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { METHODS } from '../../lib/proto/gen/json-table.ts';
import { type JsonMessage, jsonMessage } from '../../lib/proto/json/descriptor.ts';
import type { MethodText } from '../../lib/proto/json/table-types.ts';
import { ClientError } from '../client-error.ts';
import type { Method } from '../method.ts';
import { decodeMessage, encodeMessage } from './wire.ts';

export interface Rpc {
  /** "KV". */
  readonly service: string;
  /** "deleteRange"; no two services share one. */
  readonly name: string;
  readonly kind: MethodText['kind'];
  readonly request: JsonMessage;
  readonly response: JsonMessage;
  /** Safe to retry. etcd: client/v3/retry.go. */
  readonly isRepeatable: boolean;
  /** Our client sends it once: retries belong to the fault policies. */
  readonly method: Method<unknown, unknown>;
}

const PACKAGE = '/etcdserverpb.';
const REPEATABLE = /^(?:Range|Lease.*|Hash.*|.*Status|.*List|.*Get)$/;

export const RPCS: readonly Rpc[] = METHODS.filter(({ path }) => path.startsWith(PACKAGE)).map(
  rpcOf,
);

function rpcOf(text: MethodText): Rpc {
  const [service = '', name = ''] = text.path.slice(PACKAGE.length).split('/');
  const request = jsonMessage(text.request);
  const response = jsonMessage(text.response);
  return {
    service,
    name: name.charAt(0).toLowerCase() + name.slice(1),
    kind: text.kind,
    request,
    response,
    isRepeatable: REPEATABLE.test(name),
    method: {
      path: text.path,
      encode: (message) => encodeRequest(request, message),
      decode: (bytes) => decodeMessage(response, bytes),
      repeatable: false,
    },
  };
}

function encodeRequest(type: JsonMessage, message: unknown): Uint8Array {
  try {
    return encodeMessage(type, message);
  } catch (cause) {
    const text = `cannot encode ${type.name}: ${messageOf(cause)}`;
    throw new ClientError(GrpcStatus.internal, text, { cause });
  }
}
