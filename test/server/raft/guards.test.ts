// Guards of Raft that no ordinary history reaches. A failure means that a stray message or a wrong
// call could change an election or the log.

import { expect, it } from 'vitest';
import { createMessage } from '../../../lib/proto/gen/raft.ts';
import { MemoryLog } from '../../../server/raft/memory-log.ts';
import { MessageType } from '../../../server/raft/types.ts';
import { RaftCluster } from './cluster.ts';

function elected() {
  const cluster = new RaftCluster({ voters: [1, 2, 3] });
  cluster.elect(1);
  return { cluster, node: cluster.get(1).node };
}

const message = (type: number, fields = {}) => createMessage({ type, from: 2n, to: 1n, ...fields });

it('a member has a leading term only while it leads and hands nothing over', () => {
  const { cluster, node } = elected();
  expect([node.leadingTerm, cluster.get(2).node.leadingTerm]).toEqual([node.currentTerm, 0]);
  node.transferLeadership(2n);
  expect(node.leadingTerm).toBe(0);
});

it('names the oldest write that is not durable', () => {
  const { cluster, node } = elected();
  expect(node.unsyncedToken).toBe(0);
  cluster.propose(1, 'a');
  const { token } = cluster.ready(1);
  cluster.propose(1, 'b');
  cluster.ready(1);
  expect(node.unsyncedToken).toBe(token);
});

it('sends no entries once it is deposed', () => {
  const { cluster, node } = elected();
  cluster.propose(1, 'a');
  node.step(message(MessageType.heartbeat, { term: node.currentTerm + 1 }));
  expect(cluster.ready(1).messages.map(({ type }) => type)).not.toContain(MessageType.app);
});

it('counts only the first answer of a voter', () => {
  const cluster = new RaftCluster({ voters: [1, 2, 3], raft: { preVote: false } });
  const { node } = cluster.get(1);
  node.campaign();
  cluster.ready(1);
  cluster.get(1).persistOne();
  const term = node.currentTerm;
  for (const reject of [true, false]) node.step(message(MessageType.voteResp, { term, reject }));
  expect(node.role).toBe('candidate');
});

it('ignores a message without a term, and the pre-vote of a stranger', () => {
  const { node } = elected();
  expect(node.step(message(MessageType.heartbeat))).toEqual({
    kind: 'ignored',
    reason: 'malformed',
  });
  const refusal = { from: 9n, term: node.currentTerm + 5, reject: true };
  expect(node.step(message(MessageType.preVoteResp, refusal))).toMatchObject({ kind: 'ignored' });
  expect(node.role).toBe('leader');
});

it('deletes no entry that is not applied, or not there', () => {
  const { cluster, node } = elected();
  cluster.propose(1, 'a');
  cluster.ready(1);
  expect(() => node.compact(node.lastIndex)).toThrow('compact to');
  expect(() => new MemoryLog({ index: 2, term: 1 }, []).compact(3)).toThrow('cannot compact');
});

it('spills entries with the term of the one before them', () => {
  const added = [];
  const spill = {
    firstIndex: Infinity,
    add: (term, entries) => added.push([term, entries[0].index]),
  };
  const { cluster, node } = elected();
  node.spill = spill;
  cluster.propose(1, 'a');
  cluster.settle();
  const first = node.firstIndex;
  const [before, after] = [node.term(first - 1), node.term(first + 1)];
  node.compact(node.committed, true);
  expect(added).toEqual([[before, first]]);
  expect(before).toBeLessThan(after);
});
