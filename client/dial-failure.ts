// Owns why a member cannot be reached. The transport only says that it is not connected, so one
// connection is made by hand and followed to the member's first bytes: name, port, certificates of
// both sides, HTTP/2. The words are those of etcd's client in Go, which people search for.
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { type Endpoint, isSecure, type SocketPlace } from './endpoint.ts';
import { PROBE_TIMEOUT_MS } from './limits.ts';
import type { TlsOptions } from './tls.ts';

/** The reasons why a connection cannot be made. */
export type DialFailureKind =
  /** Nobody listens there. */
  | 'refused'
  /** No way to the host, or no answer in time. */
  | 'unreachable'
  | 'nameNotFound'
  /** The endpoint itself is wrong: it has no port, or an impossible one. */
  | 'badAddress'
  /** TLS was spoken to a port without. */
  | 'withoutTls'
  /** TLS is missing on our side. */
  | 'needsTls'
  /** We do not trust the member's certificate. */
  | 'untrustedServer'
  /** The member does not trust our certificate, or misses one. */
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

type Cause = Omit<DialFailure, 'endpoint'>;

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

/** OpenSSL's names, as Node gives them, of certificates that no known authority has signed. */
const UNKNOWN_AUTHORITY: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

/** Alerts about our certificate: OpenSSL's names and Go's. */
const CERTIFICATE_ALERTS: Readonly<Record<string, string>> = {
  'bad certificate': 'bad certificate',
  'certificate expired': 'expired certificate',
  'certificate required': 'certificate required',
  'certificate revoked': 'revoked certificate',
  'certificate unknown': 'unknown certificate',
  'unknown ca': 'unknown certificate authority',
  'unsupported certificate': 'unsupported certificate',
};

/** The client's side of HTTP/2: its magic word and an empty SETTINGS frame. */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');

const FRAME_HEADER_BYTES = 9;
const SETTINGS_TYPE = 4;
const TLS_ALERT_TYPE = 21;

/**
 * Undefined when the member answers as it should. Never rejects, and ends when aborted or after
 * PROBE_TIMEOUT_MS.
 */
export async function findDialFailure(
  endpoint: Endpoint,
  tls: TlsOptions | undefined,
  signal: AbortSignal,
): Promise<DialFailure | undefined> {
  const { place, text } = endpoint;
  if (typeof place === 'string') return badAddress(endpoint);
  const secured = isSecure(endpoint, tls !== undefined) ? (tls ?? {}) : undefined;
  const cause = await new Probe(place, secured).run(signal);
  if (cause === undefined) return undefined;
  if (cause.kind !== 'closed') return { endpoint: text, ...cause };
  // Both a port with TLS and one without HTTP/2 hang up on us without a word.
  const withTls = await new Probe(place, { skipVerify: true }).run(signal);
  return { endpoint: text, ...(withTls?.kind === 'withoutTls' ? NOT_ETCD : NEEDS_TLS) };
}

/** The failure of an endpoint to which nobody can connect; undefined for others. */
export function badAddress({ place, text }: Endpoint): DialFailure | undefined {
  if (typeof place !== 'string') return undefined;
  return { endpoint: text, kind: 'badAddress', message: `dial tcp: ${place}` };
}

/** The failure of an endpoint that has not answered so far, and nothing else is known. */
export function dialTimeout({ place, text }: Endpoint): DialFailure {
  const where = typeof place === 'string' ? 'dial tcp' : dialing(place);
  return { endpoint: text, kind: 'unreachable', message: `${where}: i/o timeout` };
}

/** Why a request by HTTP got no answer, for those who do not speak gRPC. */
export function dialErrorText(error: unknown, place: SocketPlace): string {
  if (!(error instanceof Error)) return String(error);
  const code = 'code' in error ? String(error.code) : '';
  const known = lookupCause(code, place) ?? SYSTEM_ERRORS[code];
  if (known === undefined) return tlsCause(error, code, false).message;
  return code in SYSTEM_ERRORS ? `${dialing(place)}: connect: ${known.message}` : known.message;
}

/** One connection by hand. */
class Probe {
  readonly #place: SocketPlace;
  /** Undefined for a connection without TLS. */
  readonly #tls: TlsOptions | undefined;
  #isConnected: boolean;
  #isSecured: boolean;

  constructor(place: SocketPlace, tls: TlsOptions | undefined) {
    this.#place = place;
    this.#tls = tls;
    this.#isConnected = false;
    this.#isSecured = false;
  }

  run(signal: AbortSignal): Promise<ProbeEnd> {
    return new Promise((resolve) => {
      let socket: Socket | undefined;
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
      socket.on(this.#tls === undefined ? 'connect' : 'secureConnect', () => {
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
    if (tls === undefined) return connectTcp(place);
    const servername = tls.serverName ?? ('host' in place ? place.host : 'localhost');
    return connectTls({
      ...place,
      ...(tls.ca === undefined ? {} : { ca: Buffer.from(tls.ca) }),
      ...(tls.cert === undefined ? {} : { cert: Buffer.from(tls.cert) }),
      ...(tls.key === undefined ? {} : { key: Buffer.from(tls.key) }),
      // An address is no server name, and Node warns of it.
      ...(/^[\d.]+$|:/.test(servername) ? {} : { servername }),
      rejectUnauthorized: tls.skipVerify !== true,
      ALPNProtocols: ['h2'],
    });
  }

  /** What the first bytes say: a member begins with a SETTINGS frame. */
  #judge(received: Buffer): ProbeEnd {
    if (received[0] === TLS_ALERT_TYPE) return this.#cutOff();
    const isSettings = received[3] === SETTINGS_TYPE && received[0] === 0;
    return isSettings ? undefined : NOT_ETCD;
  }

  /** The connection was closed without an answer. */
  #cutOff(): Exclude<ProbeEnd, undefined> {
    if (this.#tls === undefined) return CLOSED;
    if (!this.#isSecured) return WITHOUT_TLS;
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
    if (this.#tls === undefined) return this.#cutOff();
    return tlsCause(error, code, this.#isSecured);
  }

  /** As Go's net package names an attempt to connect. */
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
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return untrustedServer(`${unverified} ${error.message}`);
  }
  const alert = /alert ([a-z ]+)/.exec(error.message)?.[1];
  if (alert !== undefined) {
    const known = CERTIFICATE_ALERTS[alert];
    const message = `error reading server preface: remote error: tls: ${known ?? alert}`;
    return { kind: known === undefined ? 'other' : 'untrustedClient', message };
  }
  const isPlain =
    code === 'EPROTO' || /wrong version number|packet length too long/.test(error.message);
  if (!isSecured && (isPlain || code === 'ECONNRESET')) return WITHOUT_TLS;
  return { kind: 'other', message: `authentication handshake failed: ${error.message}` };
}

function untrustedServer(message: string): Cause {
  return { kind: 'untrustedServer', message: `authentication handshake failed: ${message}` };
}
