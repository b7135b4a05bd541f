// Sends messages by POST to peers without streams and to senders that are not yet members.
// Concurrency and queue are bounded, and the excess is dropped. etcd: rafthttp/pipeline.go.

import { messageOf } from '../../../lib/base/message-of.ts';
import { encodeMessage } from '../../../lib/proto/gen/raft.ts';
import type { Message } from '../../raft/types.ts';
import { formatId } from '../member.ts';
import { POST_ANSWER_BYTES_MAX } from './limits.ts';
import type { PeerContext } from './peer-context.ts';
import { requestHeaders } from './peer-headers.ts';
import { askPeer } from './peer-request.ts';
import { checkPostAnswer, MemberRemovedError } from './post-answer.ts';

/**
 * Messages that wait for POSTs of one peer, and how many POSTs run at once. etcd:
 * rafthttp/pipeline.go.
 */
const PIPELINE_QUEUE_MAX = 64;
const PIPELINE_WORKERS = 4;

export class Pipeline {
  readonly #peer: PeerContext;
  readonly #queue: Message[] = [];
  #busyCount = 0;
  #isStopped = false;

  constructor(peer: PeerContext) {
    this.#peer = peer;
    peer.logger.info('started HTTP pipelining with remote peer', this.#fields());
  }

  /** Returns false if the queue is full. */
  send(message: Message): boolean {
    if (this.#isStopped || this.#queue.length >= PIPELINE_QUEUE_MAX) return false;
    this.#queue.push(message);
    this.#startWorker();
    return true;
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#queue.length = 0;
    this.#peer.logger.info('stopped HTTP pipelining with remote peer', this.#fields());
  }

  #fields(): Readonly<Record<string, string>> {
    return {
      'local-member-id': formatId(this.#peer.identity.localId),
      'remote-peer-id': formatId(this.#peer.id),
    };
  }

  #startWorker(): void {
    if (this.#busyCount >= PIPELINE_WORKERS) return;
    const message = this.#queue.shift();
    if (message === undefined) return;
    this.#busyCount++;
    const body = encodeMessage(message);
    this.#post(body).then(
      () => this.#succeeded(body.length),
      (error: unknown) => this.#failed(error, message.from),
    );
  }

  async #post(body: Uint8Array): Promise<void> {
    const { id, picker, identity, connector, timing, cancel, logger } = this.#peer;
    const url = picker.pick();
    try {
      const answer = await askPeer(connector, {
        url,
        path: '/raft',
        method: 'POST',
        headers: { ...requestHeaders(identity), 'Content-Type': 'application/protobuf' },
        body,
        timeoutMs: timing.dialTimeoutMs + timing.responseTimeoutMs,
        dialTimeoutMs: timing.dialTimeoutMs,
        answerBytesMax: POST_ANSWER_BYTES_MAX,
        cancel,
      });
      checkPostAnswer(answer, { to: id, url, identity, logger });
    } catch (error) {
      picker.reportUnreachable(url);
      throw error;
    }
  }

  #succeeded(sizeBytes: number): void {
    this.#busyCount--;
    if (this.#isStopped) return;
    this.#peer.status.activate();
    this.#peer.metrics.sentBytes.add(sizeBytes);
    this.#startWorker();
  }

  #failed(error: unknown, from: bigint): void {
    this.#busyCount--;
    if (this.#isStopped) return;
    const { id, status, raft, metrics, onRemovedHere } = this.#peer;
    const reason = messageOf(error);
    status.postFailed({ source: 'pipeline', action: 'write', reason });
    raft.reportUnreachable(id);
    metrics.sentFailures.inc();
    // A forwarded request keeps its first sender, which may be the removed one.
    if (error instanceof MemberRemovedError && from === this.#peer.identity.localId)
      onRemovedHere(id);
    this.#startWorker();
  }
}
