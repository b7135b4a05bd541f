// Prints the responses to get, put, del, txn and watch.
import type { Piece } from '../../lib/process/output.ts';
import type { KeyValue } from '../../lib/proto/gen/kv.ts';
import {
  createWatchResponse,
  type DeleteRangeResponse,
  encodeDeleteRangeResponse,
  encodePutResponse,
  encodeRangeResponse,
  encodeTxnResponse,
  encodeWatchResponse,
  type PutResponse,
  type RangeResponse,
  type ResponseOp,
  type TxnResponse,
  type WatchResponse,
} from '../../lib/proto/gen/rpc.ts';
import { eventTypeName } from './enum-names.ts';
import { field, headerFields, leaseField } from './fields.ts';
import { type JsonObject, withoutEmpty } from './go-json.ts';
import { escapedHex, quoted } from './go-text.ts';
import { headerJson, messageJson } from './json.ts';
import type { MessagePrinter } from './printer.ts';

export const getPrinter: MessagePrinter<RangeResponse> = {
  simple: ({ kvs }, isHex) => kvs.flatMap((kv) => kvPieces(kv, isHex)),
  fields: (response, isHex) => [
    ...headerFields(response.header, isHex),
    ...response.kvs.flatMap((kv) => kvFields('', kv, isHex)),
    field('More', response.more),
    field('Count', response.count),
  ],
  json: (response) =>
    messageJson(response, {
      kvs: response.kvs.map(kvJson),
      more: response.more,
      count: response.count,
    }),
  protobuf: encodeRangeResponse,
};

/** As getPrinter, without the keys. */
export const valuesPrinter: MessagePrinter<RangeResponse> = {
  ...getPrinter,
  simple: ({ kvs }, isHex) => kvs.flatMap(({ value }) => [shown(value, isHex), '\n']),
};

export const putPrinter: MessagePrinter<PutResponse> = {
  simple: ({ prevKv }, isHex) => ['OK\n', ...(prevKv === undefined ? [] : kvPieces(prevKv, isHex))],
  fields: ({ header, prevKv }, isHex) => [
    ...headerFields(header, isHex),
    ...(prevKv === undefined ? [] : kvFields('Prev', prevKv, isHex)),
  ],
  json: (response) => messageJson(response, { prev_kv: kvJson(response.prevKv) }),
  protobuf: encodePutResponse,
};

export const deletePrinter: MessagePrinter<DeleteRangeResponse> = {
  simple: ({ deleted, prevKvs }, isHex) => [
    `${deleted}\n`,
    ...prevKvs.flatMap((kv) => kvPieces(kv, isHex)),
  ],
  fields: ({ header, deleted, prevKvs }, isHex) => [
    ...headerFields(header, isHex),
    field('Deleted', deleted),
    ...prevKvs.flatMap((kv) => kvFields('Prev', kv, isHex)),
  ],
  json: (response) =>
    messageJson(response, { deleted: response.deleted, prev_kvs: response.prevKvs.map(kvJson) }),
  protobuf: encodeDeleteRangeResponse,
};

export const txnPrinter: MessagePrinter<TxnResponse> = {
  simple: ({ succeeded, responses }, isHex) => [
    succeeded ? 'SUCCESS\n' : 'FAILURE\n',
    ...responses.flatMap((op) => [
      '\n',
      ...(opForm(op, (printer, answer) => printer.simple(answer, isHex)) ?? [
        'unexpected response\n',
      ]),
    ]),
  ],
  fields: ({ header, succeeded, responses }, isHex) => [
    ...headerFields(header, isHex),
    field('Succeeded', succeeded),
    ...responses.flatMap(
      (op) =>
        opForm(op, (printer, answer) => printer.fields(answer, isHex)) ?? [
          field('Unknown', quoted('<nil>')),
        ],
    ),
  ],
  json: txnJson,
  protobuf: encodeTxnResponse,
};

export const watchPrinter: MessagePrinter<WatchResponse> = {
  simple: ({ events }, isHex) =>
    events.flatMap(({ type, kv, prevKv }) => [
      `${eventTypeName(type)}\n`,
      ...(prevKv === undefined ? [] : kvPieces(prevKv, isHex)),
      ...(kv === undefined ? [] : kvPieces(kv, isHex)),
    ]),
  fields: ({ header, events }, isHex) => [
    ...headerFields(header, isHex),
    ...events.flatMap(({ type, kv, prevKv }) => [
      field('Type', eventTypeName(type)),
      ...(prevKv === undefined ? [] : kvFields('Prev', prevKv, isHex)),
      ...kvFields('', kv, isHex),
    ]),
  ],
  json: (response) => ({
    Header: headerJson(response.header) ?? null,
    Events: response.events.map(({ type, kv, prevKv }) =>
      withoutEmpty({ type, kv: kvJson(kv), prev_kv: kvJson(prevKv) }),
    ),
    CompactRevision: response.compactRevision,
    Canceled: response.canceled,
    Created: response.created,
    CancelReason: response.cancelReason,
  }),
  // etcd: only these fields are copied.
  protobuf: ({ header, events, compactRevision, canceled, created }) =>
    encodeWatchResponse(
      createWatchResponse({ header, events, compactRevision, canceled, created }),
    ),
};

/** Formats the response to one transaction operation. Returns undefined if there is none. */
function opForm<Form>(
  op: ResponseOp,
  formOf: <Answer>(printer: MessagePrinter<Answer>, answer: Answer) => Form,
): Form | undefined {
  if (op.responseRange !== undefined) return formOf(getPrinter, op.responseRange);
  if (op.responsePut !== undefined) return formOf(putPrinter, op.responsePut);
  if (op.responseDeleteRange === undefined) return undefined;
  return formOf(deletePrinter, op.responseDeleteRange);
}

function txnJson(response: TxnResponse): JsonObject {
  return messageJson(response, {
    succeeded: response.succeeded,
    responses: response.responses.map((op) => ({ Response: opJson(op) })),
  });
}

function opJson(op: ResponseOp): JsonObject {
  if (op.responseTxn !== undefined) return { response_txn: txnJson(op.responseTxn) };
  const form = opForm(op, (printer, answer) => printer.json(answer, false));
  if (op.responseRange !== undefined) return { response_range: form };
  if (op.responsePut !== undefined) return { response_put: form };
  return op.responseDeleteRange === undefined ? {} : { response_delete_range: form };
}

function kvPieces({ key, value }: KeyValue, isHex: boolean): readonly Piece[] {
  return [shown(key, isHex), '\n', shown(value, isHex), '\n'];
}

function shown(bytes: Uint8Array, isHex: boolean): Piece {
  return isHex ? escapedHex(bytes) : bytes;
}

export function kvFields(
  prefix: string,
  kv: KeyValue | undefined,
  isHex: boolean,
): readonly string[] {
  return [
    field(`${prefix}Key`, quoted(kv?.key ?? '')),
    field(`${prefix}CreateRevision`, kv?.createRevision ?? 0),
    field(`${prefix}ModRevision`, kv?.modRevision ?? 0),
    field(`${prefix}Version`, kv?.version ?? 0),
    field(`${prefix}Value`, quoted(kv?.value ?? '')),
    leaseField(`${prefix}Lease`, kv?.lease ?? 0n, isHex),
  ];
}

export function kvJson(kv: KeyValue | undefined): JsonObject | undefined {
  if (kv === undefined) return undefined;
  return withoutEmpty({
    key: kv.key,
    create_revision: kv.createRevision,
    mod_revision: kv.modRevision,
    version: kv.version,
    value: kv.value,
    lease: kv.lease,
  });
}
