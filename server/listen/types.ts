// The options, handlers and return type of `listen`.

import type { Server as NodeHttpServer } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { MetricRegistry } from '../../lib/base/metrics.ts';
import type { HttpHandler } from '../http/types.ts';
import type { GrpcServer } from '../rpc/grpc/grpc-server.ts';
import type { IdleConnections } from './idle-connections.ts';

/** Certificates and rules of a secure listener; every path is read again when the file changes. */
export interface TlsOptions {
  readonly certFile: string;
  readonly keyFile: string;
  /** Setting it requires client certificates, as in etcd. */
  readonly trustedCaFile?: string;
  /** Obligatory client certificates, checked against the system's roots without a trustedCaFile. */
  readonly clientCertAuth?: boolean;
  readonly crlFile?: string;
  /** "TLS1.2" or "TLS1.3"; "" or absent: TLS 1.2. */
  readonly minVersion?: string;
  readonly maxVersion?: string;
  /** Go's names, e.g. TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. */
  readonly cipherSuites?: readonly string[];
  /** Client certificates must have one of these common names. */
  readonly allowedCommonNames?: readonly string[];
  /** Client certificates must be valid for one of these host names. */
  readonly allowedHostnames?: readonly string[];
  /** Client certificates with addresses or names must fit the peer's address (etcd's peer port). */
  readonly verifyClientSan?: boolean;
}

/**
 * Inspects the first bytes of a non-HTTP/2 connection and returns true to take it over. It can
 * later call `giveBack` to pass the connection and unprocessed bytes to the regular HTTP/1.1
 * server.
 */
export type FirstLook = (
  socket: Socket,
  first: Uint8Array,
  giveBack: (bytes: Uint8Array) => void,
) => boolean;

/** The handler for each protocol. Connections without a handler are closed. */
export interface ListenHandlers {
  /** HTTP/2 connections; its requests that are not gRPC go to `http`. */
  readonly grpc?: GrpcServer;
  readonly http?: HttpHandler;
  /** The server that `http` makes its calls on, if that is not `grpc`. */
  readonly calls?: GrpcServer | undefined;
  /** Takes HTTP/1.1 connections instead of `http`, for handlers that stream (the peer port). */
  readonly nodeHttp?: NodeHttpServer;
  /** A fast path for connections with many small requests (the peer port). */
  readonly http1First?: FirstLook;
}

/** A connection whose protocol supports graceful shutdown. */
export interface ServedConnection {
  /** Stops accepting requests and closes after the current ones. */
  drain(): void;
  /** Once a second. */
  tick?(): void;
}

export interface ListenOptions {
  readonly logger: Logger;
  readonly clock: Clock;
  /** Needed by https and unixs URLs. */
  readonly tls?: TlsOptions;
  /** Word in the log line of a rejected connection: "client" or "peer". */
  readonly endpoint?: 'client' | 'peer';
  /** Receives the certificate and handshake metrics. */
  readonly registry?: MetricRegistry;
  /** Shares TCP ports with other processes (SO_REUSEPORT). */
  readonly reusePort?: boolean;
  readonly httpBodyBytesMax?: number;
  /** Lowers the budget of all unfinished HTTP bodies together. */
  readonly httpBodiesBytesMax?: number;
  /** Sees each accepted connection, and may destroy it. */
  readonly onAccepted?: (socket: Socket) => void;
  /** The budget that several listeners share. By default they have their own, of memory only. */
  readonly idle?: IdleConnections;
  readonly firstBytesTimeoutMs?: number;
  /**
   * HTTP/2 connections wait for this promise; HTTP/1.1 does not. A member that is replaying its log
   * thus serves health checks, while clients wait as they would in a starting etcd's backlog.
   */
  readonly servesHttp2?: Promise<void>;
}

/** The open listeners of one `listen`. */
export interface Listeners {
  /** The bound URLs, in the order given. Port 0 is replaced with the actual port. */
  readonly urls: readonly string[];
  readonly connectionCount: number;
  /** Writes all waiting output now instead of at the end of the turn: after a batch of applies. */
  flushNow(): void;
  /**
   * Stops accepting, waits up to `graceMs` for calls in flight, then destroys the remaining
   * connections. It also waits for streams, so end them first (GrpcServer.stopStreams).
   */
  close(graceMs: number): Promise<void>;
}
