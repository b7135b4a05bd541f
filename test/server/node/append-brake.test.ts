// Goal: only the acknowledgements of a follower with a backlog wait, and the newest always follows.
// A failure means a member that runs out of memory, or a leader that waits for ever.
import { expect, it } from 'vitest';
import { AppendBrake } from '../../../server/node/append-brake.ts';
import { MessageType } from '../../../server/raft/types.ts';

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
