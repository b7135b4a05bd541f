// Routes the peer port and configures its HTTP server for endless responses and bodies that take
// minutes. etcd: etcdhttp/peer.go newPeerHandler.

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { AssertionError } from '../../../lib/base/assert.ts';
import { answerError } from './http-exchange.ts';
import { SERVER_KEEP_ALIVE_MS } from './limits.ts';
import { MemberRoutes, PROMOTE_PREFIX, STATUS_PATH } from './member-routes.ts';
import type { PeerTransport } from './peer-transport.ts';
import { serveMessage, serveStream } from './raft-routes.ts';
import { FILES_SNAPSHOT_PATH } from './snapshot-offer.ts';
import { SnapshotRoute } from './snapshot-route.ts';
import { STORE_COPY_PATH, serveStoreCopy } from './store-copy.ts';
import { STREAM_PREFIX } from './stream-kind.ts';
import { serveTokens, TOKENS_PATH, type TokenAnswer } from './token-route.ts';
import type { PeerNodePort } from './types.ts';

/**
 * Timeout for request headers. Bodies have no overall limit, because a snapshot can take
 * arbitrarily long.
 */
const SERVER_HEADERS_TIMEOUT_MS = 10_000;

export interface PeerHandlerDeps {
  readonly transport: PeerTransport;
  readonly node: PeerNodePort;
  /** Undefined unless the member has simple tokens. */
  readonly tokens?: TokenAnswer | undefined;
}

export type PeerHandler = (request: IncomingMessage, response: ServerResponse) => void;

export function createPeerHandler(deps: PeerHandlerDeps): PeerHandler {
  const { transport } = deps;
  const { logger } = transport.context;
  const route = createRouter(deps);
  return (request, response) => {
    // A connection error closes the connection. The body's reader gets the error separately.
    request.on('error', () => response.destroy());
    response.on('error', (error) => {
      logger.debug('peer connection failed', { error: error.message });
    });
    // Only a web page sends an origin, and the peer port takes writes without any credential.
    if (request.headers.origin !== undefined) {
      answerError(response, 403, 'origin not allowed');
      return;
    }
    transport.noteFeatures(request.headers);
    route(request, response).catch((error: unknown) => {
      // Rethrow broken invariants, so that the unhandled rejection ends the process.
      if (error instanceof AssertionError) throw error;
      logger.error('failed to answer a peer', { path: request.url, error: String(error) });
      answerError(response, 500, 'Internal Server Error');
    });
  };
}

/** Creates the server for the peer listeners, with suitable timeouts. */
export function createPeerServer(deps: PeerHandlerDeps): Server {
  return createServer(
    {
      requestTimeout: 0,
      headersTimeout: SERVER_HEADERS_TIMEOUT_MS,
      keepAliveTimeout: SERVER_KEEP_ALIVE_MS,
      noDelay: true,
    },
    createPeerHandler(deps),
  );
}

type Router = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

function createRouter({ transport, node, tokens }: PeerHandlerDeps): Router {
  const members = new MemberRoutes(transport.context, node);
  const snapshots = new SnapshotRoute(transport);
  return async (request, response) => {
    const path = (request.url ?? '/').replace(/[?#].*$/, '');
    switch (path) {
      case '/raft':
        return await serveMessage(transport, request, response);
      case '/raft/snapshot':
        return await snapshots.serve(request, response);
      case FILES_SNAPSHOT_PATH:
        if (request.method === 'GET') return await snapshots.answerOffer(request, response);
        return await snapshots.serve(request, response);
      case '/raft/probing':
        return members.probe(response);
      case '/members':
        return members.members(request, response);
      case '/members/hashkv':
        return await members.hashKv(request, response);
      case '/leases':
        return await members.renewLease(request, response);
      case '/leases/internal':
        return await members.leaseTimeToLive(request, response);
      case '/downgrade/enabled':
        return await members.downgradeEnabled(request, response);
      case STATUS_PATH:
        return members.status(request, response);
      case STORE_COPY_PATH:
        return await serveStoreCopy(transport, node, request, response);
      case '/version':
        return members.version(request, response);
      default:
        if (path.startsWith(STREAM_PREFIX)) serveStream(transport, request, response, path);
        else if (path.startsWith(PROMOTE_PREFIX)) await members.promote(request, response, path);
        else if (path === TOKENS_PATH && tokens !== undefined)
          serveTokens(transport.context.identity.clusterId, tokens, request, response);
        else answerError(response, 404, '404 page not found');
    }
  };
}
