// Goal: answers and reads on their way never take much more memory than was allowed, every read
// gets its turn, and none waits for ever. Method: reads and connections played by hand. A failure
// means a member that dies of a few large lists, or clients that hang.

import { expect, it } from 'vitest';
import {
  AnswerRoom,
  type ConnectionRoom,
  type RoomReader,
  type RoomWaiter,
} from '../../../lib/base/answer-room.ts';

const MIB = 1 << 20;

/** A read that takes its answer's room at once. */
function waiterOf(
  log: string[],
  name: string,
  room: ConnectionRoom,
  sizeBytes: number,
): RoomWaiter {
  return {
    finished: false,
    onRoom: () => {
      log.push(name);
      room.hold(sizeBytes);
    },
  };
}

it('lets reads begin in turn, connection after connection', () => {
  const room = new AnswerRoom(40 * MIB);
  const [a, b] = [room.open(), room.open()];
  a.hold(40 * MIB);
  expect([a.hasRoom, b.hasRoom]).toEqual([false, false]);
  const log: string[] = [];
  for (const name of ['a1', 'a2', 'a3']) a.await(waiterOf(log, name, a, MIB));
  b.await(waiterOf(log, 'b1', b, MIB));
  room.admit();
  expect(log).toEqual([]);
  a.release(40 * MIB);
  // Who comes now does not overtake those that wait.
  expect(a.hasRoom).toBe(false);
  room.admit();
  expect(log).toEqual(['a1', 'b1', 'a2', 'a3']);
  expect([a.hasRoom, room.isWanted]).toEqual([true, false]);
});

it('leaves room to others when one connection does not read', () => {
  const room = new AnswerRoom(40 * MIB);
  const [a, b] = [room.open(), room.open()];
  const log: string[] = [];
  a.hold(10 * MIB);
  expect([a.hasRoom, b.hasRoom]).toEqual([false, true]);
  a.await(waiterOf(log, 'a', a, MIB));
  b.await(waiterOf(log, 'b', b, MIB));
  room.admit();
  expect(log).toEqual(['b']);
  a.release(1);
  room.admit();
  expect(log).toEqual(['b', 'a']);
});

it('passes over reads that nobody waits for', () => {
  const room = new AnswerRoom(4);
  const connection = room.open();
  const log: string[] = [];
  connection.hold(4);
  connection.await({ ...waiterOf(log, 'gone', connection, 1), finished: true });
  connection.await(waiterOf(log, 'here', connection, 1));
  connection.release(4);
  room.admit();
  expect(log).toEqual(['here']);
});

it('lets one read of a connection end when its rows fill its share', () => {
  const connection = new AnswerRoom(40 * MIB).open();
  const readers: RoomReader[] = [{ gatheredBytes: 0 }, { gatheredBytes: 0 }];
  const grow = (): boolean[] => readers.map((reader) => connection.mayGrow(reader, 6 * MIB));
  grow();
  expect(grow()).toEqual([true, false]);
  connection.settle(readers[0] as RoomReader);
  expect(connection.mayGrow(readers[1] as RoomReader, 7 * MIB)).toBe(true);
});

it('lets the oldest read end when rows fill the room, and none when answers do', () => {
  const room = new AnswerRoom(10 * MIB);
  // Three connections may take more than there is: their shares are a quarter each, and one answer
  // more.
  const connections = [room.open(), room.open(), room.open()] as const;
  const readers: RoomReader[] = connections.map(() => ({ gatheredBytes: 0 }));
  const grow = (sizeBytes: number): boolean[] =>
    connections.map((connection, i) => connection.mayGrow(readers[i] as RoomReader, sizeBytes));
  expect(grow(0)).toEqual([true, true, true]);
  expect(room.heldBytes).toBeGreaterThan(0);
  grow(4 * MIB);
  expect(grow(4 * MIB)).toEqual([true, false, false]);
  connections[0].settle(readers[0] as RoomReader);
  connections[0].hold(4 * MIB);
  expect(connections[1].mayGrow(readers[1] as RoomReader, 4 * MIB)).toBe(true);
  connections[0].hold(MIB);
  expect(connections[1].mayGrow(readers[1] as RoomReader, 4 * MIB)).toBe(false);
  connections[0].release(5 * MIB);
  for (const i of [1, 2] as const) connections[i].settle(readers[i] as RoomReader);
  expect(room.heldBytes).toBe(0);
});
