// Deliberate errors in the server, to see the checkers fail: `npm run test:slow -- sim --mutant NAME`
// puts one in while the sources are loaded. A run that finds nothing then says that schedules or
// checks are too weak.

import { registerHooks } from 'node:module';
import { ETCD_MUTANTS } from './etcd-mutants.ts';

export interface Mutant {
  /** What is wrong with it. */
  readonly what: string;
  readonly file: string;
  /** Text of the file; it must be there once. */
  readonly from: string;
  readonly to: string;
  /** The runs that find it (default: --plots). */
  readonly flags?: readonly string[];
  /** In place of the simulator, the tests below this path find it. */
  readonly tests?: string;
}

const MILD = ['--mild', '--members', '3'];
const DISKS = ['--disks', '--members', '3', '--ticks', '150'];
const PAIRS = 'test/sim/pairs';
const NETWORK = 'test/sim/bad-networks';

export const MUTANTS: Readonly<Record<string, Mutant>> = {
  ...ETCD_MUTANTS,
  'commit-old-terms': {
    what: 'a leader commits entries of older terms by counting who holds them (Raft paper, figure 8)',
    file: 'server/raft/replication.ts',
    from: 'if (index <= core.log.committed || !core.log.matches(index, core.term)) return false;',
    to: 'if (index <= core.log.committed) return false;',
  },
  'any-read-round': {
    what: 'a leader takes any echo of a heartbeat for a confirmation of all its reads',
    file: 'server/raft/read-only.ts',
    from: 'return round <= this.round ? round : 0;',
    to: 'return this.round;',
  },
  'any-read-context': {
    what: 'a member takes any answer to a read for the answer to all its reads',
    file: 'server/node/read/read-index.ts',
    from: 'if (batch.index < 0 && batch.contexts.includes(context)) batch.index = state.index;',
    to: 'if (batch.index < 0) batch.index = state.index;',
  },
  'read-without-quorum': {
    what: 'a leader answers reads without asking whether it still leads',
    file: 'server/raft/reads.ts',
    from: 'core.readOnly.add(request, core.log.committed);',
    to: 'answer(core, request, core.log.committed);',
  },
  'read-before-commit': {
    what: 'a leader answers reads before it has committed an entry of its term',
    file: 'server/raft/reads.ts',
    from: 'if (!core.hasCommittedInTerm) {',
    to: 'if (false) {',
  },
  'vote-for-older': {
    what: 'a member votes for candidates whose log is behind its own',
    file: 'server/raft/election.ts',
    from: 'mayVote && core.log.isUpToDate(message.logTerm, message.index);',
    to: 'mayVote;',
  },
  'slow-leader-stops-leases': {
    what: 'no lease expires while the disk of the leader is behind the commits',
    file: 'server/node/stall-guard.ts',
    from: 'this.leaseClock.setPaused(this.#defersExpiry());',
    to: 'this.leaseClock.setPaused(raft.committed > raft.durableIndex);',
    flags: MILD,
  },
  'renewal-chases-commits': {
    what: 'a forwarded renewal waits until the leader has applied a commit index that keeps moving',
    file: 'server/member/peers/peer-ports.ts',
    from: 'renewLease: (id, done) =>',
    to: 'renewLease: (id, done) => node.appliedIndex < member.raft.committed ? undefined :',
    flags: MILD,
  },
  'damage-is-final': {
    what: 'a verdict of damage is never reviewed',
    file: 'server/repair/repair-machine.ts',
    from: "if (review.kind === 'intact') return this.#clear();",
    to: 'if (review.kind === "intact" && before === "suspect") return this.#clear();',
    flags: MILD,
  },
  'repair-forgets-vote': {
    what: 'a repair keeps the term of the member, but not its vote',
    file: 'server/member/disk/repair-store.ts',
    from: 'own.term >= term ? own :',
    to: 'own.term >= term ? { ...own, vote: 0n } :',
    flags: MILD,
  },
  'snapshot-detaches-keys': {
    what: 'keys lose their lease when a snapshot is installed',
    file: 'server/member/peers/snapshot-installer.ts',
    from: 'lessor.attach(key, lease)',
    to: 'undefined',
    flags: ['--members', '3', '--ticks', '150'],
  },
  'progress-before-start': {
    what: "a requested progress notification is below a watch's start",
    file: 'server/mvcc/watch/watch-stream.ts',
    from: 'if (watcher.startRevision > this.#host.revision) return;',
    to: '',
    flags: ['--members', '3', '--ticks', '150'],
  },
  'snapshot-keeps-users': {
    what: 'users and roles stay as they were when a snapshot is installed',
    file: 'server/member/peers/snapshot-installer.ts',
    from: 'auth.restore();',
    to: '',
    flags: ['--members', '3', '--ticks', '150', '--users'],
  },
  'alarm-waits-for-a-person': {
    what: 'NOSPACE stays when there is room again',
    file: 'server/member/duties/space-duties.ts',
    from: 'if (plan.alarm !== undefined)',
    to: 'if (plan.alarm?.kind === "raise")',
    flags: DISKS,
  },
  'garbage-waits-for-a-person': {
    what: 'deleted records stay on a full disk until somebody defragments',
    file: 'server/member/duties/space-duties.ts',
    from: 'storage.backend.garbage?.sizeBytes ?? 0',
    to: '0',
    flags: DISKS,
  },
  'reclaim-ends-backup': {
    what: 'deleted records are removed while a backup reads their tables',
    file: 'server/node/space/plan-space.ts',
    from: 'facts.isSending ||',
    to: '',
    tests: PAIRS,
  },
  'full-member-stays-connected': {
    what: 'a member that has stepped back drops messages, but keeps its connections',
    file: 'server/member/duties/space-duties.ts',
    from: "links.setSuspended(state === 'out');",
    to: 'if (state === "out") node.step = () => undefined; else delete node.step;',
    tests: PAIRS,
  },
  'full-member-ignores-backlog': {
    what: 'a member that has stepped back rejoins for the quorum, whatever it has to catch up',
    file: 'server/node/space/plan-space.ts',
    from: 'levelOf(disks, -2 * (source?.catchUpBytes ?? 0))',
    to: 'levelOf(disks)',
    tests: PAIRS,
  },
  'sent-write-is-repeated': {
    what: 'a write that has left a member that is cut off ends with the status that clients repeat',
    file: 'server/node/node.ts',
    from: 'proposal.isUnsent && ',
    to: '',
    tests: NETWORK,
  },
  'refusal-is-always-death': {
    what: 'followers hurry again after a false alarm',
    file: 'server/raft/false-alarms.ts',
    from: 'return this.#now >= this.#waryUntil;',
    to: 'return true;',
    tests: NETWORK,
  },
  'leader-change-fails-reads': {
    what: 'reads that wait fail when the leader changes',
    file: 'server/node/node.ts',
    from: 'this.#foreign.forget();',
    to: 'this.#foreign.forget(); if (before.leader !== 0n) this.#reads.failAll(new EtcdError("leaderChanged"));',
    tests: NETWORK,
  },
  'log-goes-before-catch-up': {
    what: 'the log is released as soon as a member takes entries after its snapshot',
    file: 'server/member/peers/peer-ports.ts',
    from: 'if (isWanted) return;',
    to: 'if (isWanted && (state !== "replicate" || match + 1 < raft.firstIndex)) return;',
    tests: NETWORK,
  },
  'archive-returning-leader': {
    what: 'a member that leads again goes on with the chain and the heads of its earlier term',
    file: 'server/archive/archiver.ts',
    from: 'this.#chain?.term !== term || this.#chain.isClosed',
    to: 'this.#chain?.isClosed',
    flags: ['--archive', '--members', '3', '--ticks', '300'],
  },
  'archive-chain-by-name': {
    what: 'a restore takes the chain with the last name, not that of the head',
    file: 'server/archive/replay-target.ts',
    from: 'liveChain(contents)',
    to: 'bases.at(-1)?.chain.chain',
    flags: ['--archive', '--members', '3', '--ticks', '300'],
  },
  'archive-one-epoch': {
    what: 'a new term has no epoch of its own, so its heads do not sort after the earlier ones',
    file: 'server/archive/open-chain.ts',
    from: 'Math.max(term, 1)',
    to: '0',
    flags: ['--archive'],
  },
  'archive-gap': {
    what: 'a restore of the end stops at a gap and succeeds',
    file: 'server/archive/replay-target.ts',
    from: 'damage?.message ?? missing',
    to: 'damage?.message',
    flags: ['--archive'],
  },
};

let isPutIn = false;

/** Puts an error into what is loaded from now on. */
export function putIn(name: string): void {
  const mutant = MUTANTS[name];
  if (mutant === undefined) {
    throw new Error(`no mutant ${name}; there are ${Object.keys(MUTANTS).join(' ')}`);
  }
  // Test files share their process, and each of them asks.
  if (isPutIn) return;
  isPutIn = true;
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context);
      if (!url.endsWith(`/${mutant.file}`)) return loaded;
      const parts = String(loaded.source).split(mutant.from);
      if (parts.length !== 2) {
        throw new Error(`${mutant.file} has ${parts.length - 1} times: ${mutant.from}`);
      }
      return { ...loaded, source: parts.join(mutant.to) };
    },
  });
}
