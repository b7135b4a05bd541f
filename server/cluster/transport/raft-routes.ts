// Serves peers' Raft requests: POSTed messages and streams. etcd: rafthttp/http.go.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { DecodeError } from '../../../lib/proto/reader.ts';
import type { Message } from '../../raft/types.ts';
import { formatId, maybeParseId } from '../member.ts';
import { allowsMethod, answer, answerError, answerJsonError, readBody } from './http-exchange.ts';
import type { InboxOutcome } from './inbox.ts';
import { decodePeerMessage } from './message-codec.ts';
import { headerProblem, headerText } from './peer-headers.ts';
import type { PeerTransport } from './peer-transport.ts';
import { STREAM_PREFIX, type StreamKind } from './stream-kind.ts';

/**
 * Largest body of POST /raft: messages that would also go over a stream. etcd sets no limit; a body
 * is held in memory whole, so this is what etcd recommends as largest request, with room for many
 * entries.
 */
const PIPELINE_BODY_BYTES_MAX = 64 * 1024 * 1024;

/** Peer URLs taken from one X-PeerURLs header. */
const HEADER_URLS_MAX = 32;

/** Responds and returns false if the version or cluster ID is wrong, or Raft is suspended. */
export function isCompatible(
  transport: PeerTransport,
  request: IncomingMessage,
  response: ServerResponse,
): boolean {
  return acceptsHeaders(transport, request, response) && takesPart(transport, response);
}

function acceptsHeaders(
  { context: { identity, logger } }: PeerTransport,
  request: IncomingMessage,
  response: ServerResponse,
): boolean {
  response.setHeader('X-Etcd-Cluster-ID', formatId(identity.clusterId));
  const problem = headerProblem(identity, request.headers, logger);
  if (problem !== undefined) answerError(response, 412, problem);
  return problem === undefined;
}

function takesPart({ isSuspended }: PeerTransport, response: ServerResponse): boolean {
  if (isSuspended) answerError(response, 503, 'member takes no part in raft');
  return !isSuspended;
}

/** Records the sender's URLs for responses. */
export function addSender(transport: PeerTransport, request: IncomingMessage): void {
  const from = maybeParseId(headerText(request.headers, 'x-server-from'));
  const urls = headerUrls(request);
  if (from !== undefined && urls.length > 0) transport.addRemoteFromHeader(from, urls);
}

function headerUrls(request: IncomingMessage): readonly string[] {
  const text = headerText(request.headers, 'x-peerurls');
  return text === '' ? [] : text.split(',', HEADER_URLS_MAX);
}

/** POST /raft. */
export async function serveMessage(
  transport: PeerTransport,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!allowsMethod(request, response, 'POST')) return;
  if (!acceptsHeaders(transport, request, response)) return;
  addSender(transport, request);
  const { logger, timing, inbox, identity } = transport.context;
  const fields = { 'local-member-id': formatId(identity.localId) };
  let body: Uint8Array;
  try {
    const silenceMs = timing.streamSilenceMs;
    body = await readBody(request, { bytesMax: PIPELINE_BODY_BYTES_MAX, silenceMs });
  } catch (error) {
    logger.warn('failed to read Raft message', { ...fields, error: String(error) });
    answerError(response, 400, 'error reading raft message');
    return;
  }
  // A refusal before the body is read would close the connection, for each heartbeat.
  if (!takesPart(transport, response)) return;
  const message = maybeMessage(body);
  if (message === undefined) {
    logger.warn('failed to unmarshal Raft message', fields);
    answerError(response, 400, 'error unmarshalling raft message');
    return;
  }
  const outcome = inbox.accept(message);
  if (outcome.kind === 'taken') transport.countReceived(message.from, body.length);
  if (outcome.kind === 'failed') {
    logger.warn('failed to process Raft message', { ...fields, error: outcome.reason });
    response.setHeader('Connection', 'close');
  }
  answerOutcome(response, outcome, 'error processing raft message');
}

function maybeMessage(body: Uint8Array): Message | undefined {
  try {
    return decodePeerMessage(body);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** Responds with a message's outcome. */
export function answerOutcome(
  response: ServerResponse,
  outcome: InboxOutcome,
  failure: string,
): void {
  switch (outcome.kind) {
    case 'taken':
      answer(response, 204, '');
      return;
    case 'forbidden':
      answerJsonError(response, 403, outcome.reason);
      return;
    case 'failed':
      answerError(response, 500, failure);
  }
}

/** GET /raft/stream/<kind>/<from>. The response stays open. */
export function serveStream(
  transport: PeerTransport,
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
): void {
  if (!allowsMethod(request, response, 'GET')) return;
  const { identity, raft, logger } = transport.context;
  response.setHeader('X-Server-Version', identity.serverVersion);
  if (!isCompatible(transport, request, response)) return;
  const [kind, fromText = ''] = splitStreamPath(path);
  if (kind === undefined) {
    answerError(response, 404, 'invalid path');
    return;
  }
  const from = maybeParseId(fromText);
  const fields = {
    'local-member-id': formatId(identity.localId),
    'remote-peer-id-stream-handler': formatId(identity.localId),
    'remote-peer-id-from': fromText,
  };
  if (from === undefined) {
    logger.warn('failed to parse path into ID', { ...fields, path: fromText });
    answerError(response, 404, 'invalid from');
    return;
  }
  if (raft.isRemoved(from)) {
    logger.warn('rejected stream from remote peer because it was removed', fields);
    answerError(response, 410, 'removed member');
    return;
  }
  if (!transport.hasPeer(from)) {
    const urls = headerUrls(request);
    if (urls.length > 0) transport.addRemoteFromHeader(from, urls);
    logger.warn('failed to find remote peer in cluster', {
      ...fields,
      'cluster-id': formatId(identity.clusterId),
    });
    answerError(response, 404, 'error sender not found');
    return;
  }
  const to = headerText(request.headers, 'x-raft-to');
  if (to !== formatId(identity.localId)) {
    logger.warn('ignored streaming request; ID mismatch', {
      ...fields,
      'remote-peer-id-header': to,
      'cluster-id': formatId(identity.clusterId),
    });
    answerError(response, 412, 'to field mismatch');
    return;
  }
  openStream(transport, { from, kind }, response);
}

function splitStreamPath(path: string): [kind: StreamKind | undefined, from: string | undefined] {
  const [kind, from, ...rest] = path.slice(STREAM_PREFIX.length).split('/');
  const isKnown = (kind === 'message' || kind === 'msgapp') && rest.length === 0;
  return isKnown && from !== undefined ? [kind, from] : [undefined, undefined];
}

function openStream(
  transport: PeerTransport,
  { from, kind }: { readonly from: bigint; readonly kind: StreamKind },
  response: ServerResponse,
): void {
  response.statusCode = 200;
  response.setHeader('X-Etcd-Ts-Incarnation', transport.context.identity.incarnation ?? '');
  response.socket?.setNoDelay(true);
  // The stream is one-way from now on, so the peer's silence is expected.
  response.socket?.setTimeout(0);
  response.flushHeaders();
  // Streams require chunked encoding, which HTTP/1.0 lacks. No member uses that version.
  const isStream = response.chunkedEncoding && transport.attach(from, kind, response);
  if (!isStream) response.end();
}
