// Goal: answers and reads on their way never take much more memory than was allowed, every read
// gets its turn, and none waits for ever. Method: reads and connections played by hand. A failure
// means a member that dies of a few large lists, or clients that hang.

import { expect, it } from 'vitest';
import {
  type BudgetReader,
  type BudgetWaiter,
  type ConnectionBudget,
  ResponseBudget,
} from '../../../lib/base/response-budget.ts';

const MIB = 1 << 20;

/** A read that takes its answer's room at once. */
function waiterOf(
  log: string[],
  name: string,
  budget: ConnectionBudget,
  sizeBytes: number,
): BudgetWaiter {
  return {
    finished: false,
    onBudget: () => {
      log.push(name);
      budget.hold(sizeBytes);
    },
  };
}

it('lets reads begin in turn, connection after connection', () => {
  const budget = new ResponseBudget(40 * MIB);
  const [a, b] = [budget.open(), budget.open()];
  a.hold(40 * MIB);
  expect([a.hasBudget, b.hasBudget]).toEqual([false, false]);
  const log: string[] = [];
  for (const name of ['a1', 'a2', 'a3']) a.await(waiterOf(log, name, a, MIB));
  b.await(waiterOf(log, 'b1', b, MIB));
  budget.admit();
  expect(log).toEqual([]);
  a.release(40 * MIB);
  // Who comes now does not overtake those that wait.
  expect(a.hasBudget).toBe(false);
  budget.admit();
  expect(log).toEqual(['a1', 'b1', 'a2', 'a3']);
  expect([a.hasBudget, budget.isWanted]).toEqual([true, false]);
});

it('leaves room to others when one connection does not read', () => {
  const budget = new ResponseBudget(40 * MIB);
  const [a, b] = [budget.open(), budget.open()];
  const log: string[] = [];
  a.hold(10 * MIB);
  expect([a.hasBudget, b.hasBudget]).toEqual([false, true]);
  a.await(waiterOf(log, 'a', a, MIB));
  b.await(waiterOf(log, 'b', b, MIB));
  budget.admit();
  expect(log).toEqual(['b']);
  a.release(1);
  budget.admit();
  expect(log).toEqual(['b', 'a']);
});

it('passes over reads that nobody waits for', () => {
  const budget = new ResponseBudget(4);
  const connection = budget.open();
  const log: string[] = [];
  connection.hold(4);
  connection.await({ ...waiterOf(log, 'gone', connection, 1), finished: true });
  connection.await(waiterOf(log, 'here', connection, 1));
  connection.release(4);
  budget.admit();
  expect(log).toEqual(['here']);
});

it('lets one read of a connection end when its rows fill its share', () => {
  const connection = new ResponseBudget(40 * MIB).open();
  const readers: BudgetReader[] = [{ gatheredBytes: 0 }, { gatheredBytes: 0 }];
  const grow = (): boolean[] => readers.map((reader) => connection.mayGrow(reader, 6 * MIB));
  grow();
  expect(grow()).toEqual([true, false]);
  connection.settle(readers[0] as BudgetReader);
  expect(connection.mayGrow(readers[1] as BudgetReader, 7 * MIB)).toBe(true);
});

it('lets the oldest read end when rows fill the room, and none when answers do', () => {
  const budget = new ResponseBudget(10 * MIB);
  // Three connections may take more than there is: their shares are a quarter each, and one answer
  // more.
  const connections = [budget.open(), budget.open(), budget.open()] as const;
  const readers: BudgetReader[] = connections.map(() => ({ gatheredBytes: 0 }));
  const grow = (sizeBytes: number): boolean[] =>
    connections.map((connection, i) => connection.mayGrow(readers[i] as BudgetReader, sizeBytes));
  expect(grow(0)).toEqual([true, true, true]);
  expect(budget.heldBytes).toBeGreaterThan(0);
  grow(4 * MIB);
  expect(grow(4 * MIB)).toEqual([true, false, false]);
  connections[0].settle(readers[0] as BudgetReader);
  connections[0].hold(4 * MIB);
  expect(connections[1].mayGrow(readers[1] as BudgetReader, 4 * MIB)).toBe(true);
  connections[0].hold(MIB);
  expect(connections[1].mayGrow(readers[1] as BudgetReader, 4 * MIB)).toBe(false);
  connections[0].release(5 * MIB);
  for (const i of [1, 2] as const) connections[i].settle(readers[i] as BudgetReader);
  expect(budget.heldBytes).toBe(0);
});
