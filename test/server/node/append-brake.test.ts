// Goal: only the acknowledgements of a follower with a backlog wait, and the newest always follows.
// A failure means a member that runs out of memory, or a leader that waits for ever.
import { expect, it } from 'vitest';
import { AppendBrake } from '../../../server/node/append-brake.ts';
import { newDraft } from '../../../server/raft/messages.ts';
import { EntryType, MessageType } from '../../../server/raft/types.ts';
import { NodeWorld } from '../../support/node-harness.ts';

const ack = (index, reject = false) => ({ type: MessageType.appResp, index, reject });
const beat = { type: MessageType.heartbeatResp };

it('holds acknowledgements only while it is on', () => {
  let isOn = false;
  const brake = new AppendBrake(() => isOn);
  expect([brake.pass([ack(1), beat]), brake.release()]).toEqual([[ack(1), beat], undefined]);
  isOn = true;
  expect([brake.pass([ack(2), beat, ack(3)]), brake.release()]).toEqual([[beat], undefined]);
  isOn = false;
  expect(brake.pass([ack(4)])).toEqual([]);
  expect([brake.release(), brake.release()]).toEqual([ack(4), undefined]);
  expect(brake.pass([ack(5)])).toEqual([ack(5)]);
});

it('sends a rejection at once, and no older acknowledgement after it', () => {
  let isOn = true;
  const brake = new AppendBrake(() => isOn);
  expect(brake.pass([ack(2), ack(3, true)])).toEqual([ack(3, true)]);
  isOn = false;
  expect(brake.release()).toBeUndefined();
});

it('limits the log that a member takes while it installs a snapshot', () => {
  let finish = () => undefined;
  const world = new NodeWorld({
    voters: [1n, 2n, 3n],
    node: { backlogBytesMax: () => 10_000 },
    onInstall: (done) => (finish = done),
  }).start();
  const fromLeader = (type, fields) => {
    world.node.step({ ...newDraft(type, { to: 1n, from: 2n, term: 2 }), ...fields });
    world.time.settle();
  };
  const acknowledged = () => world.sent.findLast(({ type }) => type === MessageType.appResp).index;
  const metadata = { index: 100, term: 2, confState: world.raft.confState() };
  fromLeader(MessageType.snap, { snapshot: { metadata, data: new Uint8Array(0) } });
  const append = (index, count) => {
    const data = new Uint8Array(0);
    const entry = (_, i) => ({ type: EntryType.normal, term: 2, index: index + 1 + i, data });
    const entries = Array.from({ length: count }, entry);
    fromLeader(MessageType.app, { index, logTerm: 2, entries, commit: index + count });
  };
  append(100, 1);
  expect(acknowledged()).toBe(101);
  append(101, 1000);
  expect(acknowledged()).toBe(101);
  finish();
  world.time.settle();
  expect([acknowledged(), world.node.appliedIndex]).toEqual([1101, 1101]);
});
