// Schedules writing and verifying bases on the leader, one task at a time, in parallel with the
// archiver's rounds. Pending work is recorded in the head, so the next leader can resume it.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { type BaseSource, writeBase } from './base-writer.ts';
import type { ArchiveMetrics } from './metrics.ts';
import { snapshotName, type Writer } from './names.ts';
import type { Verdict } from './verify-base.ts';

/**
 * A base is due when the log since the last one reaches the database size, and at least this size.
 * Less log replays in seconds and does not justify a snapshot.
 */
const BASE_LOG_BYTES_MIN = 64 * 1024 * 1024;

/** Maximum age of the newest base while there are writes. Retention frees space by whole bases. */
export const BASE_AGE_MS_MAX: number = 24 * 60 * 60 * 1000;

/** Pause after a base that failed: each attempt costs a snapshot of the database. */
export const BASE_RETRY_MS = 60_000;

/** Pause after a verification without a verdict: each attempt fetches the whole base. */
export const VERIFY_RETRY_MS: number = 5 * 60 * 1000;
/** The pause after the first such verification in a row, whose cause is often a short outage. */
export const VERIFY_FIRST_RETRY_MS = 30_000;

/**
 * The newest base and the log after it are verified again after this time: four times between two
 * bases of a quiet cluster, each at the price of one restore.
 */
export const VERIFY_INTERVAL_MS: number = 6 * 60 * 60 * 1000;

/** Names of damaged files that a head keeps: it is written every few seconds. */
const DAMAGED_FILES_MAX = 32;

/** Restores a base and the following log into a temporary store. */
export interface BaseVerifier {
  /** `name` is that of the base's record. Never rejects. */
  verify(name: string): Promise<Verdict>;
  /** Resolves once any verification has stopped and been cleaned up. */
  stop(): Promise<void>;
}

export interface BaseKeeperDeps {
  readonly bucket: Bucket;
  readonly writer: Writer;
  readonly member: { databaseBytes(): number; openBase(): Promise<BaseSource> };
  /** Undefined with --archive-verify=false, and with encryption but no identity. */
  readonly verifier: BaseVerifier | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: ArchiveMetrics;
}

/** The fields of the head that are about bases. */
export interface ChainBases {
  readonly chain: string;
  baseMs: number;
  logBytes: number;
  unverified: string;
  verifiedMs: number;
  checkedMs?: number;
  isBaseDue?: boolean;
  damaged?: readonly string[];
  /** Name of the newest base's record, once it is known. Not in the head. */
  newestBase?: string;
}

/** Notified of events that change the restorable ranges. */
export interface BaseListener {
  onStored(): Promise<void>;
  onDamage(): void;
}

export class BaseKeeper {
  readonly #deps: BaseKeeperDeps;
  #isBusy = false;
  #isStopped = false;
  #adopted: ChainBases | undefined = undefined;
  /** On the monotonic clock. */
  #writeAfterMs = 0;
  #verifyAfterMs = 0;

  constructor(deps: BaseKeeperDeps) {
    this.#deps = deps;
  }

  /** Takes over `chain` and resets the retry delays. */
  adopt(chain: ChainBases): void {
    this.#adopted = chain;
    this.#writeAfterMs = 0;
    this.#verifyAfterMs = 0;
    this.#deps.metrics.isVerifyFailing.set(0);
    this.#deps.metrics.isKeyMissing.set(0);
    this.#publish(chain);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#deps.verifier?.stop();
  }

  /** Runs due tasks, unless an earlier call is still running. Never rejects. */
  async keep(chain: ChainBases, listener?: BaseListener): Promise<void> {
    if (this.#isBusy || this.#isStopped) return;
    this.#isBusy = true;
    const { clock, logger, metrics } = this.#deps;
    try {
      if (this.#isBaseDue(chain)) await this.#write(chain, listener);
      await this.#maybeVerify(chain, listener);
    } catch (error) {
      this.#writeAfterMs = clock.monotonicMs() + BASE_RETRY_MS;
      metrics.failures.inc();
      logger.warn('failed to write a base to the archive; retrying', { error });
    }
    this.#isBusy = false;
  }

  #isBaseDue({ baseMs, logBytes, isBaseDue }: ChainBases): boolean {
    const { member, clock } = this.#deps;
    if (clock.monotonicMs() < this.#writeAfterMs) return false;
    const isLarge = logBytes >= Math.max(BASE_LOG_BYTES_MIN, member.databaseBytes());
    const isOld = logBytes > 0 && Math.abs(clock.wallMs() - baseMs) >= BASE_AGE_MS_MAX;
    return baseMs === 0 || isBaseDue === true || isLarge || isOld;
  }

  async #write(chain: ChainBases, listener: BaseListener | undefined): Promise<void> {
    const { bucket, writer, member, logger } = this.#deps;
    const { logBytes, isBaseDue } = chain;
    const place = { bucket, writer, chain: chain.chain };
    const { name, at, timeMs, digest } = await writeBase(place, await member.openBase());
    chain.baseMs = timeMs;
    chain.logBytes -= logBytes;
    // A request that arrived during the write may need a later base.
    if (isBaseDue === true) chain.isBaseDue = false;
    chain.unverified = name;
    chain.newestBase = name;
    this.#verifyAfterMs = 0;
    this.#publish(chain);
    await listener?.onStored();
    logger.info('wrote a base to the archive', {
      chain: chain.chain,
      index: at.index,
      revision: digest.revision,
      hash: digest.hash,
    });
  }

  /** Empty when no verification is due. */
  #baseToVerify({ unverified, newestBase = '', checkedMs = 0 }: ChainBases): string {
    const { clock } = this.#deps;
    if (clock.monotonicMs() < this.#verifyAfterMs) return '';
    if (unverified !== '') return unverified;
    return Math.abs(clock.wallMs() - checkedMs) >= VERIFY_INTERVAL_MS ? newestBase : '';
  }

  async #maybeVerify(chain: ChainBases, listener: BaseListener | undefined): Promise<void> {
    const { verifier, clock, logger, metrics } = this.#deps;
    const base = this.#baseToVerify(chain);
    if (verifier === undefined || base === '') return;
    const beganMs = clock.wallMs();
    const verdict = await verifier.verify(base);
    // The next leader verifies it again.
    if (this.#isStopped || chain !== this.#adopted) return;
    const isFirstFailure = verdict.kind === 'unknown' && metrics.isVerifyFailing.value === 0;
    const pauseMs = isFirstFailure ? VERIFY_FIRST_RETRY_MS : VERIFY_RETRY_MS;
    this.#verifyAfterMs = clock.monotonicMs() + pauseMs;
    metrics.isVerifyFailing.set(verdict.kind === 'verified' ? 0 : 1);
    metrics.isKeyMissing.set(verdict.kind === 'locked' ? 1 : 0);
    if (verdict.kind === 'verified') {
      if (base === chain.unverified) chain.verifiedMs = chain.baseMs;
      chain.checkedMs = beganMs;
      chain.unverified = '';
      logger.info('verified a base of the archive and the log after it', { base });
    } else if (verdict.kind === 'unknown' || verdict.kind === 'locked') {
      const fields = { base, error: verdict.reason };
      logger.warn('failed to verify a base of the archive; retrying', fields);
    } else {
      await this.#replace(chain, base, verdict);
      listener?.onDamage();
    }
    this.#publish(chain);
  }

  /** A new base makes the end restorable again, whatever is wrong before it. */
  async #replace(
    chain: ChainBases,
    base: string,
    verdict: Exclude<Verdict, { kind: 'verified' }>,
  ): Promise<void> {
    const { bucket, clock, logger } = this.#deps;
    const fields = { base, error: verdict.reason };
    const file = verdict.kind === 'broken' ? verdict.segment : base;
    if (file !== '') chain.damaged = [...(chain.damaged ?? []), file].slice(-DAMAGED_FILES_MAX);
    chain.unverified = '';
    chain.newestBase = '';
    this.#writeAfterMs = clock.monotonicMs() + BASE_RETRY_MS;
    if (verdict.kind === 'broken') {
      logger.error('the log in the archive cannot be restored; writing a new base', fields);
      chain.isBaseDue = true;
      return;
    }
    logger.error('a base of the archive cannot be restored; replacing it', fields);
    chain.baseMs = 0;
    try {
      await bucket.remove(base);
      await bucket.remove(snapshotName(base));
    } catch (error) {
      logger.warn('failed to delete a damaged base', { base, error });
    }
  }

  #publish(chain: ChainBases): void {
    if (chain !== this.#adopted) return;
    const { metrics } = this.#deps;
    metrics.baseSeconds.set(Math.floor(chain.baseMs / 1000));
    metrics.verifiedSeconds.set(Math.floor(chain.verifiedMs / 1000));
    metrics.checkedSeconds.set(Math.floor((chain.checkedMs ?? 0) / 1000));
  }
}
