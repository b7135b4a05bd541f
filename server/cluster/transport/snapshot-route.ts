// Receives a snapshot: a Raft message followed by the database, which is read as fast as it can be
// saved. etcd: rafthttp/http.go snapshotHandler.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { AssertionError } from '../../../lib/base/assert.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { sleep } from '../../../lib/process/real-timers.ts';
import { MessageType } from '../../../lib/proto/gen/raft.ts';
import type { Message, SnapshotMetadata } from '../../raft/types.ts';
import { formatId } from '../member.ts';
import { ChunkQueue } from './chunk-queue.ts';
import { allowsMethod, answer, answerError, bodyChunks } from './http-exchange.ts';
import { MessageDecoder } from './message-codec.ts';
import { messageName } from './message-name.ts';
import type { PeerTransport } from './peer-transport.ts';
import { ProtocolError } from './protocol-error.ts';
import { addSender, answerOutcome, isCompatible } from './raft-routes.ts';
import {
  announcedBytes,
  DATABASE_ONLY,
  FILES_SNAPSHOT_PATH,
  NO_ROOM_STATUS,
} from './snapshot-offer.ts';
import { isOutOfSpace, SnapshotRoom, type SnapshotSizes } from './snapshot-room.ts';

/**
 * Databases arriving at once: each takes a file of the size of the database. One leader sends one;
 * a new one may begin before the old leader's has failed.
 */
const SNAPSHOTS_ARRIVING_MAX = 4;

/** Largest message in front of a database. etcd: rafthttp/http.go snapshotLimitByte. */
const SNAPSHOT_MESSAGE_BYTES_MAX = 64 * 1024 * 1024;

/** POST /raft/snapshot. */
export class SnapshotRoute {
  readonly #transport: PeerTransport;
  readonly #room: SnapshotRoom = new SnapshotRoom();
  #isRefusing = false;
  #arrivingCount = 0;

  constructor(transport: PeerTransport) {
    this.#transport = transport;
  }

  /** See snapshot-offer.ts. */
  async answerOffer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!isCompatible(this.#transport, request, response)) return;
    const { freeBytes, fileBytes } = await this.#transport.snapshots.room();
    const sizeBytes = announcedBytes(request.headers);
    const refusal = this.#lackOfRoom({ sizeBytes, freeBytes });
    if (refusal !== undefined) answerError(response, NO_ROOM_STATUS, refusal);
    else answer(response, 200, (sizeBytes ?? 0) > fileBytes ? DATABASE_ONLY : '');
  }

  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!allowsMethod(request, response, 'POST')) return;
    if (!isCompatible(this.#transport, request, response)) return;
    addSender(this.#transport, request);
    const { logger, timing } = this.#transport.context;
    const bytes = new ChunkQueue();
    const chunks = bodyChunks(request, timing.snapshotStallMs);
    let message: Message;
    try {
      message = await readFront(chunks, bytes);
    } catch (error) {
      const reason = messageOf(error);
      logger.warn('failed to decode Raft message', { ...this.#localField(), error: reason });
      answerError(response, 400, `failed to decode raft message (${reason})`);
      return;
    }
    const metadata = message.snapshot?.metadata;
    if (message.type !== MessageType.snap || metadata === undefined) {
      logger.warn('unexpected Raft message type', {
        ...this.#localField(),
        'remote-snapshot-sender-id': formatId(message.from),
        'message-type': messageName(message.type),
      });
      answerError(response, 400, 'wrong raft message type');
      return;
    }
    await this.#receive(message, metadata, { response, body: remaining(bytes, chunks) });
  }

  /** Unlike etcd, checks the sender before receiving the database, to avoid a wasted transfer. */
  async #receive(
    message: Message,
    metadata: SnapshotMetadata,
    { response, body }: { response: ServerResponse; body: AsyncIterable<Uint8Array> },
  ): Promise<void> {
    const refusal = this.#transport.context.inbox.refuse(message);
    if (refusal !== undefined) {
      answerOutcome(response, refusal, '');
      return;
    }
    const { freeBytes } = await this.#transport.snapshots.room();
    const sizes = { sizeBytes: announcedBytes(response.req.headers), freeBytes };
    const lack = this.#lackOfRoom(sizes);
    if (lack !== undefined) {
      // A leader that has not asked first would export its store again at the next heartbeat.
      await sleep(this.#transport.context.timing.snapshotRefusalMs);
      answerError(response, NO_ROOM_STATUS, lack);
      return;
    }
    if (this.#arrivingCount >= SNAPSHOTS_ARRIVING_MAX) {
      answerError(response, 500, 'failed to save KV snapshot (too many snapshots are arriving)');
      return;
    }
    this.#arrivingCount++;
    try {
      await this.#save(message, metadata, { response, body }, sizes);
    } finally {
      this.#arrivingCount--;
    }
  }

  /** The reason for a refusal, which is logged when the refusals begin. */
  #lackOfRoom(sizes: SnapshotSizes): string | undefined {
    const { logger, clock } = this.#transport.context;
    const wasRefusing = this.#isRefusing;
    this.#isRefusing = !this.#room.takes(sizes, clock.monotonicMs());
    if (!this.#isRefusing) return undefined;
    const { sizeBytes, freeBytes } = sizes;
    const needed = Math.max(sizeBytes ?? 0, freeBytes);
    const error = `no space left on device: the snapshot needs more than ${needed} bytes, and ${freeBytes} are free`;
    if (!wasRefusing) logger.warn('refused a database snapshot', { ...this.#localField(), error });
    return error;
  }

  async #save(
    message: Message,
    metadata: SnapshotMetadata,
    { response, body }: { response: ServerResponse; body: AsyncIterable<Uint8Array> },
    sizes: SnapshotSizes,
  ): Promise<void> {
    const { logger, clock } = this.#transport.context;
    const metrics = this.#transport.metricsOf(message.from);
    const transfer = metrics.snapshotReceive;
    const fields = {
      ...this.#localField(),
      'remote-snapshot-sender-id': formatId(message.from),
      'incoming-snapshot-index': metadata.index,
    };
    const startedMs = clock.monotonicMs();
    let sizeBytes = 0;
    const counted = countBytes(body, (count) => {
      sizeBytes += count;
      metrics.receivedBytes.add(count);
    });
    logger.info('receiving database snapshot', fields);
    transfer.inFlight.inc();
    try {
      const outcome = await this.#transport.snapshots.receive(message, counted);
      this.#room.clear();
      logger.info('received and saved database snapshot', {
        ...fields,
        'incoming-snapshot-size-bytes': sizeBytes,
      });
      if (outcome.kind === 'taken') {
        transfer.success.inc();
        transfer.seconds.observe((clock.monotonicMs() - startedMs) / 1000);
        answerOutcome(response, outcome, '');
      } else {
        transfer.failures.inc();
        logger.warn('failed to process Raft message', { ...fields, error: outcome.reason });
        answerOutcome(response, outcome, `failed to process raft message (${outcome.reason})`);
      }
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      const reason = messageOf(error);
      // After files the leader sends a database, which may still fit.
      const isDatabase = response.req.url !== FILES_SNAPSHOT_PATH;
      if (isDatabase && isOutOfSpace(reason)) this.#room.ranOut(sizes, clock.monotonicMs());
      transfer.failures.inc();
      logger.warn('failed to save incoming database snapshot', { ...fields, error: reason });
      answerError(response, 500, `failed to save KV snapshot (${reason})`);
    } finally {
      transfer.inFlight.dec();
    }
  }

  #localField(): Readonly<Record<string, string>> {
    return { 'local-member-id': formatId(this.#transport.context.identity.localId) };
  }
}

/** Reads the leading message. Any data after it stays in `bytes`. */
export async function readFront(
  chunks: AsyncGenerator<Uint8Array, void, void>,
  bytes: ChunkQueue,
): Promise<Message> {
  const decoder = new MessageDecoder(bytes, SNAPSHOT_MESSAGE_BYTES_MAX);
  for (;;) {
    const next = await chunks.next();
    if (next.done === true) throw new ProtocolError('unexpected EOF');
    bytes.push(next.value);
    const message = decoder.next();
    if (message !== undefined) return message;
  }
}

export async function* remaining(
  bytes: ChunkQueue,
  chunks: AsyncGenerator<Uint8Array, void, void>,
): AsyncGenerator<Uint8Array, void, void> {
  yield* bytes.takeAll();
  yield* chunks;
}

async function* countBytes(
  body: AsyncIterable<Uint8Array>,
  onBytes: (count: number) => void,
): AsyncGenerator<Uint8Array, void, void> {
  for await (const chunk of body) {
    onBytes(chunk.length);
    yield chunk;
  }
}
