// Goal: the five safety properties of Raft (paper, figure 3) and linearizable reads hold whatever
// the network and the disks do. Method: random walks over a whole cluster: messages are dropped,
// repeated and reordered, writes complete late or get lost in a crash, members restart, join, leave
// and are promoted, logs are compacted, leadership moves; checkers look after every step. A failure
// prints the seed; running with it again gives the same walk.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { at } from '../../lib/base/assert.ts';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import type { Entry, MemberId } from '../../server/raft/types.ts';
import { RaftCluster, type RaftMember } from '../server/raft/cluster.ts';

/** A small generator (mulberry32): the walk must depend on the seed alone. */
function generator(seed: number): (limit: number) => number {
  let state = seed >>> 0;
  return (limit) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) % limit;
  };
}

/** What must stay true of the cluster as a whole, remembered across crashes. */
class Checker {
  readonly #cluster: RaftCluster;
  readonly #leaders: Map<number, MemberId> = new Map();
  /** Every entry anybody ever knew to be committed, by index. */
  readonly #committed: Map<number, Entry> = new Map();
  #committedTo = 0;
  /** Commit and term of a member since its last start. */
  readonly #seen: Map<MemberId, { commit: number; term: number }> = new Map();
  /** The least index each read may be answered with. */
  readonly #reads: Map<string, number> = new Map();
  #readCount = 0;
  answered = 0;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
  }

  get leaderCount(): number {
    return this.#leaders.size;
  }

  get committedTo(): number {
    return this.#committedTo;
  }

  restarted(id: MemberId): void {
    this.#seen.delete(id);
  }

  startRead(member: RaftMember): void {
    const context = `read ${++this.#readCount}`;
    this.#reads.set(context, this.#committedTo);
    member.node.readIndex(utf8Bytes(context));
  }

  check(): void {
    for (const member of this.#cluster.members.values()) if (member.isUp) this.#checkMember(member);
  }

  #checkMember(member: RaftMember): void {
    const status = member.node.status();
    const before = this.#seen.get(member.id);
    if (before !== undefined) {
      if (status.committed < before.commit) throw new Error(`commit of ${member.id} fell`);
      if (status.term < before.term) throw new Error(`term of ${member.id} fell`);
    }
    this.#seen.set(member.id, { commit: status.committed, term: status.term });
    if (status.role === 'leader') {
      const other = this.#leaders.get(status.term);
      if (other !== undefined && other !== member.id) {
        throw new Error(`term ${status.term} has leaders ${other} and ${member.id}`);
      }
      if (other === undefined) {
        this.#leaders.set(status.term, member.id);
        this.#checkCompleteness(member);
      }
    }
    this.#checkCommitted(member, before?.commit ?? 0, status.committed);
    for (const read of member.reads.splice(0)) {
      this.answered++;
      const least = this.#reads.get(utf8Text(read.context)) ?? Number.POSITIVE_INFINITY;
      if (read.index < least) throw new Error(`stale read: ${read.index} instead of ${least}`);
    }
  }

  /**
   * State machine safety: whatever is committed at an index is the same everywhere and for ever.
   */
  #checkCommitted(member: RaftMember, from: number, to: number): void {
    const first = Math.max(from + 1, member.node.firstIndex);
    for (let index = first; index <= to; index++) {
      const term = member.node.term(index);
      const known = this.#committed.get(index);
      if (known === undefined) {
        this.#committed.set(index, { type: 0, index, term, data: new Uint8Array(0) });
      } else if (known.term !== term) {
        throw new Error(`entry ${index} is committed with terms ${known.term} and ${term}`);
      }
    }
    if (to > this.#committedTo) this.#committedTo = to;
  }

  /** Leader completeness: a new leader has everything that was committed before it. */
  #checkCompleteness(leader: RaftMember): void {
    for (const [index, entry] of this.#committed) {
      if (index < leader.node.firstIndex) continue;
      const term = leader.node.term(index);
      if (term !== entry.term) {
        throw new Error(
          `leader ${leader.id} has term ${term} at ${index}, committed was ${entry.term}`,
        );
      }
    }
  }

  /** Log matching: same index and term means same log up to there. */
  checkLogMatching(): void {
    const members = [...this.#cluster.members.values()].filter((member) => member.isUp);
    for (const a of members) {
      for (const b of members) {
        let isEqual = false;
        const from = Math.min(a.node.lastIndex, b.node.lastIndex);
        const to = Math.max(a.node.firstIndex, b.node.firstIndex);
        for (let index = from; index >= to; index--) {
          const same = a.node.term(index) === b.node.term(index);
          if (isEqual && !same) throw new Error(`logs of ${a.id} and ${b.id} fork at ${index}`);
          isEqual ||= same;
        }
      }
    }
  }

  /** The state machines are prefixes of one another. */
  checkStateMachines(): void {
    const members = [...this.#cluster.members.values()].filter((member) => member.isUp);
    members.sort((a, b) => b.commands.length - a.commands.length);
    const longest = at(members, 0).commands;
    for (const member of members) {
      expect(longest.slice(0, member.commands.length)).toEqual(member.commands);
    }
  }
}

interface WalkOptions {
  readonly seed: number;
  readonly steps: number;
  readonly members: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly changesMembers: boolean;
}

class Walk {
  readonly #random: (limit: number) => number;
  readonly #options: WalkOptions;
  readonly cluster: RaftCluster;
  readonly checker: Checker;
  #proposals = 0;
  #nextId: number;
  readonly #joiners: number[] = [];

  constructor(options: WalkOptions) {
    this.#options = options;
    this.#random = generator(options.seed);
    const ids = Array.from({ length: options.members }, (_, i) => i + 1);
    this.#nextId = options.members + 1;
    this.cluster = new RaftCluster({
      voters: ids,
      random: this.#random,
      raft: {
        electionTicks: 4,
        preVote: options.preVote,
        checkQuorum: options.checkQuorum,
        maxSizePerMessageBytes: 120,
        maxInflightMessages: 3,
        savesMessages: options.seed % 2 === 0,
      },
    });
    this.checker = new Checker(this.cluster);
  }

  run(): void {
    for (let i = 0; i < this.#options.steps; i++) {
      this.#step();
      this.checker.check();
      if (i % 64 === 0) this.checker.checkLogMatching();
    }
    this.#recover();
  }

  /** With everything working again the cluster must make progress, and everybody must agree. */
  #recover(): void {
    this.cluster.heal();
    for (const member of this.cluster.members.values()) if (!member.isUp) this.#restart(member);
    for (let round = 0; round < 200; round++) {
      this.cluster.settle();
      this.checker.check();
      if (!this.#options.checkQuorum) this.#stopRemoved();
      for (const member of this.cluster.members.values()) if (member.isUp) member.node.tick();
    }
    this.cluster.settle();
    this.checker.check();
    // One that was stopped may have led still.
    const members = [...this.cluster.members.values()];
    const leader = members.find((m) => m.isUp && m.node.role === 'leader');
    expect(leader, 'nobody leads after recovery').toBeDefined();
    if (leader === undefined) return;
    expect(this.cluster.propose(Number(leader.id), 'the end')).toEqual({ kind: 'accepted' });
    this.checker.startRead(leader);
    this.cluster.settle();
    this.checker.check();
    expect(leader.node.status().applied).toBe(leader.node.lastIndex);
    expect(leader.commands.at(-1)).toBe('the end');
    for (const { id } of leader.node.status().members) {
      expect(this.cluster.get(id).applied, `member ${id} is behind`).toBe(leader.applied);
    }
    this.checker.checkLogMatching();
    this.checker.checkStateMachines();
  }

  /**
   * Members that do not know of their removal campaign for ever, and without the quorum check every
   * campaign topples the leader (thesis 4.2.3). A node learns of its removal from its peers and
   * stops; so they are stopped here.
   */
  #stopRemoved(): void {
    const members = [...this.cluster.members.values()];
    const newest = members.reduce((a, b) => (b.applied > a.applied ? b : a));
    const { voters, learners } = newest.node.confState();
    for (const member of members) {
      const belongs = voters.includes(member.id) || learners.includes(member.id);
      if (belongs && !member.isUp) this.#restart(member);
      if (!belongs && member.isUp) member.crash(member.writes.length);
    }
  }

  #pick(): RaftMember {
    const members = [...this.cluster.members.values()];
    return at(members, this.#random(members.length));
  }

  #restart(member: RaftMember): void {
    member.restart();
    this.checker.restarted(member.id);
  }

  #step(): void {
    const roll = this.#random(1000);
    if (roll < 380) this.#deliver();
    else if (roll < 760) this.#work();
    else if (roll < 870) this.#tick();
    else if (roll < 930) this.#propose();
    else if (roll < 960) this.#read();
    else if (roll < 964) this.#disturbNetwork();
    else if (roll < 972) this.#crashOrRestart();
    else if (roll < 982) this.#compact();
    else if (roll < 985) this.#transfer();
    else if (roll < 993) this.#changeMembers();
    else this.#report();
  }

  #deliver(): void {
    const network = this.cluster.network;
    if (network.length === 0) return;
    // Mostly in order, sometimes any message: reordering with some realism.
    const position = this.#random(4) === 0 ? this.#random(network.length) : 0;
    const fate = this.#random(20);
    if (fate === 0) this.cluster.drop(position);
    else {
      if (fate === 1) network.push(at(network, position));
      this.cluster.deliver(position);
    }
    while (network.length > 400) this.cluster.drop(0);
  }

  #work(): void {
    const member = this.#pick();
    if (!member.isUp) return;
    if (this.#random(2) === 0 && member.writes.length > 0) member.persistOne();
    else if (member.node.hasReady()) this.cluster.ready(member.id);
  }

  #tick(): void {
    const member = this.#pick();
    if (!member.isUp) return;
    member.node.tick();
    member.node.sendCommit();
  }

  #propose(): void {
    const member = this.#pick();
    if (!member.isUp) return;
    const batch = Array.from({ length: 1 + this.#random(3) }, () => `p${++this.#proposals}`);
    this.cluster.propose(Number(member.id), ...batch);
  }

  #read(): void {
    const member = this.#pick();
    if (member.isUp) this.checker.startRead(member);
  }

  #disturbNetwork(): void {
    if (this.#random(3) > 0) {
      this.cluster.heal();
      return;
    }
    const ids = [...this.cluster.members.keys()].map(Number);
    const left = ids.filter(() => this.#random(2) === 0);
    this.cluster.partition(
      left,
      ids.filter((id) => !left.includes(id)),
    );
  }

  #crashOrRestart(): void {
    const down = [...this.cluster.members.values()].find((member) => !member.isUp);
    const member = this.#pick();
    if (down !== undefined && this.#random(4) > 0) this.#restart(down);
    else if (member.isUp) member.crash(this.#random(member.writes.length + 1));
  }

  #compact(): void {
    const member = this.#pick();
    if (member.isUp && !member.node.status().isLearner) member.compact();
  }

  #transfer(): void {
    const member = this.#pick();
    if (member.isUp) member.node.transferLeadership(this.#pick().id);
  }

  #changeMembers(): void {
    if (!this.#options.changesMembers) return;
    const member = this.#pick();
    if (!member.isUp) return;
    const id = Number(member.id);
    const roll = this.#random(4);
    const joiner = this.#joiners[0];
    if (roll === 0 && this.cluster.members.size < 6) {
      const newId = this.#nextId++;
      this.cluster.addMember(newId);
      this.#joiners.push(newId);
      this.cluster.proposeConfChange(id, `learner ${newId}`);
    } else if (roll === 1 && joiner !== undefined) {
      this.cluster.proposeConfChange(id, `add ${joiner}`);
    } else if (roll === 2 && member.node.status().members.length > 2) {
      this.cluster.proposeConfChange(id, `remove ${this.#pick().id}`);
    }
  }

  #report(): void {
    const member = this.#pick();
    if (!member.isUp) return;
    const roll = this.#random(3);
    if (roll === 0) member.node.reportUnreachable(this.#pick().id);
    else if (roll === 1) member.node.reportGone(this.#pick().id);
    else member.node.reportSnapshot(this.#pick().id, this.#random(2) === 0);
  }
}

function walk(options: WalkOptions): Walk {
  const result = new Walk(options);
  result.run();
  return result;
}

const SEED = fc.integer({ min: 0, max: 0x7fffffff });

describe('a cluster under faults keeps its promises', () => {
  it.each([
    { members: 1, preVote: true, checkQuorum: true, changesMembers: false },
    { members: 2, preVote: true, checkQuorum: true, changesMembers: true },
    { members: 3, preVote: true, checkQuorum: true, changesMembers: false },
    { members: 3, preVote: false, checkQuorum: true, changesMembers: false },
    { members: 3, preVote: false, checkQuorum: false, changesMembers: false },
    { members: 5, preVote: true, checkQuorum: true, changesMembers: false },
    { members: 3, preVote: true, checkQuorum: true, changesMembers: true },
    { members: 4, preVote: false, checkQuorum: false, changesMembers: true },
  ])('%o', async (options) => {
    await fc.assert(
      fc.property(SEED, (seed) => {
        walk({ ...options, seed, steps: 1500 });
      }),
      { numRuns: Number(process.env['RAFT_WALKS'] ?? 30) },
    );
  });
});

it('the walks get somewhere: entries commit and reads are answered', () => {
  const results = [1, 2, 3, 4, 5].map((seed) =>
    walk({ seed, steps: 4000, members: 3, preVote: true, checkQuorum: true, changesMembers: true }),
  );
  const sum = (count: (w: Walk) => number): number =>
    results.reduce((total, w) => total + count(w), 0);
  expect(sum((w) => w.checker.committedTo)).toBeGreaterThan(250);
  expect(sum((w) => w.checker.answered)).toBeGreaterThan(50);
  expect(sum((w) => w.checker.leaderCount)).toBeGreaterThan(12);
  expect(sum((w) => w.cluster.members.size)).toBeGreaterThan(18);
  expect(sum((w) => w.cluster.installedCount)).toBeGreaterThan(5);
});

it('the same seed gives the same walk', () => {
  const options = {
    seed: 11,
    steps: 2000,
    members: 3,
    preVote: true,
    checkQuorum: true,
    changesMembers: true,
  };
  const picture = (w: Walk): unknown =>
    [...w.cluster.members.values()].map((m) => [m.commands, m.node.status()]);
  expect(picture(walk(options))).toEqual(picture(walk(options)));
});
