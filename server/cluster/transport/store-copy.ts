// Both ends of the request with which a member fetches a peer's store to repair its own. The
// response has the body of POST /raft/snapshot: a raft message, then the database.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { createMessage, MessageType } from '../../../lib/proto/gen/raft.ts';
import type { Snapshot } from '../../raft/types.ts';
import { formatId, maybeParseId } from '../member.ts';
import { ChunkQueue } from './chunk-queue.ts';
import { allowsMethod, answerError, bodyChunks } from './http-exchange.ts';
import { CLUSTER_QUESTION_MS, DEFAULT_TIMING, POST_ANSWER_BYTES_MAX } from './limits.ts';
import { encodeFrame } from './message-codec.ts';
import type { PeerConnector } from './peer-connector.ts';
import { headerText, type Identity, requestHeaders, takesFiles } from './peer-headers.ts';
import { answerText, readAnswer } from './peer-request.ts';
import type { PeerTransport } from './peer-transport.ts';
import { ProtocolError } from './protocol-error.ts';
import { isCompatible } from './raft-routes.ts';
import { isTicketOf, TICKET_HEADER } from './repair-ticket.ts';
import { readFront, remaining } from './snapshot-route.ts';
import type { PeerNodePort } from './types.ts';

export const STORE_COPY_PATH = '/etcd-ts/store-copy';

export interface StoreCopy {
  readonly snapshot: Snapshot;
  /** Throws if the response is cut off. */
  readonly database: AsyncIterable<Uint8Array>;
}

export async function serveStoreCopy(
  transport: PeerTransport,
  node: PeerNodePort,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!allowsMethod(request, response, 'POST') || !isCompatible(transport, request, response))
    return;
  const { identity, connector, timing, logger } = transport.context;
  const to = maybeParseId(headerText(request.headers, 'x-server-from')) ?? 0n;
  const peer = node.members().find(({ id }) => id === to && id !== identity.localId);
  if (peer === undefined || transport.activeSince(to) !== undefined) {
    answerError(response, 403, 'only a member that is down may fetch the store');
    return;
  }
  const closed = new AbortController();
  response.once('close', () => closed.abort());
  const isVerified =
    !node.isAuthEnabled() ||
    (request.socket as Partial<TLSSocket>).authorized === true ||
    (await isTicketOf(connector, peer.peerUrls, headerText(request.headers, TICKET_HEADER)));
  if (!isVerified) {
    answerError(response, 403, 'the peer URL of that member does not confirm the request');
    return;
  }
  if (closed.signal.aborted) return;
  // The alarm may be newer than the requester's survey, and releases before 0.4.0 ignore it.
  if ([identity.localId, 0n].some((id) => node.status().corruptIds.includes(formatId(id)))) {
    answerError(response, 503, 'this member is under a CORRUPT alarm');
    return;
  }
  const message = createMessage({ type: MessageType.snap, to, from: identity.localId });
  const copy = await transport.snapshots.openForSend(
    message,
    closed.signal,
    takesFiles(request.headers),
  );
  response.setTimeout(timing.snapshotStallMs, () => response.destroy());
  const fields = { 'remote-peer-id': formatId(to), bytes: copy.totalBytes };
  try {
    await write(response, encodeFrame(copy.message));
    for await (const chunk of copy.chunks) await write(response, chunk);
    response.end();
    logger.info('sent the store to a member that repairs its own', fields);
  } catch (error) {
    response.destroy();
    logger.warn('failed to send the store to a member that repairs its own', { ...fields, error });
  } finally {
    copy.close();
  }
}

/** Resolves when the chunk's memory may be reused. */
function write(response: ServerResponse, chunk: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const onClose = (): void => reject(new Error('the connection was closed'));
    response.once('close', onClose).write(chunk, (error) => {
      response.off('close', onClose);
      if (error instanceof Error) reject(error);
      else resolve();
    });
  });
}

export async function fetchStoreCopy(
  connector: PeerConnector,
  url: string,
  identity: Identity,
  ticket: string,
): Promise<StoreCopy> {
  const request = connector.open({
    url,
    path: STORE_COPY_PATH,
    method: 'POST',
    headers: { ...requestHeaders(identity), [TICKET_HEADER]: ticket },
    dialTimeoutMs: CLUSTER_QUESTION_MS,
  });
  request.setTimeout(DEFAULT_TIMING.snapshotSaveMs, () =>
    request.destroy(new Error('request timed out')),
  );
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request.on('response', resolve).on('error', reject).end();
  });
  if (response.statusCode !== 200) {
    throw new Error(answerText(await readAnswer(response, POST_ANSWER_BYTES_MAX)));
  }
  const bytes = new ChunkQueue();
  const chunks = bodyChunks(response, DEFAULT_TIMING.snapshotSaveMs);
  const { snapshot } = await readFront(chunks, bytes);
  if (snapshot === undefined) throw new ProtocolError('the response has no snapshot');
  return { snapshot, database: remaining(bytes, chunks) };
}
