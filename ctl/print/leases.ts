// Prints lease responses.

import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { Piece } from '../../lib/process/output.ts';
import {
  createResponseHeader,
  encodeResponseHeader,
  type LeaseGrantResponse,
  type LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  type LeaseRevokeResponse,
  type LeaseTimeToLiveResponse,
  type ResponseHeader,
} from '../../lib/proto/gen/rpc.ts';
import { field, headerFields, leaseField } from './fields.ts';
import { hexLease, quoted } from './go-text.ts';
import { headerJson } from './json.ts';
import { headerPrinter, type MessagePrinter } from './printer.ts';

export const leaseGrantPrinter: MessagePrinter<LeaseGrantResponse> = {
  simple: ({ id, ttl }) => [`lease ${hexLease(id)} granted with TTL(${ttl}s)\n`],
  fields: ttlFields,
  json: ({ header, id, ttl, error }) => ({ ...headerJson(header), ID: id, TTL: ttl, Error: error }),
  protobuf: headerBytes,
};

export const leaseKeepAlivePrinter: MessagePrinter<LeaseKeepAliveResponse> = {
  simple: ({ id, ttl }) => [`lease ${hexLease(id)} keepalived with TTL(${ttl})\n`],
  fields: ttlFields,
  json: ({ header, id, ttl }) => ({ ...headerJson(header), ID: id, TTL: ttl }),
  protobuf: headerBytes,
};

export const leaseRevokePrinter: MessagePrinter<{
  readonly id: bigint;
  readonly response: LeaseRevokeResponse;
}> = {
  ...headerPrinter(({ id }) => [`lease ${hexLease(id)} revoked\n`]),
  protobuf: () => {
    const text = 'marshal unsupported for type *clientv3.LeaseRevokeResponse';
    throw new ExitError(Exit.badFeature, text);
  },
};

/** With `keys`, the attached keys were asked for. */
export const leaseTimeToLivePrinter: MessagePrinter<{
  readonly response: LeaseTimeToLiveResponse;
  readonly keys: boolean;
}> = {
  simple: ({ response, keys }) => timeToLiveLine(response, keys),
  fields: ({ response }, isHex) => [
    ...ttlFields(response, isHex),
    field('GrantedTTL', response.grantedTtl),
    ...response.keys.map((key) => field('Key', quoted(key))),
  ],
  json: ({ response: { header, id, ttl, grantedTtl, keys } }) => ({
    ...headerJson(header),
    id,
    ttl,
    'granted-ttl': grantedTtl,
    keys: keys.length === 0 ? null : keys,
  }),
  protobuf: ({ response }) => headerBytes(response),
};

export const leaseListPrinter: MessagePrinter<LeaseLeasesResponse> = {
  simple: ({ leases }) => [
    `found ${leases.length} leases\n`,
    ...leases.map(({ id }) => `${hexLease(id)}\n`),
  ],
  fields: ({ header, leases }, isHex) => [
    ...headerFields(header, isHex),
    ...leases.map(({ id }) => leaseField('ID', id, isHex)),
  ],
  json: ({ header, leases }) => ({
    ...headerJson(header),
    leases: leases.map(({ id }) => ({ id })),
  }),
  protobuf: headerBytes,
};

interface TtlAnswer {
  readonly header: ResponseHeader | undefined;
  readonly id: bigint;
  readonly ttl: number;
}

function ttlFields({ header, id, ttl }: TtlAnswer, isHex: boolean): readonly string[] {
  return [...headerFields(header, isHex), leaseField('ID', id, isHex), field('TTL', ttl)];
}

/**
 * etcd: its client's types for these responses embed the header. JSON therefore inlines the
 * header's fields, and protobuf output contains only the header.
 */
function headerBytes({ header }: { readonly header: ResponseHeader | undefined }): Uint8Array {
  return encodeResponseHeader(createResponseHeader(header));
}

function timeToLiveLine(response: LeaseTimeToLiveResponse, withKeys: boolean): readonly Piece[] {
  const { id, ttl, grantedTtl, keys } = response;
  const lease = `lease ${hexLease(id)}`;
  if (grantedTtl === 0 && ttl === -1) return [`${lease} already expired\n`];
  const list = keys.flatMap((key) => [' ', key]).slice(1);
  const attached = withKeys ? [', attached keys([', ...list, '])'] : [];
  return [`${lease} granted with TTL(${grantedTtl}s), remaining(${ttl}s)`, ...attached, '\n'];
}
