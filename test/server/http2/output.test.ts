// Goal: the engine's output is announced, and its memory is reused only when that is safe. Method:
// a scripted peer. A failure means a response that never leaves, or that has another's bytes.

import { describe, expect, it } from 'vitest';
import { FrameType } from '../../../server/http2/frames.ts';
import { frame, Peer, RESPONSE_HEADERS, setting, TRAILERS_OK, uint32 } from './peer.ts';

const EMPTY = new Uint8Array(0);
const BODY = Uint8Array.from([1, 2, 3, 4, 5]);

describe('output', () => {
  it('is asked for again when a take leaves more behind', () => {
    const peer = Peer.opened({}, setting(4, 1_000_000));
    peer.request(1, true);
    const stream = peer.seen.get(1)?.stream;
    stream?.sendHeaders(RESPONSE_HEADERS, false);
    stream?.sendData(new Uint8Array(30_000), false);
    let takes = 0;
    for (let before = -1; before !== peer.outputSignals; takes++) {
      before = peer.outputSignals;
      peer.takeOne();
    }
    expect(takes).toBeGreaterThan(2);
    const dataBytes = peer.sent
      .filter((sent) => sent.type === FrameType.data)
      .reduce((sum, sent) => sum + sent.payload.length, 0);
    expect(dataBytes).toBe(30_000);
    expect(peer.connection.takeOutput()).toBeUndefined();
  });

  it('never changes what was handed out', () => {
    const peer = Peer.opened();
    peer.onRequest = (seen) =>
      seen.stream.sendUnary(
        RESPONSE_HEADERS,
        EMPTY,
        BODY.map((octet) => octet + seen.stream.id),
        [],
      );
    const taken: Uint8Array[] = [];
    const copies: Uint8Array[] = [];
    for (let id = 1; id < 4000; id += 2) {
      peer.request(id, true);
      const bytes = peer.connection.takeOutput() ?? EMPTY;
      taken.push(bytes);
      copies.push(Uint8Array.from(bytes));
      if (id % 100 === 1) peer.connection.tick();
    }
    expect(taken).toEqual(copies);
  });

  it('uses its memory again once the socket has written it, but not while output waits', () => {
    const peer = Peer.opened();
    peer.onRequest = (seen) => seen.stream.sendUnary(RESPONSE_HEADERS, EMPTY, BODY, TRAILERS_OK);
    const buffers = new Set<ArrayBufferLike | undefined>();
    for (let id = 1; id < 2000; id += 2) {
      peer.connection.outputWritten();
      peer.request(id, true);
      peer.connection.outputWritten();
      buffers.add(peer.connection.takeOutput()?.buffer);
    }
    expect([...buffers]).toEqual([expect.any(ArrayBuffer)]);
  });

  it('copies a short unary response that has to wait for its window', () => {
    const peer = Peer.opened({}, setting(4, 0));
    peer.request(1, true);
    const body = Uint8Array.of(1, 2, 3);
    peer.seen.get(1)?.stream.sendUnary(RESPONSE_HEADERS, EMPTY, body, TRAILERS_OK);
    body.fill(9);
    peer.send(frame(FrameType.windowUpdate, 0, 1, uint32(3)));
    const data = peer.takeAll().find((sent) => sent.type === FrameType.data);
    expect([...(data?.payload ?? [])]).toEqual([1, 2, 3]);
  });
});
