// Types for the certificates that a member reports as loaded. They may be older than its Secrets:
// files take time to arrive, and etcd's own image reads CAs only at startup.
import type { Surface } from '../api/tls.ts';

/** Used to verify others, to serve, or to call other members. */
export type LoadedAs = 'authority' | 'server' | 'client';

export interface LoadedCertificate {
  readonly surface: Surface;
  readonly use: LoadedAs;
  /** SHA-256, hexadecimal. */
  readonly fingerprint: string;
  readonly notAfterMs?: number;
}

/** The last use of a certificate from this CA; the current time while its client is connected. */
export interface Handshake {
  readonly surface: Surface;
  readonly issuer: string;
  readonly atMs: number;
}

/** A client with an open connection. Members name them only while they trust several CAs. */
export interface ConnectedClient {
  readonly issuer: string;
  /** The common name of its certificate. */
  readonly name: string;
  readonly address: string;
}

/** When a port was last used with or without TLS; the current time while a client is connected. */
export interface LastCall {
  readonly surface: Surface;
  readonly isSecure: boolean;
  readonly atMs: number;
}

export interface LoadedCertificates {
  /** False for images that do not report certificates, such as etcd's own. */
  readonly isTold: boolean;
  readonly certificates: readonly LoadedCertificate[];
  readonly handshakes: readonly Handshake[];
  readonly clients: readonly ConnectedClient[];
  /** Empty for images that do not report connections. */
  readonly lastCalls: readonly LastCall[];
}
