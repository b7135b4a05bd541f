// Determines why a member is unreachable. grpc-js reports only that it is not connected, so a
// separate connection checks each step: DNS, port, both certificates and HTTP/2. The messages match
// those of etcd's Go client, because people search for them.

import { connect as connectTcp, Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { dialOptions, REFUSED_SERVER } from '../lib/process/tls-options.ts';
import { type Endpoint, isSecure, type SocketPlace } from './endpoint.ts';
import { PROBE_TIMEOUT_MS } from './limits.ts';
import type { TlsOptions } from './tls.ts';

/** The reasons why a connection cannot be made. */
export type DialFailureKind =
  /** Nothing listens on the port. */
  | 'refused'
  /** There is no route to the host, or the attempt timed out. */
  | 'unreachable'
  | 'nameNotFound'
  /** The endpoint has no port, or an invalid one. */
  | 'badAddress'
  /** The client uses TLS, but the server does not. */
  | 'withoutTls'
  /** The server requires TLS, but the client does not use it. */
  | 'needsTls'
  /** The client does not trust the server's certificate. */
  | 'untrustedServer'
  /** The client certificate is missing, or the server does not trust it. */
  | 'untrustedClient'
  /** Something else listens there, such as a peer port. */
  | 'notEtcd'
  | 'other';

/** Why one endpoint cannot be reached. */
export interface DialFailure {
  readonly endpoint: string;
  readonly kind: DialFailureKind;
  readonly message: string;
}

export type Cause = Omit<DialFailure, 'endpoint'>;

const NEEDS_TLS: Cause = {
  kind: 'needsTls',
  message: 'error reading server preface: EOF; the server requires TLS',
};

const NOT_ETCD: Cause = {
  kind: 'notEtcd',
  message: 'error reading server preface: the server does not speak HTTP/2; is it a peer port?',
};

const WITHOUT_TLS: Cause = {
  kind: 'withoutTls',
  message:
    'authentication handshake failed: tls: first record does not look like a TLS handshake; ' +
    'the server does not speak TLS',
};

/** A proxy also closes a tunnel like this when the member is down. */
const TUNNEL_CLOSED: Cause = {
  kind: 'unreachable',
  message: 'EOF; the proxy closed the tunnel without an answer (see HTTPS_PROXY and NO_PROXY)',
};

/** The connection was closed without an answer, which may mean several things. */
const CLOSED = { kind: 'closed' } as const;

type ProbeEnd = Cause | typeof CLOSED | undefined;

const SYSTEM_ERRORS: Readonly<Record<string, Cause>> = {
  ECONNREFUSED: { kind: 'refused', message: 'connection refused' },
  ENOENT: { kind: 'refused', message: 'no such file or directory' },
  EACCES: { kind: 'refused', message: 'permission denied' },
  ETIMEDOUT: { kind: 'unreachable', message: 'connection timed out' },
  EHOSTUNREACH: { kind: 'unreachable', message: 'no route to host' },
  ENETUNREACH: { kind: 'unreachable', message: 'network is unreachable' },
  ECONNRESET: { kind: 'other', message: 'connection reset by peer' },
};

/** OpenSSL's error codes for a certificate that no trusted CA has signed. */
const UNKNOWN_AUTHORITY: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

/** Maps OpenSSL's names of alerts about the client certificate to Go's. */
const CERTIFICATE_ALERTS: Readonly<Record<string, string>> = {
  'bad certificate': 'bad certificate',
  'certificate expired': 'expired certificate',
  'certificate required': 'certificate required',
  'certificate revoked': 'revoked certificate',
  'certificate unknown': 'unknown certificate',
  'unknown ca': 'unknown certificate authority',
  'unsupported certificate': 'unsupported certificate',
};

/** The HTTP/2 client preface and an empty SETTINGS frame. */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');

const FRAME_HEADER_BYTES = 9;
const SETTINGS_TYPE = 4;
const TLS_ALERT_TYPE = 21;

/**
 * Returns undefined if the member responds correctly. Never rejects, and ends when aborted or after
 * PROBE_TIMEOUT_MS. `openTunnel` connects in place of TCP, or gives the cause why it cannot.
 */
export async function findDialFailure(
  endpoint: Endpoint,
  tls: TlsOptions | undefined,
  signal: AbortSignal,
  openTunnel?: () => Promise<Socket | Cause>,
): Promise<DialFailure | undefined> {
  const { place, text } = endpoint;
  if (typeof place === 'string') return badAddress(endpoint);
  const secured = isSecure(endpoint, tls !== undefined) ? (tls ?? {}) : undefined;
  const probe = async (options: TlsOptions | undefined): Promise<ProbeEnd> => {
    const tunnel = await openTunnel?.();
    const isOpen = tunnel === undefined || tunnel instanceof Socket;
    return isOpen ? await new Probe(place, options, tunnel).run(signal) : tunnel;
  };
  const cause = await probe(secured);
  if (cause === undefined) return undefined;
  if (cause.kind !== 'closed') return { endpoint: text, ...cause };
  // A TLS port and a port without HTTP/2 both close silently; a TLS probe tells them apart.
  const withTls = await probe({ skipVerify: true });
  if (withTls?.kind === 'unreachable') return { endpoint: text, ...withTls };
  return { endpoint: text, ...(withTls?.kind === 'withoutTls' ? NOT_ETCD : NEEDS_TLS) };
}

/** The failure for an invalid address; undefined for a valid one. */
export function badAddress({ place, text }: Endpoint): DialFailure | undefined {
  if (typeof place !== 'string') return undefined;
  return { endpoint: text, kind: 'badAddress', message: `dial tcp: ${place}` };
}

/** The failure for an endpoint that has not responded, while no cause is known. */
export function dialTimeout({ place, text }: Endpoint): DialFailure {
  const where = typeof place === 'string' ? 'dial tcp' : dialing(place);
  return { endpoint: text, kind: 'unreachable', message: `${where}: i/o timeout` };
}

/** Describes why a plain HTTP request got no response. */
export function dialErrorText(error: unknown, place: SocketPlace): string {
  if (!(error instanceof Error)) return String(error);
  const code = 'code' in error ? String(error.code) : '';
  const known = lookupCause(code, place) ?? SYSTEM_ERRORS[code];
  if (known === undefined) return tlsCause(error, code, false).message;
  return code in SYSTEM_ERRORS ? `${dialing(place)}: connect: ${known.message}` : known.message;
}

/** One diagnostic connection. */
class Probe {
  readonly #place: SocketPlace;
  /** Undefined for a connection without TLS. */
  readonly #tls: TlsOptions | undefined;
  readonly #tunnel: Socket | undefined;
  #isConnected: boolean;
  #isSecured: boolean;

  constructor(place: SocketPlace, tls: TlsOptions | undefined, tunnel: Socket | undefined) {
    this.#place = place;
    this.#tls = tls;
    this.#tunnel = tunnel;
    this.#isConnected = tunnel !== undefined;
    this.#isSecured = false;
  }

  run(signal: AbortSignal): Promise<ProbeEnd> {
    return new Promise((resolve) => {
      let socket = this.#tunnel;
      const finish = (cause: ProbeEnd): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        socket?.destroy();
        resolve(cause);
      };
      const onAbort = (): void => finish(undefined);
      const timer = setTimeout(() => finish(this.#late()), PROBE_TIMEOUT_MS);
      signal.addEventListener('abort', onAbort, { once: true });
      try {
        socket = this.#connect();
      } catch (error) {
        finish(this.#causeOf(error));
        return;
      }
      socket.on('connect', () => {
        this.#isConnected = true;
      });
      if (this.#tls === undefined) socket.write(PREFACE);
      socket.on('secureConnect', () => {
        this.#isSecured = true;
        socket?.write(PREFACE);
      });
      let received = Buffer.alloc(0);
      socket.on('data', (bytes: Buffer) => {
        received = Buffer.concat([received, bytes]);
        const isAlert = received[0] === TLS_ALERT_TYPE;
        if (received.length >= FRAME_HEADER_BYTES || isAlert) finish(this.#judge(received));
      });
      socket.on('error', (error) => finish(this.#causeOf(error)));
      socket.on('close', () => finish(this.#cutOff()));
    });
  }

  #connect(): Socket | TLSSocket {
    const place = this.#place;
    const tls = this.#tls;
    if (tls === undefined) return this.#tunnel ?? connectTcp(place);
    const serverName = tls.serverName ?? ('host' in place ? place.host : 'localhost');
    const route = this.#tunnel === undefined ? place : { socket: this.#tunnel };
    return connectTls({ ...route, ...dialOptions({ ...tls, serverName }), ALPNProtocols: ['h2'] });
  }

  /** Checks the first bytes: a member begins with a SETTINGS frame. */
  #judge(received: Buffer): ProbeEnd {
    if (received[0] === TLS_ALERT_TYPE) return this.#cutOff();
    const isSettings = received[3] === SETTINGS_TYPE && received[0] === 0;
    return isSettings ? undefined : NOT_ETCD;
  }

  /** The connection was closed without an answer. */
  #cutOff(): Exclude<ProbeEnd, undefined> {
    if (this.#tls === undefined) return CLOSED;
    if (!this.#isSecured) return this.#tunnel === undefined ? WITHOUT_TLS : TUNNEL_CLOSED;
    const message = 'error reading server preface: EOF';
    if (this.#tls.cert === undefined) return { kind: 'other', message };
    const hint = 'the server may not trust the client certificate';
    return { kind: 'untrustedClient', message: `${message}; ${hint}` };
  }

  #late(): Cause {
    const message = this.#isConnected ? 'no answer from the server' : 'i/o timeout';
    return { kind: 'unreachable', message: this.#dialing(message) };
  }

  #causeOf(error: unknown): ProbeEnd {
    if (!(error instanceof Error)) return { kind: 'other', message: String(error) };
    const code = 'code' in error ? String(error.code) : '';
    const lookup = lookupCause(code, this.#place);
    if (lookup !== undefined) return lookup;
    if (!this.#isConnected) {
      const { kind, message } = SYSTEM_ERRORS[code] ?? { kind: 'other', message: error.message };
      return { kind, message: this.#dialing(`connect: ${message}`) };
    }
    const isReset = !this.#isSecured && (code === 'ECONNRESET' || code === 'EPIPE');
    if (this.#tls === undefined || isReset) return this.#cutOff();
    return tlsCause(error, code, this.#isSecured);
  }

  /** Formats the reason as Go's net package does. */
  #dialing(reason: string): string {
    return `${dialing(this.#place)}: ${reason}`;
  }
}

function lookupCause(code: string, place: SocketPlace): Cause | undefined {
  if (code !== 'ENOTFOUND' && code !== 'EAI_AGAIN') return undefined;
  const host = 'host' in place ? place.host : '';
  const reason = code === 'ENOTFOUND' ? 'no such host' : 'server misbehaving';
  return { kind: 'nameNotFound', message: `dial tcp: lookup ${host}: ${reason}` };
}

function dialing(place: SocketPlace): string {
  if ('path' in place) return `dial unix ${place.path}`;
  const { host, port } = place;
  return `dial tcp ${host.includes(':') ? `[${host}]` : host}:${port}`;
}

function tlsCause(error: Error, code: string, isSecured: boolean): Cause {
  const unverified = 'tls: failed to verify certificate: x509:';
  if (UNKNOWN_AUTHORITY.has(code)) {
    return untrustedServer(`${unverified} certificate signed by unknown authority`);
  }
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    return untrustedServer(`${unverified} certificate has expired or is not yet valid`);
  }
  if (code === 'INVALID_PURPOSE') {
    const needs = 'OpenSSL needs serverAuth by name, and digitalSignature among the key usages';
    return untrustedServer(
      `${unverified} certificate specifies an incompatible key usage (${needs})`,
    );
  }
  if (code === REFUSED_SERVER) {
    return untrustedServer(`tls: failed to verify certificate: ${error.message}`);
  }
  const alert = /alert ([a-z ]+)/.exec(error.message)?.[1];
  if (alert !== undefined) {
    const known = CERTIFICATE_ALERTS[alert];
    const message = `error reading server preface: remote error: tls: ${known ?? alert}`;
    return { kind: known === undefined ? 'other' : 'untrustedClient', message };
  }
  const isPlain =
    code === 'EPROTO' || /wrong version number|packet length too long/.test(error.message);
  if (!isSecured && isPlain) return WITHOUT_TLS;
  return { kind: 'other', message: `authentication handshake failed: ${error.message}` };
}

function untrustedServer(message: string): Cause {
  return { kind: 'untrustedServer', message: `authentication handshake failed: ${message}` };
}
