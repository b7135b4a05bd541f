// Parses endpoints ("10.0.0.1:2379", "https://etcd-0:2379", "unix:///run/etcd.sock"), including
// whether they use TLS. etcd: client/v3/internal/endpoint.

import { isIPv4 } from 'node:net';
import { GrpcStatus } from '../lib/base/errors.ts';
import { ClientError } from './client-error.ts';

/** `optional`: TLS when the client was given TLS options, as for an endpoint without a scheme. */
export type EndpointTls = 'never' | 'optional' | 'always';

/** Where a socket connects to: a path for a unix socket, host and port otherwise. */
export type SocketPlace =
  { readonly path: string } | { readonly host: string; readonly port: number };

export interface Endpoint {
  /** As the user wrote it. */
  readonly text: string;
  /** Where to connect, or a string that explains why the address is invalid. */
  readonly place: SocketPlace | string;
  /** The gRPC target. */
  readonly target: string;
  /** The value of the `:authority` header. */
  readonly authority: string;
  readonly tls: EndpointTls;
}

const PORT_MAX = 65_535;

const SCHEMES: Readonly<Record<string, { readonly unix: boolean; readonly tls: EndpointTls }>> = {
  http: { unix: false, tls: 'never' },
  https: { unix: false, tls: 'always' },
  unix: { unix: true, tls: 'never' },
  unixs: { unix: true, tls: 'always' },
};

/** Throws ClientError for a malformed endpoint. */
export function parseEndpoint(text: string): Endpoint {
  const match = /^([a-z]+):(?:\/\/)?(.*)$/i.exec(text);
  const scheme = match?.[1] === undefined ? undefined : SCHEMES[match[1].toLowerCase()];
  if (scheme === undefined) return network(text, text, 'optional');
  const rest = match?.[2] ?? '';
  // Go's client takes only the host and the port of a URL.
  if (!scheme.unix) return network(text, rest.replace(/^[^/?#]*@|[/?#].*$/g, ''), scheme.tls);
  if (rest === '') throw bad(text);
  const place = { path: rest };
  return { text, place, target: `unix:${rest}`, authority: 'localhost', tls: scheme.tls };
}

function network(text: string, given: string, tls: EndpointTls): Endpoint {
  if (given === '' || /[\s/@?#]/.test(given)) throw bad(text);
  // Go's dialer takes a missing host for this machine, and allows brackets around any host.
  const address = given.replace(/^:(?=\d+$)/, 'localhost:').replace(/^\[([^:\]]+)\]/, '$1');
  const place = placeOf(address);
  // The DNS resolver of grpc-js waits for a timer even for an IP address, and tests may fake
  // timers.
  const isAddress = typeof place !== 'string' && 'host' in place && isIPv4(place.host);
  return {
    text,
    place,
    target: `${isAddress ? 'ipv4' : 'dns'}:${address}`,
    authority: address,
    tls,
  };
}

/** Host and port, or the error that Go's net.Dial gives for the address. */
function placeOf(address: string): SocketPlace | string {
  const match = /^(?:\[(.+)\]|([^:]*))(?::([^:]*))?$/.exec(address);
  if (match === null) return `address ${address}: too many colons in address`;
  const [, inBrackets, plain = '', port = ''] = match;
  if (port === '') return `address ${address}: missing port in address`;
  if (!/^\d{1,5}$/.test(port) || Number(port) > PORT_MAX) return `address ${port}: invalid port`;
  return { host: inBrackets ?? plain, port: Number(port) };
}

/** True if the connection should use TLS. */
export function isSecure(endpoint: Endpoint, hasTlsOptions: boolean): boolean {
  return endpoint.tls === 'always' || (endpoint.tls === 'optional' && hasTlsOptions);
}

function bad(text: string): ClientError {
  return new ClientError(GrpcStatus.invalidArgument, `bad endpoint ${JSON.stringify(text)}`);
}
