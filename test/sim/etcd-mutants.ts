// etcd's real correctness bugs, as listed in its tests/robustness/README.md, each put into the part
// of our server that does the same job. The numbers are those of etcd's issues.
//
// Two have no mutant here. 20271 is a panic in bbolt's page cache, which we do not have. 20418,
// stale reads after a pause, is `any-read-round` and `any-read-context` of mutants.ts.

import type { Mutant } from './mutants.ts';

const ANY = ['--members', '3', '--ticks', '150'];
const RESUMED = 'Math.max(watcher.minRevision, revision + 1)';
const SET_ASIDE = 'this.#setAside(watcher, (events[0] as WatchEvent).modRevision);';

export const ETCD_MUTANTS: Readonly<Record<string, Mutant>> = {
  'etcd-13766': {
    what: 'the consistent index is stored before the changes of its entry',
    file: 'server/node/entry-applier.ts',
    from: 'const job = this.#applier.begin(',
    to: `this.#backend.put("meta", CONSISTENT_INDEX_KEY, uint64Bytes(entry.index));
      this.#backend.commit(); const job = this.#applier.begin(`,
    flags: ANY,
  },
  'etcd-14370': {
    what: 'the only member acknowledges a write before its log is synced',
    file: 'server/node/ready-loop.ts',
    from: 'this.#log.append(entries, hardState, true, done, isLone);',
    to: 'this.#log.append(entries, hardState, true, nothing, false); done();',
    flags: ['--members', '1', '--ticks', '150'],
  },
  'etcd-14571': {
    what: 'cached permissions outlive the installation of a snapshot',
    file: 'server/auth/auth-store.ts',
    from: 'this.#rightsOfUsers.clear();',
    to: '',
    flags: [...ANY, '--mild', '--users'],
  },
  'etcd-14685': {
    what: 'background work commits applied entries without their consistent index',
    file: 'server/node/store-commits.ts',
    from: 'if (this.#entries.stagedCount > 0) this.commit();',
    to: 'if (false);',
    tests: 'test/server/node/store-commits.test.ts',
  },
  'etcd-15220': {
    what: 'a requested progress notification overtakes events',
    file: 'server/mvcc/watch/watch-stream.ts',
    from: 'this.syncedCount < this.#watchers.size) return;',
    to: 'false) return;',
    flags: ANY,
  },
  'etcd-15271': {
    what: 'a watch goes back in time when its member gets a snapshot',
    file: 'server/mvcc/watch/watch-hub.ts',
    from: RESUMED,
    to: 'Math.min(watcher.minRevision, revision)',
    flags: ANY,
  },
  'etcd-17247': {
    what: 'a watcher gets an event twice',
    file: 'server/mvcc/watch/watch-hub.ts',
    from: SET_ASIDE,
    to: 'this.#setAside(watcher, events[0].modRevision - 1);',
    flags: ANY,
  },
  'etcd-17529': {
    what: 'events are dropped while a stream is full',
    file: 'server/mvcc/watch/watch-hub.ts',
    from: SET_ASIDE,
    to: '',
    flags: ANY,
  },
  'etcd-17780': {
    what: 'the revision goes back after a crash during a compaction',
    file: 'server/mvcc/restore-job.ts',
    from: 'this.#builder.revision, finished, scheduled, 1',
    to: 'this.#builder.revision, finished, 1',
    tests: 'test/server/mvcc/compaction.test.ts',
  },
  'etcd-18055': {
    what: 'a second snapshot is installed while the first one still is',
    file: 'server/node/snapshot-installs.ts',
    from: 'if (this.#isInstalling) {',
    to: 'if (false) {',
    tests: 'test/server/node/snapshot-installs.test.ts',
  },
  'etcd-18089': {
    what: 'a compaction at a deletion removes its event',
    file: 'server/mvcc/key-index.ts',
    from: 'tombstoneAt && main === revision',
    to: 'false',
    tests: 'test/server/mvcc/compaction.test.ts',
  },
  'etcd-18667': {
    what: 'a transaction that reads a compacted revision is applied where nobody waits for it',
    file: 'server/apply/txn.ts',
    from: 'if (op.requestTxn === undefined) checkOp(store, writer, op);',
    to: 'if (op.requestTxn === undefined) op.requestRange || checkOp(store, writer, op);',
    flags: ANY,
  },
  'etcd-19179': {
    what: 'a watch from the compacted revision misses the events of that revision',
    file: 'server/mvcc/watch/watch-catch-up.ts',
    from: 'const from = leader.minRevision;',
    to: 'const from = Math.max(leader.minRevision, this.#source.compactRevision + 1);',
    flags: ANY,
  },
  'etcd-20221-progress': {
    what: 'a watch of a future revision gets periodic progress notifications',
    file: 'server/mvcc/watch/watch-stream.ts',
    from: ' && watcher.startRevision <= this.#host.revision',
    to: '',
    flags: ANY,
  },
  'etcd-20221-events': {
    what: 'a watch of a future revision gets older events when its member gets a snapshot',
    file: 'server/mvcc/watch/watch-hub.ts',
    from: RESUMED,
    to: 'revision + 1',
    flags: ANY,
  },
};
