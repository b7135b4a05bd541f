// Writes one stream to a peer, as the endless response to its GET. Each batch of messages is one
// write. While the peer is not reading they are queued, and the stream is closed after the write
// deadline. etcd: rafthttp/stream.go streamWriter.
//
// Chunks are written directly to the socket. ServerResponse would cork it until the end of the
// turn, after the leader's fsync, so it writes only the head and the end.
//
//   detached --attach--> attached --write takes no more--> blocked --drain--> attached
//      ^                    |                                 |
//      +---- peer gone, replaced, stop ----- deadline, stop --+

import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { at } from '../../../lib/base/assert.ts';
import {
  clearInterval,
  clearTimeout,
  setInterval,
  setTimeout,
} from '../../../lib/process/real-timers.ts';
import type { Message } from '../../raft/types.ts';
import { formatId } from '../member.ts';
import { allocateChunk, LINE_END_BYTES } from './chunk.ts';
import { FrameOutput, type FrameSize } from './frame-output.ts';
import { LINK_HEARTBEAT, MessageEncoder, type StreamEncoder } from './message-codec.ts';
import { MsgAppEncoder } from './msgapp-codec.ts';
import type { PeerContext } from './peer-context.ts';
import { STREAM_NAMES, type StreamKind } from './stream-kind.ts';

/**
 * Messages that wait for one stream. etcd: rafthttp/stream.go streamBufSize; enough for one second
 * of replication.
 */
const STREAM_QUEUE_MAX = 4096;

/**
 * One write to a stream takes messages until it has this many bytes: large enough to make the cost
 * of a write vanish, small enough to pass within the write deadline on a slow line.
 */
const WRITE_BYTES_MAX = 1024 * 1024;

export class StreamWriter {
  readonly #peer: PeerContext;
  readonly #kind: StreamKind;
  readonly #queue: Message[] = [];
  readonly #fields: Readonly<Record<string, string>>;
  #response: ServerResponse | undefined = undefined;
  #encoder: StreamEncoder;
  #deadline: NodeJS.Timeout | undefined = undefined;
  #heartbeat: NodeJS.Timeout | undefined = undefined;

  constructor(peer: PeerContext, kind: StreamKind) {
    this.#peer = peer;
    this.#kind = kind;
    this.#fields = {
      'stream-writer-type': STREAM_NAMES[kind],
      'local-member-id': formatId(peer.identity.localId),
      'remote-peer-id': formatId(peer.id),
    };
    this.#encoder = this.#newEncoder();
    peer.logger.info('started stream writer with remote peer', this.#fields);
  }

  get isAttached(): boolean {
    return this.#response !== undefined;
  }

  /**
   * Takes over a chunked `response` whose head has been sent. Closes any previous stream, which the
   * peer has abandoned.
   */
  attach(response: ServerResponse): void {
    const { logger, status } = this.#peer;
    if (this.#detach()) {
      logger.warn('closed TCP streaming connection with remote peer', this.#fields);
    }
    this.#response = response;
    this.#peer.metrics.inboundStreams.inc();
    this.#encoder = this.#newEncoder();
    const drained = (): void => this.#drained(response);
    const { socket } = response;
    socket?.on('drain', drained);
    response.on('close', () => socket?.off('drain', drained));
    response.on('error', (error) => this.#lost(response, error.message));
    response.on('close', () => this.#lost(response, 'connection closed'));
    this.#heartbeat = setInterval(() => this.#beat(response), this.#peer.timing.linkHeartbeatMs);
    status.activate();
    logger.info('established TCP streaming connection with remote peer', this.#fields);
  }

  /** Queues a message for the next `flush`. Returns false if the queue is full. */
  send(message: Message): boolean {
    if (this.#queue.length >= STREAM_QUEUE_MAX) return false;
    this.#queue.push(message);
    return true;
  }

  flush(): void {
    while (this.#response !== undefined && this.#deadline === undefined && this.#queue.length > 0) {
      this.#writeBatch(this.#response);
    }
  }

  /** Gives up the stream, which the peer then requests again if it can. */
  abandon(reason: string): void {
    if (this.#response !== undefined) this.#lost(this.#response, reason);
  }

  stop(): void {
    // Clear the queue first, so that a stopped peer is not reported as unreachable.
    this.#queue.length = 0;
    this.#detach();
    this.#peer.logger.info('stopped TCP streaming connection with remote peer', this.#fields);
  }

  #newEncoder(): StreamEncoder {
    return this.#kind === 'msgapp' ? new MsgAppEncoder(this.#peer.blocks) : new MessageEncoder();
  }

  #writeBatch(response: ServerResponse): void {
    const queue = this.#queue;
    const size: FrameSize = { copiedBytes: 0, insertedBytes: 0 };
    let count = 0;
    while (count < queue.length && size.copiedBytes + size.insertedBytes < WRITE_BYTES_MAX) {
      this.#encoder.plan(at(queue, count), size);
      count++;
    }
    const out = outputFor(size);
    for (let i = 0; i < count; i++) this.#encoder.write(at(queue, i), out);
    // At once, since each message may hold a megabyte.
    if (count === queue.length) queue.length = 0;
    else queue.splice(0, count);
    this.#write(response, out, size);
  }

  #write(response: ServerResponse, out: FrameOutput, size: FrameSize): void {
    this.#peer.metrics.sentBytes.add(size.copiedBytes + size.insertedBytes);
    // Without a socket the response is closed and will emit 'close'.
    const { socket } = response;
    if (socket === null || writeTogether(socket, out.finish(LINE_END_BYTES))) return;
    this.#deadline = setTimeout(
      () => this.#lost(response, 'i/o timeout'),
      this.#peer.timing.streamSilenceMs,
    );
  }

  #drained(response: ServerResponse): void {
    if (response !== this.#response) return;
    clearTimeout(this.#deadline);
    this.#deadline = undefined;
    this.flush();
  }

  // Skips the heartbeat while the peer is not reading, since it would only grow the backlog.
  #beat(response: ServerResponse): void {
    if (this.#deadline !== undefined) return;
    const size: FrameSize = { copiedBytes: 0, insertedBytes: 0 };
    this.#encoder.plan(LINK_HEARTBEAT, size);
    const out = outputFor(size);
    this.#encoder.write(LINK_HEARTBEAT, out);
    this.#write(response, out, size);
  }

  #lost(response: ServerResponse, reason: string): void {
    if (response !== this.#response) return;
    const { logger, metrics, status } = this.#peer;
    status.deactivate({ source: STREAM_NAMES[this.#kind], action: 'write', reason });
    metrics.sentFailures.inc();
    this.#detach();
    logger.warn('lost TCP streaming connection with remote peer', this.#fields);
  }

  /** Returns whether a stream was attached. */
  #detach(): boolean {
    const response = this.#response;
    if (response === undefined) return false;
    const isBlocked = this.#deadline !== undefined;
    this.#response = undefined;
    this.#peer.metrics.inboundStreams.dec();
    clearInterval(this.#heartbeat);
    clearTimeout(this.#deadline);
    this.#deadline = undefined;
    if (isBlocked) response.destroy();
    else response.end();
    if (this.#queue.length > 0) {
      this.#queue.length = 0;
      this.#peer.raft.reportUnreachable(this.#peer.id);
    }
    return true;
  }
}

function outputFor({ copiedBytes, insertedBytes }: FrameSize): FrameOutput {
  const { bytes, start } = allocateChunk(copiedBytes + insertedBytes, insertedBytes);
  return new FrameOutput(bytes, start);
}

/** Writes all pieces at once. Returns false if the socket's buffer is full. */
function writeTogether(socket: Socket, pieces: readonly Uint8Array[]): boolean {
  if (pieces.length > 1) socket.cork();
  let isWelcome = true;
  for (const piece of pieces) isWelcome = socket.write(piece);
  if (pieces.length > 1) socket.uncork();
  return isWelcome;
}
