// Goal: a member that made something wrong of a right log gets the leader's state, and a cluster
// that needs the member goes on without that. Method: members whose commands are changed by hand. A
// failure means wrong data for ever, or a cluster that stands still for the sake of one member.

import { beforeEach, expect, it } from 'vitest';
import { RaftCluster } from './cluster.ts';

let cluster: RaftCluster;

beforeEach(() => {
  cluster = new RaftCluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  cluster.propose(1, 'a', 'b');
  cluster.settle();
  // What it applied last is not what was decided.
  cluster.get(3).commands.pop();
  cluster.get(3).commands.push('wrong');
});

function heartbeats(count: number): void {
  for (let i = 0; i < count; i++) {
    cluster.tick(1);
    cluster.settle();
  }
}

it('takes the place of the wrong state, also while others write', () => {
  expect(cluster.commandsOf(3)).toEqual(['a', 'wrong']);
  cluster.propose(1, 'c');
  expect(cluster.get(1).node.resendSnapshot(3n)).toBe(true);
  cluster.propose(1, 'd');
  cluster.settle();
  expect(cluster.commandsOf(2)).toEqual(['a', 'b', 'c', 'd']);
  heartbeats(2);
  cluster.propose(1, 'e');
  cluster.settle();
  expect(cluster.installedCount).toBe(1);
  expect(cluster.commandsOf(3)).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(cluster.get(1).node.status().members[2]).toMatchObject({ state: 'replicate' });
});

it('survives acknowledgements that come late', () => {
  cluster.propose(1, 'c');
  cluster.ready(1);
  while (cluster.network.length > 0) cluster.deliver(0);
  // Member 3 has `c`, and its disk is slow.
  expect(cluster.get(1).node.resendSnapshot(3n)).toBe(true);
  cluster.ready(3);
  cluster.get(2).takeReady();
  cluster.settle();
  heartbeats(3);
  expect(cluster.commandsOf(3)).toEqual(['a', 'b', 'c']);
  expect(cluster.installedCount).toBe(1);
});

it('a renewal is given up where the cluster cannot commit without the member', () => {
  cluster.get(2).crash(0);
  expect(cluster.get(1).node.resendSnapshot(3n)).toBe(true);
  cluster.propose(1, 'c');
  heartbeats(25);
  expect(cluster.installedCount).toBe(0);
  expect(cluster.commandsOf(1)).toEqual(['a', 'b', 'c']);
  expect(cluster.commandsOf(3)).toEqual(['a', 'wrong', 'c']);
});

it('a renewal is for members that follow, and begun by the leader alone', () => {
  expect(cluster.get(2).node.resendSnapshot(3n)).toBe(false);
  expect(cluster.get(1).node.resendSnapshot(1n)).toBe(false);
  expect(cluster.get(1).node.resendSnapshot(7n)).toBe(false);
  expect(cluster.get(1).node.resendSnapshot(3n)).toBe(true);
  expect(cluster.get(1).node.resendSnapshot(3n)).toBe(false);
  cluster.get(1).node.transferLeadership(2n);
  expect(cluster.get(1).node.resendSnapshot(2n)).toBe(false);
});
