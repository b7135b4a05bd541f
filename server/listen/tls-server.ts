// A TLS listener. Refreshes certificates for each handshake, checks client certificates and logs
// rejections. Accepted connections are passed on as ordinary sockets.

import type { Socket } from 'node:net';
import type { DetailedPeerCertificate, Server, TLSSocket } from 'node:tls';
import { wantsClientCertificate } from '../../lib/base/client-certificates.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { chainProblem } from '../../lib/process/certificate-checks.ts';
import { createTrustingServer, replaceContext } from '../../lib/process/tls-options.ts';
import { certificateProblem } from './certificate-rules.ts';
import { certificateNames, readCertificate, refuseSan } from './client-certificate.ts';
import { SERVER_OPTIONS, TLS_HANDSHAKE_TIMEOUT_MS } from './limits.ts';
import { printAddress } from './listen-url.ts';
import { explainHandshakeError } from './tls-errors.ts';
import type { TlsFiles } from './tls-files.ts';
import type { TlsOptions } from './types.ts';

export interface TlsServerOptions {
  readonly tls: TlsOptions;
  readonly files: TlsFiles;
  readonly logger: Logger;
  /** "client" or "peer", for the log line. */
  readonly endpoint: string;
  readonly speaksHttp2: boolean;
  /** Called for each socket before its handshake, so that shutdown can close it. */
  readonly onAccepted: (socket: Socket) => void;
  readonly onConnection: (socket: TLSSocket) => void;
}

/**
 * Remote addresses by socket. After a failed handshake the socket is closed and no longer reports
 * one.
 */
const ADDRESSES: WeakMap<object, string> = new WeakMap();

export function createTlsServer(options: TlsServerOptions): Server {
  const wantsCertificate = wantsClientCertificate(options.tls);
  let { context } = options.files;
  const server = createTrustingServer({
    ...SERVER_OPTIONS,
    ...context,
    ALPNProtocols: options.speaksHttp2 ? ['h2', 'http/1.1'] : ['http/1.1'],
    handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS,
    requestCert: wantsCertificate,
    rejectUnauthorized: wantsCertificate,
  });
  // Runs before the listener of node:tls, which starts the handshake with the current context.
  server.prependListener('connection', (socket: Socket) => {
    options.onAccepted(socket);
    ADDRESSES.set(socket, printAddress(socket.remoteAddress, socket.remotePort));
    options.files.refresh();
    if (context === options.files.context) return;
    context = options.files.context;
    replaceContext(server, context);
  });
  server.on('tlsClientError', (error: Error, socket: TLSSocket) => {
    logRejected(options, socket, explainHandshakeError(error, socket.authorizationError));
    socket.destroy();
  });
  server.on('secureConnection', (socket: TLSSocket) => {
    socket.on('error', (error) => {
      if (isRenegotiation(error)) logRejected(options, socket, explainHandshakeError(error, null));
      socket.destroy();
    });
    // etcd: Go closes a connection on renegotiation. Only sending an alert would let a client
    // trigger alerts faster than it reads them.
    socket.disableRenegotiation();
    const certificate = readCertificate(socket);
    const reason = certificate && refusalOf(options, certificate);
    if (reason !== undefined) {
      reject(options, socket, reason);
      return;
    }
    if (certificate !== undefined) options.files.revocations?.watch(socket, certificate);
    if (options.tls.verifyClientSan === true) checkSan(options, socket, certificate);
    else accept(options, socket, certificate);
  });
  return server;
}

type Certificate = DetailedPeerCertificate | undefined;

function refusalOf(
  { tls, files }: TlsServerOptions,
  leaf: DetailedPeerCertificate,
): string | undefined {
  const problem = chainProblem(leaf, 'client', files.authorities);
  if (problem !== undefined) return `tls: failed to verify certificate: x509: ${problem}`;
  return certificateProblem(leaf, tls, files.revocations);
}

function accept(options: TlsServerOptions, socket: TLSSocket, certificate: Certificate): void {
  options.files.metrics?.count(certificate, socket);
  options.onConnection(socket);
}

function isRenegotiation(error: Error & { readonly code?: string }): boolean {
  return error.code === 'ERR_TLS_RENEGOTIATION_DISABLED';
}

function checkSan(options: TlsServerOptions, socket: TLSSocket, certificate: Certificate): void {
  socket.pause();
  refuseSan(certificate, socket.remoteAddress).then(
    (reason) => {
      if (reason !== undefined) reject(options, socket, reason);
      else if (!socket.destroyed) {
        accept(options, socket, certificate);
        socket.resume();
      }
    },
    (error: unknown) => reject(options, socket, String(error)),
  );
}

/**
 * Closes without Go's "bad certificate" alert. Node makes OpenSSL accept every certificate and
 * checks it only after the handshake, when node:tls can send no alert except close_notify. The
 * earlier hooks (SNICallback, ALPNCallback) run before the client presents a certificate. The
 * client sees a closed connection, and the reason is in our log.
 */
function reject(options: TlsServerOptions, socket: TLSSocket, reason: string): void {
  logRejected(options, socket, reason);
  socket.destroy();
}

// etcd: server/embed/etcd.go logTLSHandshakeFailureFunc: message and field names.
function logRejected(options: TlsServerOptions, socket: TLSSocket, reason: string): void {
  const names = certificateNames(socket);
  // Despite the types, this is false or absent if the client sent no name.
  const servername: unknown = (socket as { servername?: unknown }).servername;
  // node:tls has no public API for the underlying socket.
  const accepted = (socket as { _parent?: object })._parent ?? socket;
  options.logger.warn(`rejected connection on ${options.endpoint} endpoint`, {
    'remote-addr': ADDRESSES.get(accepted) ?? printAddress(socket.remoteAddress, socket.remotePort),
    'server-name': typeof servername === 'string' ? servername : '',
    ...(names === undefined
      ? {}
      : { 'ip-addresses': names.ipAddresses, 'dns-names': names.dnsNames }),
    error: reason,
  });
}
