// The leader's periodic scan of the archive, in parallel with its rounds. Finds the restorable
// times, checks that the end is restorable and deletes expired files, if the bucket permits.

import { assert } from '../../lib/base/assert.ts';
import { detached } from '../../lib/bucket/packed-names.ts';
import { formatId } from '../cluster/member.ts';
import type { BaseKeeperDeps } from './base-keeper.ts';
import { isFailure } from './bucket-bytes.ts';
import { SURVEY_FILES_MAX } from './limits.ts';
import { readChains, withoutSegments } from './listing.ts';
import {
  type ChainListing,
  clusterOfHead,
  headName,
  headNumber,
  isSnapshotName,
  snapshotName,
} from './names.ts';
import { findNeededKeys } from './needed-keys.ts';
import type { OpenChain } from './open-chain.ts';
import { type Expired, expiredFiles, expiredNames } from './plan-retention.ts';
import { readBases } from './read-archive.ts';
import { headNames, readHead } from './read-head.ts';
import type { Head } from './records.ts';
import { findStretches, type Stretch, type TimeRange, timeRanges } from './time-ranges.ts';

/** How often the archive is listed for gaps and expired files: retention is counted in days. */
export const RETENTION_CHECK_MS: number = 10 * 60 * 1000;

export interface SurveyorOptions {
  /** 0 keeps everything. */
  readonly retentionMs: number;
  /** Maximum names to list in an archive that is never pruned. */
  readonly filesMax?: number;
  /** Confirms that this member is still the chain's writer. */
  stillWrites(chain: OpenChain): Promise<boolean>;
}

interface Survey {
  readonly chain: OpenChain;
  readonly ranges: readonly TimeRange[];
  /** The last range grows with every head. */
  readonly reachesHead: boolean;
}

interface Listed {
  readonly chains: readonly ChainListing[];
  readonly snapshots: ReadonlySet<string>;
  /** Both are empty without a head. */
  readonly oldestHead: string;
  readonly newestHead: string;
}

type Names = Iterable<string> | AsyncIterable<string>;

export class Surveyor {
  readonly #deps: BaseKeeperDeps;
  readonly #options: SurveyorOptions;
  #running: Promise<void> | undefined = undefined;
  #dueMs = 0;
  #survey: Survey | undefined = undefined;
  /** After a denial or a second failure, the rounds leave deleting to the surveys for a while. */
  #removeAfterMs = 0;
  #warnAfterMs = 0;
  #hasRemovalFailed = false;
  #isRemovalDenied = false;

  constructor(deps: BaseKeeperDeps, options: SurveyorOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  /** Never rejects. */
  async whenIdle(): Promise<void> {
    await this.#running;
  }

  /** The archive has changed by more than a segment. */
  makeDue(): void {
    this.#dueMs = 0;
  }

  /** This member writes another chain now, or none. */
  forget(): void {
    this.makeDue();
    this.#survey = undefined;
    this.#deps.metrics.isEndMissing.set(0);
    this.#deps.metrics.showRanges([]);
    this.#deps.metrics.showKeys([]);
  }

  /** A head was written. */
  onHead(chain: OpenChain, head: Head): void {
    const { clock, logger } = this.#deps;
    this.#publish();
    if (this.#running !== undefined || clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + RETENTION_CHECK_MS;
    this.#running = this.#run(chain, head)
      .catch((error: unknown) => {
        logger.warn('failed to check the archive for gaps and expired files', { error });
      })
      .finally(() => {
        this.#running = undefined;
      });
  }

  /** Deletes files in their order, and returns how many. Never rejects. */
  async remove(names: Names): Promise<number> {
    return this.#deps.clock.monotonicMs() < this.#removeAfterMs ? 0 : await this.#removeNow(names);
  }

  /** A container that keeps new files immutable still lets old ones expire. */
  #removeInSurvey(names: Names): Promise<number> {
    return this.#isRemovalDenied ? this.remove(names) : this.#removeNow(names);
  }

  async #removeNow(names: Names): Promise<number> {
    const { bucket, clock, logger, metrics } = this.#deps;
    let count = 0;
    try {
      for await (const name of names) {
        await bucket.remove(name);
        this.#isRemovalDenied = false;
        this.#hasRemovalFailed = false;
        count++;
      }
    } catch (error) {
      this.#isRemovalDenied = isFailure(error, 'denied');
      const nowMs = clock.monotonicMs();
      if (this.#isRemovalDenied || this.#hasRemovalFailed) {
        this.#removeAfterMs = nowMs + RETENTION_CHECK_MS;
      }
      this.#hasRemovalFailed = true;
      metrics.removalFailures.inc();
      if (nowMs < this.#warnAfterMs) return count;
      this.#warnAfterMs = nowMs + RETENTION_CHECK_MS;
      logger.warn('failed to delete files of the archive; archiving continues', { error });
    }
    return count;
  }

  async #run(chain: OpenChain, head: Head): Promise<void> {
    const { bucket, writer, metrics, logger } = this.#deps;
    const ownHead = headName(writer, chain.epoch, chain.round);
    const { chains, snapshots, oldestHead, newestHead } = await this.#list();
    const damaged = new Set(chain.damaged);
    // A record counts only with its snapshot.
    const usable = chains.map((each) => ({
      ...withoutSegments(each, damaged),
      bases: each.bases.filter(
        ({ name }) => !damaged.has(name) && snapshots.has(snapshotName(name)),
      ),
    }));
    const { bases } = await readBases(bucket, usable);
    const stretches = await findStretches(bucket, bases, head);
    const keys = await findNeededKeys(bucket, stretches);
    // Checked after listing, which proves that no listed file is from a later leader.
    if (!(await this.#options.stillWrites(chain))) return;
    if (headNumber(newestHead) > chain.epoch) {
      chain.isClosed = true;
      metrics.failures.inc();
      // Refuses a newer format.
      await readHead(bucket, formatId(writer.clusterId));
      logger.error('another cluster with the same ID writes to the archive: give each its own');
      return;
    }
    const own = stretches.filter((stretch) => stretch.chain === chain.chain);
    const reachesHead = own.some((stretch) => stretch.reachesHead);
    this.#survey = { chain, ranges: timeRanges(stretches, chain.chain, head.undated), reachesHead };
    this.#publish();
    metrics.showKeys(keys);
    // Not when a base was stored since the listing.
    if (chain.baseMs === head.baseMs) this.#noteBases(chain, own);
    if (!reachesHead) return;
    if (oldestHead < ownHead) {
      await this.#removeInSurvey(headNames(bucket, formatId(writer.clusterId), ownHead));
    }
    const count = await this.#removeInSurvey(expiredNames(this.#expired(head, chains, stretches)));
    if (count > 0) {
      logger.info('deleted expired files', { count });
      // The ranges begin later now.
      this.makeDue();
    }
    await bucket.sweep?.(`${formatId(writer.clusterId)}/`);
  }

  async #list(): Promise<Listed> {
    const { bucket, writer } = this.#deps;
    const grows = this.#options.retentionMs === 0 || this.#isRemovalDenied;
    const { filesMax = SURVEY_FILES_MAX } = this.#options;
    const snapshots = new Set<string>();
    let [count, oldestHead, newestHead] = [0, '', ''];
    const chains = await readChains(bucket, `${formatId(writer.clusterId)}/`, (name) => {
      if (++count > filesMax && grows) {
        throw new Error(`it has more than ${filesMax} files, and none are deleted`);
      }
      if (isSnapshotName(name)) snapshots.add(detached(name));
      if (clusterOfHead(name) === undefined) return;
      if (oldestHead === '' || name < oldestHead) oldestHead = name;
      if (name > newestHead) newestHead = name;
    });
    return { chains, snapshots, oldestHead, newestHead };
  }

  #noteBases(chain: OpenChain, own: readonly Stretch[]): void {
    const end = own.at(-1);
    if (end?.reachesHead === true) {
      chain.newestBase = end.bases.at(-1)?.name ?? '';
      return;
    }
    chain.isBaseDue = true;
    const fields = { chain: chain.chain, missing: end?.run.gap ?? 'base' };
    this.#deps.logger.error(
      'the end of the archive cannot be restored; writing a new base',
      fields,
    );
  }

  #expired(
    head: Head,
    chains: readonly ChainListing[],
    stretches: readonly Stretch[],
  ): readonly Expired[] {
    const { clock, verifier } = this.#deps;
    const { retentionMs } = this.#options;
    if (retentionMs === 0) return [];
    // A base that may yet turn out to be damaged does not replace the ones before it.
    const doubted = verifier === undefined ? '' : head.unverified;
    const trusted = stretches.flatMap(({ bases }) => bases).filter(({ name }) => name !== doubted);
    const timesMs = new Map(trusted.map(({ name, base }) => [name, base.timeMs]));
    const endsMs = new Map(stretches.map(({ chain, untilMs }) => [chain, untilMs]));
    const oldestMs = clock.wallMs() - retentionMs;
    const expired = expiredFiles(chains, timesMs, oldestMs, {
      live: head.chain,
      endsMs,
    });
    const gone = new Set(expired);
    const needed = stretches.filter(({ reachesHead }) => reachesHead).flatMap(({ bases }) => bases);
    assert(
      needed.some(({ name }) => !gone.has(name)),
      'retention would delete every base that the head can be restored from',
    );
    return expired;
  }

  #publish(): void {
    if (this.#survey === undefined) return;
    const { chain, ranges, reachesHead } = this.#survey;
    const { metrics } = this.#deps;
    const completeMs = reachesHead ? (chain.claimed?.completeMs ?? 0) : 0;
    metrics.isEndMissing.set(reachesHead ? 0 : 1);
    metrics.showRanges(
      ranges.map((range) =>
        range === ranges.at(-1)
          ? { ...range, untilMs: Math.max(range.untilMs, completeMs) }
          : range,
      ),
    );
  }
}
