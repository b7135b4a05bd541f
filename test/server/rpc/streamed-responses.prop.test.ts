// Goal: a streamed response has the bytes of one that is built at once. Method: two equal stores
// get the same random request; one streams from a few bytes on, and is written to and compacted at
// every pause. A failure means a torn, short or wrong list, transaction or watch response.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { must } from '../../../lib/base/assert.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { createTxnRequest, decodeWatchResponse } from '../../../lib/proto/gen/rpc.ts';
import { executeRange } from '../../../server/apply/range.ts';
import { RangeJob } from '../../../server/apply/range-job.ts';
import { readTxn } from '../../../server/apply/txn.ts';
import { TxnJob } from '../../../server/apply/txn-job.ts';
import { unload } from '../../../server/apply/unload.ts';
import type { ReadJob } from '../../../server/node/read/sliced-reads.ts';
import { encodeMessage } from '../../../server/rpc/grpc/server-call.ts';
import type { BidiCall, MessageEncoder } from '../../../server/rpc/grpc/types.ts';
import { createKvEncoders } from '../../../server/rpc/kv-encoders.ts';
import { INNER_HEADER } from '../../../server/rpc/kv-responses.ts';
import type { ResponseHeaderWriter } from '../../../server/rpc/response-header.ts';
import { EventSender } from '../../../server/rpc/watch-events.ts';
import {
  ApplyWorld,
  deleteCommand,
  deleteOp,
  putOp,
  rangeOf,
  rangeOp,
  txnCommand,
  txnOp,
} from '../../support/apply-harness.ts';
import { compact } from '../../support/mvcc-harness.ts';

const KEYS = 1500;
const HEADER = INNER_HEADER as ResponseHeaderWriter;
const ENCODERS = createKvEncoders(HEADER);
const RUNS = { seed: 54, numRuns: 100 };

const keyOf = (n: number) => `k${String(n).padStart(4, '0')}`;
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');

/** After a restart, the index knows no sizes. */
function openWorld(streamedBytesMin: number, isRestarted = false): ApplyWorld {
  const world = new ApplyWorld({ storeOptions: { streamedBytesMin } });
  for (let i = 0; i < 1.2 * KEYS; i++) {
    world.put(keyOf((i * 7919) % KEYS), String(i % 13).repeat(i % 9 === 0 ? 1500 : i % 40));
  }
  world.done(deleteCommand(keyOf(300), keyOf(320)));
  world.backend.commit();
  if (isRestarted) world.store.restore().run();
  return world;
}

/** Changes keys, and compacts as far as the pins allow. */
function disturber(world: ApplyWorld): () => void {
  let n = 0;
  return () => {
    if (++n > 12) return;
    world.put(keyOf((n * 331) % KEYS), 'later');
    world.put(`${keyOf((n * 577) % KEYS)}+`, 'new');
    world.done(deleteCommand(keyOf(n * 100), keyOf(n * 100 + 7)));
    world.store.scheduleCompaction(world.store.revision);
    const job = must(world.store.pendingCompaction, 'a compaction');
    while (!['done', 'waiting'].includes(job.step(1000)));
  };
}

let streamedCount = 0;

function sent<T>(encoder: MessageEncoder<T>, value: T, between: () => void): Buffer {
  const message = encoder.stream?.(value);
  if (message === undefined) return Buffer.from(encodeMessage(encoder, value));
  streamedCount++;
  const pieces: Uint8Array[] = [];
  between();
  for (let piece = message.pieces.next().value; piece; piece = message.pieces.next().value) {
    pieces.push(piece);
    if (piece.length === 0) between();
  }
  message.close();
  const bytes = Buffer.concat(pieces);
  expect(bytes.length).toBe(encoder.sizeBytes(value));
  return bytes;
}

/** As the node runs a job: its pin ends when the response has taken its own. */
function respond<T>(world: ApplyWorld, job: ReadJob<T>, encoder: MessageEncoder<T>): string {
  const disturb = disturber(world);
  const pin = world.store.pin(must(job.revision, 'the revision of a job'));
  let result = job.step();
  for (; result === undefined; result = job.step()) disturb();
  job.close();
  const bytes = sent(encoder, result, () => {
    pin.release();
    disturb();
  });
  pin.release();
  expect(world.store.pins.oldest).toBe(Infinity);
  return textOf(bytes);
}

const interval = fc.oneof(
  fc.constant(['\0', '\0'] as const),
  fc.tuple(fc.nat(KEYS), fc.nat(KEYS)).map(([a, b]) => [keyOf(a), keyOf(a + b)] as const),
  fc.nat(KEYS).map((a) => [keyOf(a), keyOf(a + 3)] as const),
  fc.nat(KEYS).map((a) => [keyOf(a), ''] as const),
);
const options = fc.record(
  {
    limit: fc.constantFrom(1, 2, 512, 513, 1200),
    revision: fc.constantFrom(700, 1600),
    sortOrder: fc.nat(2),
    sortTarget: fc.nat(4),
    keysOnly: fc.boolean(),
    countOnly: fc.nat(9).map((n) => n === 1),
    minModRevision: fc.constantFrom(0, 0, 900),
    maxCreateRevision: fc.constantFrom(0, 0, 1000),
  },
  { requiredKeys: [] },
);
const range = fc.tuple(interval, options);
const readOp = range.map(([[key, end], more]) => rangeOp(key, end, more));
const threshold = fc.constantFrom(0, 100, 5000, 100_000);

async function check(property: fc.Property<unknown[]>, streamedMin: number): Promise<void> {
  streamedCount = 0;
  await fc.assert(property, RUNS);
  expect(streamedCount).toBeGreaterThan(streamedMin);
}

it('sends a range as it was', async () => {
  const { store } = openWorld(Infinity);
  const same = fc.property(range, threshold, fc.boolean(), ([[key, end], more], min, isNew) => {
    const request = rangeOf(key, end, more);
    const world = openWorld(min, isNew);
    expect(respond(world, new RangeJob(world.store, request), ENCODERS.range)).toBe(
      textOf(encodeMessage(ENCODERS.range, executeRange(store, request))),
    );
  });
  await check(same, 20);
});

it('sends the ranges of a transaction as they were', async () => {
  const { store } = openWorld(Infinity);
  const same = fc.property(fc.array(readOp, { maxLength: 4 }), threshold, (success, min) => {
    const request = createTxnRequest({ success });
    const world = openWorld(min);
    expect(respond(world, new TxnJob(world.store, request), ENCODERS.txn)).toBe(
      textOf(encodeMessage(ENCODERS.txn, readTxn(store, request))),
    );
  });
  await check(same, 20);
});

it('sends what a write saw and replaced', async () => {
  const writes = [
    ...[0, 171, 342].map((n) => putOp(keyOf(n), 'v'.repeat(2000), { prevKv: true })),
    deleteOp(keyOf(400), keyOf(1400), true),
    txnOp({ success: [deleteOp(keyOf(1410), keyOf(1430), true), rangeOp(keyOf(0))] }),
  ];
  const ops = fc
    .tuple(fc.shuffledSubarray(writes, { minLength: 1 }), fc.array(readOp, { maxLength: 3 }))
    .chain(([a, b]) => fc.shuffledSubarray([...a, ...b], { minLength: a.length + b.length }));
  const same = fc.property(ops, threshold, fc.boolean(), (success, min, isAtOnce) => {
    const command = txnCommand({ success });
    const expected = textOf(encodeMessage(ENCODERS.txn, openWorld(Infinity).done(command)));
    const world = openWorld(min);
    if (isAtOnce) {
      const result = unload(world.store, world.done(command));
      expect(textOf(sent(ENCODERS.txn, result, disturber(world)))).toBe(expected);
      return;
    }
    const job = world.applier.inSteps(command, true);
    while (!job.step());
    const { outcome, response } = job.applied;
    expect(
      response === undefined
        ? textOf(sent(ENCODERS.txn, outcome, disturber(world)))
        : respond(world, response, ENCODERS.txn),
    ).toBe(expected);
  });
  await check(same, 40);
});

/** The responses for the deletion of most keys, with some puts in the same revision. */
function watched(
  min: number,
  [key, end]: readonly [string, string],
  flags: Record<'prevKv' | 'fragment' | 'noPut' | 'noDelete', boolean>,
  isCompacted: boolean,
): Buffer[] {
  const world = openWorld(min);
  const hub = world.store.watchHub;
  const puts = [3, 171, 1450].map((n) => putOp(keyOf(n), 'changed'));
  const { revision } = world.done(
    txnCommand({ success: [deleteOp(keyOf(200), keyOf(1400)), ...puts] }),
  );
  if (isCompacted) compact(world.store, revision);
  const sender = new EventSender(HEADER, 20_000);
  hub.fragmentBytes = sender.fragmentBytes;
  const messages: Buffer[] = [];
  const disturb = disturber(world);
  const call = {
    send: (encoder, value) => messages.push(sent(encoder, value, disturb)) > 0,
    sendBytes: (bytes) => messages.push(Buffer.from(bytes)) > 0,
  } as BidiCall;
  let finish: (() => unknown) | undefined;
  const stream = hub.open({
    isFull: () => finish !== undefined,
    send: (response) => {
      const { streamed, events } = response;
      const pin = streamed?.pin();
      if (streamed && pin) finish = () => sender.sendStreamed(call, response, streamed, pin);
      else if (events.length > 0) finish = () => sender.send(call, response);
    },
  });
  const interval = { key: utf8Bytes(key), rangeEnd: utf8Bytes(end) };
  stream.create({
    ...interval,
    ...flags,
    watchId: 7n,
    startRevision: revision,
    progressNotify: false,
  });
  while (hub.step());
  finish?.();
  return messages;
}

it('sends the events of a revision, whole or in fragments', async () => {
  const flags = fc.record({
    prevKv: fc.boolean(),
    fragment: fc.boolean(),
    noPut: fc.boolean(),
    noDelete: fc.nat(4).map((n) => n === 1),
  });
  const same = fc.property(interval, flags, threshold, fc.boolean(), (keys, asked, min, isOld) => {
    const whole = watched(Infinity, keys, { ...asked, fragment: false }, isOld);
    const streamed = watched(min, keys, asked, isOld);
    if (!asked.fragment) expect(streamed.map(textOf)).toEqual(whole.map(textOf));
    const parts = streamed.map((bytes) => decodeWatchResponse(bytes));
    expect(parts.map(({ fragment }) => fragment)).toEqual(
      parts.map((_, i) => i < parts.length - 1),
    );
    if (asked.fragment) for (const { length } of streamed) expect(length).toBeLessThan(20_000);
    expect(
      JSON.stringify(
        parts.flatMap(({ events }) => events),
        withIds,
      ),
    ).toBe(
      JSON.stringify(
        whole.flatMap((bytes) => decodeWatchResponse(bytes).events),
        withIds,
      ),
    );
  });
  await check(same, 20);
});

function withIds(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
