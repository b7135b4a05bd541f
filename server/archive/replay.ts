// Applies archived entries to an offline store with the regular applier. There is no clock, so
// leases end only through revocations in the log. Membership changes are ignored because a restored
// cluster has its own members.

import type { Backend } from '../../lib/base/backend.ts';
import { crc32c } from '../../lib/base/crc32c.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { AlarmStore } from '../alarm/alarm-store.ts';
import { Applier, type MembershipPort } from '../apply/applier.ts';
import { decodeCommand } from '../apply/command.ts';
import { AuthStore } from '../auth/auth-store.ts';
import type { TokenKeeper } from '../auth/types.ts';
import { MembershipStore } from '../cluster/membership-store.ts';
import { parseV2Put } from '../cluster/v2-store.ts';
import { keepsLeaseCheckpoints, Lessor } from '../lease/lessor.ts';
import { MvccStore } from '../mvcc/store.ts';
import { EntryApplier, readPosition } from '../node/entry-applier.ts';
import { Proposals } from '../node/propose/proposals.ts';
import type { Entry } from '../raft/types.ts';
import { ArchiveError } from './archive-error.ts';
import type { Base, Digest } from './records.ts';
import type { LeaseSettings } from './segment.ts';

/** Entries that a replay applies per batch. */
const REPLAY_STEP_ENTRIES = 1_000;

/**
 * Records that a replay compacts or hashes in one step: nothing else waits for the event loop, so
 * only memory counts.
 */
const REPLAY_STEP_RECORDS = 10_000;

/** The value cache of a replay, for comparisons of values that were just written. */
const REPLAY_CACHE_BYTES = 4 * 1024 * 1024;

/** A replay issues no tokens. */
const NO_LOGINS: TokenKeeper = {
  assign: () => '',
  dropUser: () => undefined,
  enable: () => undefined,
  disable: () => undefined,
};

export class Replay {
  readonly #backend: Backend;
  readonly #store: MvccStore;
  readonly #entries: EntryApplier;
  /** Read by the lessor at every grant. */
  readonly #leaseOptions: { minTtlSeconds: number; readonly checkpoints: boolean };
  #keepsCheckpoints = false;

  /** `backend` holds the content of a base. */
  constructor(backend: Backend) {
    this.#backend = backend;
    this.#leaseOptions = { minTtlSeconds: 0, checkpoints: false };
    const lessor = new Lessor(backend, this.#leaseOptions);
    // A replay reads few values, and the member's cache would take memory that a small Pod lacks.
    this.#store = new MvccStore(backend, { valueCacheBytes: REPLAY_CACHE_BYTES });
    this.#store.restore((key, lease) => lessor.attach(key, lease)).run();
    const membership = new MembershipStore(backend, {
      clusterId: 0n,
      localId: 0n,
      logger: SILENT_LOGGER,
    });
    const applier = new Applier({
      store: this.#store,
      lessor,
      alarms: new AlarmStore(backend),
      auth: new AuthStore(backend, NO_LOGINS),
      membership: versionsOnly(membership),
      // A write over the quota is still applied; only its response differs.
      quotaBytes: -1,
      persistCheckpoints: () =>
        this.#keepsCheckpoints || keepsLeaseCheckpoints(membership.clusterVersion),
      onCompaction: nothing,
      onNoSpace: nothing,
      appliedIndex: () => this.#entries.appliedIndex,
    });
    const events = {
      onTermStarted: nothing,
      onConfChange: nothing,
      commandOf: decodeCommand,
      onResponseDue: nothing,
      onAnswered: nothing,
      requestIdPrefix: -1,
    };
    this.#entries = new EntryApplier(
      { applier, backend, proposals: new Proposals(), events },
      readPosition(backend),
    );
    this.#compact();
  }

  get appliedIndex(): number {
    return this.#entries.appliedIndex;
  }

  get revision(): number {
    return this.#store.revision;
  }

  get compactRevision(): number {
    return this.#store.compactRevision;
  }

  /** A checksum of the changes after one revision up to another. Neither may be compacted. */
  changesCrc(afterRevision: number, lastRevision: number): number {
    let crc = 0;
    for (let [main, sub] = [afterRevision + 1, 0]; ;) {
      const records = this.#backend.scanRevisions(main, sub, lastRevision, REPLAY_STEP_RECORDS);
      const last = records.at(-1);
      if (last === undefined) return crc;
      for (const { value } of records) crc = crc32c(crc, value);
      [main, sub] = [last.main, last.sub + 1];
    }
  }

  /**
   * Applies entries that follow each other until the store has reached `revisionMax`. Returns how
   * many were applied.
   */
  apply(entries: readonly Entry[], leases: LeaseSettings, revisionMax: number): number {
    this.#leaseOptions.minTtlSeconds = leases.minTtlSeconds;
    this.#keepsCheckpoints = leases.keepsCheckpoints;
    let next = 0;
    while (next < entries.length && this.revision < revisionMax) {
      // An entry adds one revision at most.
      const count = Math.min(REPLAY_STEP_ENTRIES, revisionMax - this.revision);
      const step = entries.slice(next, next + count);
      this.#applyAll(step);
      next += step.length;
    }
    return next;
  }

  /** Compares a member's compaction digest with the replayed one. Throws ArchiveError. */
  check(recorded: Digest): void {
    const compacted = this.#store
      .compactionHashes()
      .find((own) => own.revision === recorded.revision);
    if (compacted !== undefined) this.#compare(compacted, recorded);
  }

  /** Throws ArchiveError unless the store is the base that `base` describes. */
  checkBase({ at, digest }: Base): void {
    if (this.appliedIndex !== at.index) {
      throw new ArchiveError(`it is of index ${this.appliedIndex}, not of ${at.index}`);
    }
    this.checkNow(digest);
  }

  /** Compares a digest with the current store, reading all of it. */
  checkNow(recorded: Digest): void {
    this.#compare(this.digest(), recorded);
  }

  /** HashKV of the store as it is now. */
  digest(): Digest {
    const job = this.#store.hashKv(0);
    while (!job.step(REPLAY_STEP_RECORDS));
    if (job.result === undefined) throw new ArchiveError('the store changed while it was hashed');
    return job.result;
  }

  #compare(own: Digest, recorded: Digest): void {
    // Digests of different compactions cover different records.
    if (own.compactRevision !== recorded.compactRevision || own.hash === recorded.hash) return;
    throw new ArchiveError(
      `the restored data differs from the archived member's: HashKV at revision ${recorded.revision} ` +
        `is ${own.hash}, and was ${recorded.hash}`,
    );
  }

  #applyAll(entries: readonly Entry[]): void {
    let next = 0;
    while (next < entries.length) {
      next = this.#entries.apply(entries, next);
      if (this.#entries.isBusy) {
        while (!this.#entries.step());
        next++;
      }
      this.#entries.commit();
    }
    this.#compact();
  }

  /** Members compact in the background; a replay can do it immediately. */
  #compact(): void {
    for (;;) {
      const job = this.#store.pendingCompaction;
      if (job === undefined) return;
      while (job.step(REPLAY_STEP_RECORDS) !== 'done') this.#backend.commit();
      this.#backend.commit();
    }
  }
}

/** Applies only the cluster version and downgrade state. */
function versionsOnly(membership: MembershipStore): MembershipPort {
  return {
    setClusterVersion: ({ ver }) => membership.setClusterVersion(ver),
    setMemberAttributes: nothing,
    setDowngradeInfo: ({ enabled, ver }) =>
      membership.setDowngrade({ enabled, targetVersion: enabled ? ver : '' }),
    // The content of the v2 API is in no snapshot.
    applyV2: ({ method, path, val }) => {
      const put = method === 'PUT' ? parseV2Put(path, val) : undefined;
      if (put?.kind === 'clusterVersion') membership.setClusterVersion(put.version);
      return undefined;
    },
  };
}

const nothing = (): void => undefined;
