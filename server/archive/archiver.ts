// Ships the log to the archive. In each interval the leader writes the newly committed entries,
// then the head. The next leader continues from the head, or starts a new chain if it cannot.
// Archiving never blocks requests: a failed write is retried in the next interval, and entries that
// the Raft log has dropped meanwhile are lost to the archive, but not to the cluster.

import { assert } from '../../lib/base/assert.ts';
import type { ArchiveProblem } from '../../lib/base/member-report.ts';
import { gzipped } from '../../lib/process/gzip.ts';
import type { Cancel, Scheduler } from '../../lib/process/scheduler.ts';
import { formatId } from '../cluster/member.ts';
import { ArchiveError } from './archive-error.ts';
import { BaseKeeper, type BaseKeeperDeps } from './base-keeper.ts';
import type { BaseSource } from './base-writer.ts';
import { isFailure, joined, putBytes } from './bucket-bytes.ts';
import { isMarked } from './entry-mark.ts';
import { claimFolder, FolderError, isEncrypted, plaintextError } from './folder-claim.ts';
import { CLOCK_STEP_MS_MAX } from './limits.ts';
import {
  encryptedSegmentName,
  headName,
  pendingName,
  type SegmentName,
  segmentName,
} from './names.ts';
import { type OpenChain, openChain, type TakeOver } from './open-chain.ts';
import { findFirstBase } from './pending-chain.ts';
import { type Heads, readHead } from './read-head.ts';
import type { RecentLog } from './recent-log.ts';
import { type Digest, type EntryMark, encodeHead } from './records.ts';
import { readSegment } from './segment.ts';
import { Surveyor } from './surveyor.ts';

/** Old heads that a round deletes; after a time without permission to delete there are many. */
const ROUND_REMOVALS_MAX = 4;

/** The lag that triggers a warning: three default intervals. */
const LAG_WARNING_MS = 15_000;

/** A member that stops gives the last entries this long to reach the archive. */
const STOP_MS_MAX = 3_000;

/** The archiver's interface to its member. */
export interface ArchivedMember {
  /** True once the leader has committed an entry of its term, so that the log shows the term. */
  isLeader(): boolean;
  /** Resolves when everything committed anywhere before the call is applied here; or rejects. */
  confirm(): Promise<void>;
  /** Identifies a cluster that began empty; see folder-claim.ts. */
  origin?(): string | undefined;
  /** The HashKV results of past compactions. */
  digests(): readonly Digest[];
  databaseBytes(): number;
  openBase(): Promise<BaseSource>;
}

export interface ArchiverDeps extends BaseKeeperDeps {
  readonly member: ArchivedMember;
  readonly recent: RecentLog;
  /**
   * The member restarted from a truncated log or a snapshot. Archived entries after the head may
   * belong to the other history, even in the same term.
   */
  readonly isFork: boolean;
  /** The last entry from before that start (default: the last one in `recent`). */
  readonly forkIndex?: number;
  readonly scheduler: Scheduler;
}

export interface ArchiverOptions {
  readonly intervalMs: number;
  /** 0 keeps everything. */
  readonly retentionMs: number;
  /** See SurveyorOptions. */
  readonly filesMax?: number;
}

export class Archiver {
  readonly #deps: ArchiverDeps;
  readonly #options: ArchiverOptions;
  readonly #bases: BaseKeeper;
  readonly #surveyor: Surveyor;
  readonly #start: TakeOver['start'];
  #chain: OpenChain | undefined = undefined;
  #round: Promise<void> | undefined = undefined;
  /**
   * Monotonic time before which all commits are archived or were another leader's responsibility.
   */
  #caughtUpMs: number;
  /** Revision of the last compaction whose digest was written. */
  #digestRevision = 0;
  #isLate = false;
  #isHurrying = false;
  /** After a failure, the next round waits for the regular interval. */
  #hasFailed = false;
  #isClosed = false;
  /** Undefined once a chain of this history has a head. */
  #forkIndex: number | undefined;
  #cancel: Cancel | undefined = undefined;

  constructor(deps: ArchiverDeps, options: ArchiverOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#bases = new BaseKeeper(deps);
    this.#surveyor = new Surveyor(deps, {
      ...options,
      stillWrites: async (chain) => (await this.#stillLeads(chain.term)) && chain === this.#chain,
    });
    this.#forkIndex = deps.isFork ? (deps.forkIndex ?? deps.recent.lastPosition.index) : undefined;
    this.#start = { index: deps.recent.lastPosition.index, timeMs: deps.clock.wallMs() };
    this.#caughtUpMs = deps.clock.monotonicMs();
    deps.metrics.isEncrypted.set(deps.writer.keySet === undefined ? 0 : 1);
    deps.metrics.lagSeconds.read = () => this.#lagMs() / 1000;
  }

  start(): void {
    const { scheduler } = this.#deps;
    this.#cancel = scheduler.every(this.#options.intervalMs, () => void this.tick());
    this.#deps.recent.onFullSegment = () => this.#hurry();
  }

  /** A burst of writes can fill the recent log within one interval. */
  #hurry(): void {
    if (this.#isHurrying || this.#hasFailed || !this.#deps.member.isLeader()) return;
    this.#isHurrying = true;
    void Promise.resolve(this.#round).then(() => {
      this.#isHurrying = false;
      return this.#joinRound();
    });
  }

  /** Writes the remaining entries, within a time limit. */
  async stop(): Promise<void> {
    this.#cancel?.();
    this.#deps.recent.onFullSegment = undefined;
    await this.#bases.stop();
    const { scheduler, bucket, logger } = this.#deps;
    await new Promise<void>((resolve) => {
      const cancel = scheduler.after(STOP_MS_MAX, () => {
        logger.warn('stopping before the archive has the last entries');
        resolve();
      });
      void this.#freshRound().then(cancel).then(resolve);
    });
    this.#isClosed = true;
    bucket.close();
  }

  /**
   * Runs a round or joins the current one, then waits for the survey, which does not block later
   * rounds. Never rejects.
   */
  async tick(): Promise<void> {
    await this.#joinRound();
    await this.#surveyor.whenIdle();
  }

  /** Only the leader writes and verifies, so only its state counts. */
  get problem(): ArchiveProblem | undefined {
    const { member, metrics } = this.#deps;
    if (!member.isLeader()) return undefined;
    if (this.#hasFailed) return metrics.isDenied.value === 1 ? 'denied' : 'failing';
    if (this.#isLate) return 'lagging';
    if (metrics.isEndMissing.value === 1) return 'unrestorable';
    return metrics.isVerifyFailing.value === 1 ? 'unverified' : undefined;
  }

  #joinRound(): Promise<void> {
    this.#round ??= this.#runRound().finally(() => {
      this.#round = undefined;
    });
    this.#noticeLag();
    return this.#round;
  }

  /** A round that begins after this call. */
  async #freshRound(): Promise<void> {
    await this.#round;
    await this.#joinRound();
  }

  async #runRound(): Promise<void> {
    const { member, clock, logger, metrics } = this.#deps;
    if (this.#isClosed) return;
    try {
      if (member.isLeader()) await this.#lead();
      else await this.#follow();
      metrics.isDenied.set(0);
      this.#hasFailed = false;
    } catch (error) {
      if (this.#isClosed) return;
      this.#hasFailed = true;
      metrics.isDenied.set(isFailure(error, 'denied') ? 1 : 0);
      metrics.failures.inc();
      logger[error instanceof FolderError ? 'error' : 'warn'](
        'failed to write to the archive; retrying',
        {
          error,
          'archived-until': new Date(clock.wallMs() - this.#lagMs()).toISOString(),
        },
      );
    }
    if (!member.isLeader()) this.#caughtUpMs = clock.monotonicMs();
  }

  async #lead(): Promise<void> {
    const { recent, clock } = this.#deps;
    const { term } = recent.lastPosition;
    // Others may have led since the last round, and written heads and chains.
    if (this.#chain?.term !== term || this.#chain.isClosed) this.#closeChain();
    await this.#claim();
    const known = this.#chain ?? (await this.#readHeadToContinue());
    const [askedMs, askedAtMs] = [clock.wallMs(), clock.monotonicMs()];
    const appliedIndex = recent.lastPosition.index;
    if (!(await this.#stillLeads(term))) return;
    recent.finishSegment(this.#newDigests());
    const chain =
      'epoch' in known ? known : await this.#takeOver({ found: known, term, appliedIndex });
    if (chain === undefined) return;
    assert(chain.term === term, `the chain of term ${chain.term} is written in term ${term}`);
    // A restore to a later time must start after the entries whose timestamps are too high.
    if (recent.takeClockStep(clock.wallMs())) chain.isBaseDue = true;
    await this.#writeSegments(chain);
    if (!chain.hasBase && chain.isInherited) await this.#adoptBase(chain);
    if (chain.hasBase) {
      await this.#writeHead(chain, askedMs);
      this.#caughtUpMs = askedAtMs;
    } else {
      await this.#writePending(chain, askedMs);
    }
    this.#keepBases(chain);
  }

  /** Also applies everything that was committed before the call. */
  async #stillLeads(term: number): Promise<boolean> {
    const { member, recent } = this.#deps;
    await member.confirm();
    return member.isLeader() && recent.lastPosition.term === term;
  }

  /** On a follower, releases the entries that the leader has archived. */
  async #follow(): Promise<void> {
    const { recent } = this.#deps;
    this.#closeChain();
    recent.finishSegment([]);
    // Some buckets charge per request, and a small buffer is cheap to keep.
    if (recent.sizeBytes < recent.segmentBytesMax) return;
    const { head } = await this.#readHead();
    if (head !== undefined) recent.release(head.last.index);
  }

  #closeChain(): void {
    this.#chain = undefined;
    this.#surveyor.forget();
  }

  async #takeOver(
    order: Pick<TakeOver, 'found' | 'term' | 'appliedIndex'>,
  ): Promise<OpenChain | undefined> {
    const { clock, logger, metrics } = this.#deps;
    const { head, damage } = order.found;
    const nowMs = clock.wallMs();
    const own = { forkIndex: this.#forkIndex, start: this.#start, nowMs };
    const chain = await openChain({ ...this.#deps, ...order, ...own });
    if (chain === undefined) return undefined;
    const fields = { chain: chain.chain, index: chain.last.index, epoch: chain.epoch };
    if (chain.isInherited) {
      logger.info('continuing a chain whose first base is pending', fields);
    } else if (chain.chain === head?.chain) {
      if (nowMs < head.completeMs - CLOCK_STEP_MS_MAX) chain.isBaseDue = true;
      logger.info('continuing the archive', fields);
    } else {
      if (damage !== undefined)
        logger.error('the head of the archive is damaged', { error: damage });
      metrics.chains.inc();
    }
    this.#bases.adopt(chain);
    this.#chain = chain;
    return chain;
  }

  async #claim(): Promise<void> {
    const origin = this.#deps.member.origin?.();
    if (origin === undefined) return;
    const own = { origin, chain: this.#chain?.chain, startMs: this.#start.timeMs };
    await claimFolder({ ...this.#deps, ...own }).catch((error: unknown) => {
      // This also stops a survey before it deletes.
      if (error instanceof FolderError) this.#closeChain();
      throw error;
    });
  }

  /** A base in plaintext would also give away every value that was archived encrypted. */
  async #readHeadToContinue(): Promise<Heads> {
    const { bucket, writer } = this.#deps;
    const found = await this.#readHead();
    if (writer.keySet !== undefined || !(await isEncrypted(bucket, writer, found.head)))
      return found;
    throw plaintextError(writer);
  }

  #readHead(): Promise<Heads> {
    const { bucket, writer } = this.#deps;
    return readHead(bucket, formatId(writer.clusterId));
  }

  async #writeSegments(chain: OpenChain): Promise<void> {
    const { bucket, writer, recent, metrics } = this.#deps;
    const { keySet } = writer;
    for (const segment of recent.segmentsAfter(chain.last.index)) {
      const { after, lastMs: timeMs } = segment;
      const last = keySet === undefined ? segment.last : segment.publicLast;
      const isNext = after.index <= chain.last.index;
      const bytes = isNext ? await recent.bytesOf(segment) : undefined;
      if (bytes === undefined) {
        // The missing entries were dropped because the archive was unwritable for too long.
        chain.isClosed = true;
        const lostIndex = isNext ? last.index : after.index;
        throw new Error(`entries ${chain.last.index + 1} to ${lostIndex} are lost to the archive`);
      }
      assert(last.index > chain.last.index, `the segment up to ${last.index} extends no chain`);
      const firstIndex = after.index + 1;
      const plain = segmentName(writer, chain.chain, firstIndex, last);
      const name =
        keySet === undefined ? plain : encryptedSegmentName(plain, { ...last, timeMs }, keySet);
      const sent = writer.isCompressing === true ? await joined(gzipped([bytes])) : bytes;
      await putBytes(bucket, name, sent, (stored) => endsWith(stored, { name, firstIndex, last }));
      chain.last = last;
      chain.logBytes += bytes.length;
      metrics.writtenBytes.add(sent.length);
    }
  }

  async #writeHead(chain: OpenChain, completeMs: number): Promise<void> {
    const { bucket, writer, recent } = this.#deps;
    assert(chain.hasBase, `a head of chain ${chain.chain} before its first base`);
    const claimedIndex = chain.claimed?.last.index ?? 0;
    assert(chain.last.index >= claimedIndex, `the head goes back from entry ${claimedIndex}`);
    const name = headName(writer, chain.epoch, ++chain.round);
    const head = { ...chain, claimed: undefined, completeMs };
    // A survey deletes the rest.
    const old = chain.heads.slice(-ROUND_REMOVALS_MAX);
    // A write that fails may have been stored.
    chain.heads = [...old, name];
    await putBytes(bucket, name, encodeHead(head));
    chain.claimed = head;
    this.#forkIndex = undefined;
    recent.release(head.last.index);
    chain.heads = chain.heads.slice(await this.#surveyor.remove(old));
    chain.pending = chain.pending.slice(await this.#surveyor.remove(chain.pending));
    this.#surveyor.onHead(chain, head);
  }

  async #writePending(chain: OpenChain, completeMs: number): Promise<void> {
    const { bucket, writer, logger } = this.#deps;
    const name = pendingName(writer, chain.chain, chain.epoch, ++chain.round);
    const old = chain.pending.slice(-ROUND_REMOVALS_MAX);
    chain.pending = [...old, name];
    try {
      await putBytes(bucket, name, encodeHead({ ...chain, baseMs: 0, unverified: '', completeMs }));
      chain.pending = chain.pending.slice(await this.#surveyor.remove(old));
    } catch (error) {
      // It only saves work, so the base does not wait for it.
      logger.warn('failed to record the new chain for the next leader', { error });
    }
    if (chain.round > 1 || chain.isInherited) return;
    const fields = { chain: chain.chain, index: chain.last.index, epoch: chain.epoch };
    logger.info('starting a new chain in the archive', fields);
  }

  async #adoptBase(chain: OpenChain): Promise<void> {
    const base = await findFirstBase(this.#deps, chain.chain, chain.last.index);
    // Our own base may have been stored meanwhile.
    if (base === undefined || chain.hasBase) return;
    chain.baseMs = base.timeMs;
    chain.unverified = base.name;
    chain.newestBase = base.name;
    chain.hasBase = true;
    this.#bases.adopt(chain);
    this.#surveyor.makeDue();
  }

  #keepBases(chain: OpenChain): void {
    void this.#bases.keep(chain, {
      onStored: async () => {
        this.#surveyor.makeDue();
        if (chain.hasBase) return;
        chain.hasBase = true;
        await this.#freshRound();
      },
      onDamage: () => this.#surveyor.makeDue(),
    });
  }

  #newDigests(): readonly Digest[] {
    const digests = this.#deps.member
      .digests()
      .filter(({ revision }) => revision > this.#digestRevision);
    this.#digestRevision = digests.at(-1)?.revision ?? this.#digestRevision;
    return digests;
  }

  #lagMs(): number {
    const { member, clock } = this.#deps;
    return member.isLeader() ? Math.max(0, clock.monotonicMs() - this.#caughtUpMs) : 0;
  }

  #noticeLag(): void {
    const { logger } = this.#deps;
    const lagMs = this.#lagMs();
    const isLate = lagMs > Math.max(LAG_WARNING_MS, 3 * this.#options.intervalMs);
    if (isLate === this.#isLate) return;
    this.#isLate = isLate;
    if (isLate) logger.warn('the archive lags behind', { lag: `${Math.round(lagMs / 1000)}s` });
    else logger.info('the archive has caught up');
  }
}

/** Whether a stored segment has the entries of ours. Its times may be from before a restart. */
function endsWith(stored: Uint8Array, name: SegmentName & { readonly last: EntryMark }): boolean {
  try {
    return isMarked(readSegment(stored, name).entries.at(-1), name.last);
  } catch (error) {
    if (error instanceof ArchiveError) return false;
    throw error;
  }
}
