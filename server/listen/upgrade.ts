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

/** Fields that request an upgrade. Connection is filtered separately because it has other uses. */
const DROPPED_FIELDS: ReadonlySet<string> = new Set(['upgrade', 'http2-settings']);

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
    if (!isForGateway(request)) {
      askAgain(server, request, socket, rest);
      return;
    }
    const upgraded = { request, connection: socket, identity: identifyPeer(socket) };
    webSockets.handleUpgrade(request, socket, rest, (webSocket) => {
      new WebSocketExchange(context, handler, webSocket, upgraded).start();
    });
  });
}

function isForGateway({ headers, url = '' }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket' && /^\/v3(?:beta)?\//.test(url);
}

/**
 * Replays the request without its upgrade fields, because node:http has released the connection.
 */
function askAgain(server: Server, request: IncomingMessage, socket: Socket, rest: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  let head = `${method} ${url} HTTP/${httpVersion}\r\n`;
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i] ?? '';
    const value = rawHeaders[i + 1] ?? '';
    if (name.toLowerCase() === 'connection') head += `${name}: ${withoutWishes(value)}\r\n`;
    else if (!DROPPED_FIELDS.has(name.toLowerCase())) head += `${name}: ${value}\r\n`;
  }
  socket.pause();
  socket.unshift(Buffer.concat([Buffer.from(`${head}\r\n`, 'latin1'), rest]));
  server.emit('connection', socket);
  socket.resume();
}

function withoutWishes(connection: string): string {
  const words = connection.split(',').map((word) => word.trim());
  return words.filter((word) => !DROPPED_FIELDS.has(word.toLowerCase())).join(', ');
}
