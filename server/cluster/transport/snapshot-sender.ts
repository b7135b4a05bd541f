// Sends snapshots to peers. Each is one POST on its own connection, with backpressure and regular
// yields to the event loop. Its outcome is reported to Raft exactly once. etcd:
// rafthttp/snapshot_sender.go.

import type { ClientRequest, IncomingMessage } from 'node:http';
import { messageOf } from '../../../lib/base/message-of.ts';
import { resultOf } from '../../../lib/base/result-of.ts';
import { clearTimeout, nextTurn, setTimeout, sleep } from '../../../lib/process/real-timers.ts';
import type { MemberId, Message } from '../../raft/types.ts';
import { formatId } from '../member.ts';
import { POST_ANSWER_BYTES_MAX } from './limits.ts';
import { encodeFrame } from './message-codec.ts';
import type { PeerContext } from './peer-context.ts';
import { requestHeaders } from './peer-headers.ts';
import { answerText, readAnswer } from './peer-request.ts';
import { checkPostAnswer, MemberRemovedError } from './post-answer.ts';
import {
  FILES_SNAPSHOT_PATH,
  NO_ROOM_STATUS,
  offerSnapshot,
  sizeHeader,
} from './snapshot-offer.ts';
import { isOutOfSpace } from './snapshot-room.ts';
import type { OutgoingSnapshot, SnapshotPort } from './types.ts';

/** Outgoing snapshots in flight across all peers. etcd: etcdserver/raft.go maxInFlightMsgSnap. */
const SNAPSHOTS_IN_FLIGHT_MAX = 16;

/** A snapshot sender yields to the event loop after this many bytes, a few milliseconds of work. */
const SNAPSHOT_PAUSE_BYTES = 1024 * 1024;

/** The receiver gets `snapshotSaveMs` for every so many bytes, which may expand tenfold. */
const SNAPSHOT_SAVED_BYTES = 2 * 1024 * 1024 * 1024;

interface SnapshotForm {
  readonly asFiles: boolean;
  /** The size that is announced. */
  readonly sizeBytes: number | undefined;
}

/** Exporting the database failed, which is not the peer's fault. */
class NotMadeError extends Error {
  override readonly name: string = 'NotMadeError';
}

/** The peer's disk has no room for the snapshot. */
class NoRoomError extends Error {
  override readonly name: string = 'NoRoomError';
}

export class SnapshotSender {
  readonly #snapshots: SnapshotPort;
  readonly #takingFiles: Set<MemberId> = new Set();
  /**
   * Peers whose last transfer of files has failed. They get a database next: reading it shows this
   * member any damage in its files, which it would otherwise send for ever.
   */
  readonly #failedFiles: Set<MemberId> = new Set();
  readonly #withoutRoom: Set<MemberId> = new Set();
  #inFlightCount = 0;

  constructor(snapshots: SnapshotPort) {
    this.#snapshots = snapshots;
  }

  get inFlightCount(): number {
    return this.#inFlightCount;
  }

  noteTakesFiles(id: MemberId, takesFiles: boolean): void {
    if (takesFiles) this.#takingFiles.add(id);
    else this.#takingFiles.delete(id);
  }

  /** Returns false if too many snapshots are in flight. */
  send(peer: PeerContext, message: Message): boolean {
    if (this.#inFlightCount >= SNAPSHOTS_IN_FLIGHT_MAX) return false;
    this.#inFlightCount++;
    void this.#offer(peer, message);
    return true;
  }

  /** Only a member that takes files can be asked for its room. */
  async #offer(peer: PeerContext, message: Message): Promise<void> {
    const sizeBytes = this.#snapshots.leastBytes();
    const answer = this.#takingFiles.has(peer.id)
      ? await offerSnapshot(peer, sizeBytes)
      : ({ kind: 'taken', takesFiles: false } as const);
    if (answer.kind === 'refused') {
      await this.#lacksRoom(peer, answer.reason);
      this.#inFlightCount--;
      if (!peer.cancel.aborted) peer.raft.reportSnapshot(peer.id, false);
      return;
    }
    peer.metrics.snapshotSend.inFlight.inc();
    const asFiles = !this.#failedFiles.delete(peer.id) && answer.takesFiles;
    let error: unknown;
    try {
      await this.#run(peer, message, { asFiles, sizeBytes });
      if (this.#withoutRoom.delete(peer.id)) this.#snapshots.notePeerRoom(peer.id, true);
    } catch (cause) {
      error = cause;
      if (cause instanceof NoRoomError) await this.#lacksRoom(peer, cause.message);
    }
    this.#finished(peer, error);
  }

  #lacksRoom({ id, logger, timing }: PeerContext, error: string): Promise<void> {
    if (!this.#withoutRoom.has(id)) {
      const fields = { 'remote-peer-id': formatId(id), error };
      logger.warn('a member has no room for its snapshot, and stays behind', fields);
    }
    this.#withoutRoom.add(id);
    this.#snapshots.notePeerRoom(id, false);
    return sleep(timing.snapshotRefusalMs);
  }

  async #run(peer: PeerContext, message: Message, form: SnapshotForm): Promise<void> {
    const startedMs = peer.clock.monotonicMs();
    const { asFiles } = form;
    const snapshot = await this.#open(peer, message, asFiles);
    try {
      const fields = logFields(peer, snapshot);
      peer.logger.info('sending database snapshot', fields);
      const sentBytes = await post(peer, snapshot, form).catch((error: unknown) => {
        if (asFiles) this.#failedFiles.add(peer.id);
        peer.logger.warn('failed to send database snapshot', { ...fields, error: String(error) });
        throw error;
      });
      peer.logger.info('sent database snapshot', { ...fields, bytes: sentBytes });
      peer.metrics.sentBytes.add(sentBytes);
      const elapsedMs = peer.clock.monotonicMs() - startedMs;
      peer.metrics.snapshotSend.seconds.observe(elapsedMs / 1000);
    } finally {
      snapshot.close();
    }
  }

  async #open(peer: PeerContext, message: Message, asFiles: boolean): Promise<OutgoingSnapshot> {
    try {
      return await this.#snapshots.openForSend(message, peer.cancel, asFiles);
    } catch (cause) {
      if (!peer.cancel.aborted) {
        peer.logger.error('failed to make a database snapshot', {
          'remote-peer-id': formatId(peer.id),
          error: String(cause),
        });
      }
      throw new NotMadeError('no database to send', { cause });
    }
  }

  #finished(peer: PeerContext, error: unknown): void {
    this.#inFlightCount--;
    const { id, metrics, raft, status } = peer;
    metrics.snapshotSend.inFlight.dec();
    if (error === undefined) {
      if (!peer.cancel.aborted) status.activate();
      metrics.snapshotSend.success.inc();
      raft.reportSnapshot(id, true);
      return;
    }
    metrics.snapshotSend.failures.inc();
    metrics.sentFailures.inc();
    if (peer.cancel.aborted) return;
    if (!(error instanceof NotMadeError)) {
      const reason = messageOf(error);
      status.postFailed({ source: 'sendMsgSnap', action: 'post', reason });
      raft.reportUnreachable(id);
    }
    raft.reportSnapshot(id, false);
    if (error instanceof MemberRemovedError) peer.onRemovedHere(id);
  }
}

function logFields(peer: PeerContext, snapshot: OutgoingSnapshot): Record<string, unknown> {
  return {
    'snapshot-index': snapshot.message.snapshot?.metadata.index ?? 0,
    'remote-peer-id': formatId(peer.id),
    bytes: snapshot.totalBytes ?? 0,
  };
}

/** Returns the number of bytes sent. */
async function post(
  peer: PeerContext,
  snapshot: OutgoingSnapshot,
  { asFiles, sizeBytes }: SnapshotForm,
): Promise<number> {
  const { id, picker, identity, connector, timing, cancel, logger } = peer;
  const url = picker.pick();
  try {
    const request = connector.open({
      url,
      path: asFiles ? FILES_SNAPSHOT_PATH : '/raft/snapshot',
      method: 'POST',
      headers: {
        ...requestHeaders(identity),
        ...sizeHeader(sizeBytes),
        'Content-Type': 'application/octet-stream',
      },
      cancel,
      dialTimeoutMs: timing.dialTimeoutMs,
    });
    const exchange = new SnapshotExchange(request, timing.snapshotStallMs);
    const sentBytes = await exchange.sendBody(snapshot);
    const response = await exchange.response(
      timing.snapshotSaveMs * Math.max(1, sentBytes / SNAPSHOT_SAVED_BYTES),
    );
    const timer = setTimeout(() => response.destroy(), timing.responseTimeoutMs);
    const answer = await readAnswer(response, POST_ANSWER_BYTES_MAX).finally(() =>
      clearTimeout(timer),
    );
    const text = answerText(answer);
    if (answer.status === NO_ROOM_STATUS || isOutOfSpace(text)) throw new NoRoomError(text);
    checkPostAnswer(answer, { to: id, url, identity, logger });
    return sentBytes;
  } catch (error) {
    picker.reportUnreachable(url);
    throw error;
  }
}

/** A POST that may be rejected before its body is complete. */
class SnapshotExchange {
  readonly #request: ClientRequest;
  readonly #stallMs: number;
  readonly #answered: Promise<IncomingMessage>;
  #isAnswered = false;

  constructor(request: ClientRequest, stallMs: number) {
    this.#request = request;
    this.#stallMs = stallMs;
    this.#answered = new Promise((resolve, reject) => {
      request.on('response', (response) => {
        this.#isAnswered = true;
        resolve(response);
      });
      request.on('error', reject);
    });
    // Avoid an unhandled rejection; the promise is awaited later.
    this.#answered.catch(() => undefined);
  }

  async sendBody(snapshot: OutgoingSnapshot): Promise<number> {
    let sentBytes = 0;
    let sincePause = 0;
    try {
      sentBytes += await this.#write(encodeFrame(snapshot.message));
      for await (const chunk of snapshot.chunks) {
        if (this.#isAnswered) break;
        sentBytes += await this.#write(chunk);
        sincePause += chunk.length;
        if (sincePause < SNAPSHOT_PAUSE_BYTES) continue;
        sincePause = 0;
        // A fast receiver and a fast source would keep everything else from running.
        await nextTurn();
      }
    } catch (error) {
      this.#request.destroy();
      throw error;
    }
    this.#request.end();
    return sentBytes;
  }

  async response(timeoutMs: number): Promise<IncomingMessage> {
    const timer = setTimeout(
      () => this.#request.destroy(new Error('snapshot was not answered')),
      timeoutMs,
    );
    return await this.#answered.finally(() => clearTimeout(timer));
  }

  /** Resolves once the chunk is passed to the kernel and its memory can be reused. */
  async #write(chunk: Uint8Array): Promise<number> {
    const timer = setTimeout(
      () => this.#request.destroy(new Error('snapshot receiver is not reading')),
      this.#stallMs,
    );
    const written = resultOf<unknown>((done) => this.#request.write(chunk, done));
    await Promise.race([written, this.#answered]).finally(() => clearTimeout(timer));
    return chunk.length;
  }
}
