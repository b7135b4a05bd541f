// Extracts a call's metadata, deadline and peer from an HTTP request. Go: grpc-gateway's
// runtime/context.go.

import type { HttpRequest } from '../types.ts';
import type { GatewayPeer } from './types.ts';

const METADATA_PREFIX = 'grpc-metadata-';

const UNIT_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 0.001,
  n: 0.000001,
};

type Field = readonly [name: string, value: string];

const NO_FIELDS: readonly Field[] = [];

/** Authorization as it is, and every Grpc-Metadata-X as x. */
export function metadataOf(headers: HttpRequest['headers']): readonly Field[] {
  let fields: Field[] | undefined;
  for (const name in headers) {
    if (name === 'authorization') {
      fields ??= [];
      fields.push([name, headers[name] ?? '']);
    } else if (name.startsWith(METADATA_PREFIX)) {
      fields ??= [];
      fields.push([name.slice(METADATA_PREFIX.length), headers[name] ?? '']);
    }
  }
  return fields ?? NO_FIELDS;
}

/** Infinity without a Grpc-Timeout, NaN for a malformed one. */
export function timeoutMsOf(headers: HttpRequest['headers']): number {
  const text = headers['grpc-timeout'] ?? '';
  if (text === '') return Number.POSITIVE_INFINITY;
  const match = /^([+-]?\d{1,18})([HMSmun])$/.exec(text);
  if (match === null) return Number.NaN;
  const timeoutMs = Number(match[1]) * (UNIT_MS[match[2] ?? ''] ?? Number.NaN);
  // Go treats 0 as no timeout.
  return timeoutMs === 0 ? Number.POSITIVE_INFINITY : timeoutMs;
}

export function peerOf({ remoteAddress, secure }: HttpRequest): GatewayPeer {
  return { remoteAddress: remoteAddress ?? '', secure, commonName: '', isGateway: true };
}
