// Handles protocol upgrades. The JSON gateway supports WebSockets. As in etcd, other upgrade
// offers, such as curl's for HTTP/2, are ignored and the request is served normally.

import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocketServer } from 'ws';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { HttpHandler } from '../http/types.ts';
import { type ConnectionContext, identifyPeer } from './connection-context.ts';
import { askHandler, buildHttpRequest, nodeHeaders } from './http-message.ts';
import { WebSocketExchange } from './websocket-exchange.ts';

const SUBPROTOCOL = 'Bearer';
const FORBIDDEN = 403;

export function takeUpgrades(
  server: Server,
  context: ConnectionContext,
  handler: HttpHandler,
): void {
  const webSockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: context.httpBodyBytesMax,
    // The handshake takes the place of the preflight that browsers do not send for a WebSocket.
    verifyClient: ({ req }, done) => {
      const headers = nodeHeaders(req);
      const parts = { method: 'OPTIONS', target: req.url ?? '/', headers, body: EMPTY_BYTES };
      const preflight = buildHttpRequest(parts, identifyPeer(req.socket), { onGone: undefined });
      askHandler(handler, preflight, context.logger, ({ status, body }) =>
        done(status !== FORBIDDEN, status, String(body)),
      );
    },
    handleProtocols: (protocols) => (protocols.has(SUBPROTOCOL) ? SUBPROTOCOL : false),
  });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, rest: Buffer) => {
    const upgraded = { request, connection: socket, identity: identifyPeer(socket) };
    webSockets.handleUpgrade(request, socket, rest, (webSocket) => {
      new WebSocketExchange(context, handler, webSocket, upgraded).start();
    });
  });
}

/** A request with a body is none: node:http would give a stream for it, and not the socket. */
export function isGatewayHandshake({ headers, url = '' }: IncomingMessage): boolean {
  const hasBody = 'transfer-encoding' in headers || Number(headers['content-length']) > 0;
  return headers.upgrade?.toLowerCase() === 'websocket' && /^\/v3(?:beta)?\//.test(url) && !hasBody;
}
