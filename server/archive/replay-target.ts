// Replays an archive to a target: the end, a time or a revision. The head's chain is the cluster's
// history; other chains serve only earlier targets. An unreachable target is refused.
import { ArchiveError, BaseError } from './archive-error.ts';
import {
  checkReaches,
  chooseBase,
  type FoundBase,
  gapText,
  isBefore,
  type ReplayTarget,
  runFrom,
  timeText,
} from './find-replay.ts';
import { type ArchiveContents, liveChain, readArchive, readBases } from './read-archive.ts';
import { readRecent } from './read-recent.ts';
import type { Replay } from './replay.ts';
import { type ReplaySource, type RunOrder, type RunOutcome, replayRun } from './replay-run.ts';
import { findStretches } from './time-ranges.ts';

/** A store at the target. */
export interface Replayed<Store> {
  readonly replay: Replay;
  readonly backend: Store;
  /** When its last entry was committed. */
  readonly timeMs: number;
}

/**
 * Calls `use` with the store at the target, perhaps more than once, and returns its last result.
 * Throws ArchiveError and ArchiveFormatError.
 */
export async function replayTo<Store, Result>(
  source: ReplaySource<Store>,
  target: ReplayTarget,
  use: (replayed: Replayed<Store>) => Promise<Result>,
): Promise<Result> {
  const recent = await readRecent(source.bucket, target);
  if (recent !== undefined) {
    let hasBase = false;
    const withBase: ReplaySource<Store>['withBase'] = (found, replayOn) =>
      source.withBase(found, (replay, backend) => {
        hasBase = true;
        return replayOn(replay, backend);
      });
    try {
      return await replayIn(recent, { ...source, withBase }, target, use);
    } catch (error) {
      // Until a base is restored, an earlier one may still reach the target.
      if (hasBase || !(error instanceof ArchiveError)) throw error;
    }
  }
  return await replayIn(await readArchive(source.bucket), source, target, use);
}

async function replayIn<Store, Result>(
  contents: ArchiveContents,
  source: ReplaySource<Store>,
  target: ReplayTarget,
  use: (replayed: Replayed<Store>) => Promise<Result>,
): Promise<Result> {
  const { bases, damages } = await readBases(source.bucket, contents.chains);
  if (bases.length === 0 && damages[0] !== undefined) throw damages[0];
  // Refuses a target before every base.
  chooseBase(
    bases.toSorted((a, b) => a.base.timeMs - b.base.timeMs),
    target,
  );
  const restore = new TargetReplay(source, contents, bases, use);
  if (target.kind === 'time') return await restore.toTime(target.timeMs);
  return target.kind === 'end' ? await restore.toEnd() : await restore.toRevision(target.revision);
}

class TargetReplay<Store, Result> {
  readonly #source: ReplaySource<Store>;
  readonly #contents: ArchiveContents;
  readonly #bases: readonly FoundBase[];
  /** Those of the live chain. */
  readonly #own: readonly FoundBase[];
  readonly #use: (replayed: Replayed<Store>) => Promise<Result>;

  constructor(
    source: ReplaySource<Store>,
    contents: ArchiveContents,
    bases: readonly FoundBase[],
    use: (replayed: Replayed<Store>) => Promise<Result>,
  ) {
    this.#source = source;
    this.#contents = contents;
    this.#bases = bases;
    this.#own = bases.filter(({ chain }) => chain.chain === liveChain(contents));
    this.#use = use;
  }

  async toEnd(): Promise<Result> {
    const isKnown = this.#own.length > 0;
    const bases = isKnown ? this.#own : (byChain(this.#bases).at(-1) ?? []);
    return await this.#replay(bases, {}, async (replayed, { damage }, { run }) => {
      const missing = run.gap && `${gapText(run.gap)} are missing`;
      const reason = isKnown ? (damage?.message ?? missing) : this.#whyNoEnd();
      if (reason === undefined) return await this.#use(replayed);
      throw new ArchiveError(`cannot restore the end of the archive: ${reason}; ${hint(replayed)}`);
    });
  }

  async toTime(timeMs: number): Promise<Result> {
    const { head } = this.#contents;
    const isEarly = (found: FoundBase): boolean => isBefore(found, { kind: 'time', timeMs });
    const bases = this.#own.some(isEarly) ? this.#own : this.#bases;
    const stretches = await findStretches(this.#source.bucket, bases, head);
    const begun = stretches.filter(({ fromMs }) => fromMs <= timeMs);
    const stretch =
      begun.findLast(({ untilMs }) => timeMs <= untilMs) ??
      begun.reduce((a, b) => (b.untilMs >= a.untilMs ? b : a));
    const [next] = bases.filter((found) => !isEarly(found)).sort(byTime);
    const end = { gap: stretch.run.gap, lastMs: stretch.untilMs, next: next?.base };
    checkReaches(timeMs, stretch.chain, { ...end, head: undefined });
    const undated = head?.undated?.find(
      ({ fromMs, untilMs }) => fromMs < timeMs && timeMs < untilMs,
    );
    if (undated !== undefined) {
      const [from, until] = [undated.fromMs, undated.untilMs].map(timeText);
      throw new ArchiveError(
        `the archive has the writes between ${from} and ${until}, but a member restarted before it had archived their times; ` +
          `can restore up to ${from}, from ${until} on, or with --to-revision`,
      );
    }
    const starts = stretch.bases.filter(isEarly);
    return await this.#replay(starts, { endMs: timeMs }, async (replayed, { damage }) => {
      if (damage === undefined) return await this.#use(replayed);
      throw new ArchiveError(`${damage.message}; ${hint(replayed)}`, { cause: damage });
    });
  }

  async toRevision(revision: number): Promise<Result> {
    const isEarly = (found: FoundBase): boolean => isBefore(found, { kind: 'revision', revision });
    const own = this.#own.filter(isEarly);
    if (own.length > 0) return await this.#reach(own, revision, this.#use);
    let refusal: unknown;
    for (const bases of byChain(this.#bases.filter(isEarly)).reverse()) {
      try {
        return await this.#reachBeforeLive(bases, revision);
      } catch (error) {
        if (!(error instanceof ArchiveError)) throw error;
        refusal ??= error;
      }
    }
    throw refusal;
  }

  /**
   * After a restore or --force-new-cluster, an earlier chain may hold different writes at the same
   * revisions. Compare with the live chain's first base, unless it has compacted them.
   */
  async #reachBeforeLive(bases: readonly FoundBase[], revision: number): Promise<Result> {
    const [witness] = this.#own;
    const compacted = witness?.base.digest.compactRevision ?? revision;
    if (witness === undefined || compacted >= revision) {
      return await this.#reach(bases, revision, this.#use);
    }
    const { after, crc, result } = await this.#reach(bases, revision, async (replayed) => {
      const after = Math.max(0, compacted, replayed.replay.compactRevision);
      const crc = replayed.replay.changesCrc(after, revision);
      return { after, crc, result: await this.#use(replayed) };
    });
    const recorded = await this.#source.withBase(witness, async (replay) =>
      replay.changesCrc(after, revision),
    );
    if (recorded === crc) return result;
    throw new ArchiveError(
      `cannot restore revision ${revision}: the archive has it only in a history that a restore or --force-new-cluster replaced; ` +
        `use --to-time for that history, or a revision from ${witness.base.digest.revision} on`,
    );
  }

  #reach<Made>(
    bases: readonly FoundBase[],
    revision: number,
    use: (replayed: Replayed<Store>) => Promise<Made>,
  ): Promise<Made> {
    return this.#replay(bases, { revisionMax: revision }, async (replayed, { damage }, { run }) => {
      const reached = replayed.replay.revision;
      if (reached === revision) return await use(replayed);
      const end = run.gap ? `${gapText(run.gap)} are missing` : 'the archive ends there';
      throw new ArchiveError(
        `cannot restore revision ${revision}: ${damage?.message ?? end}; can restore up to revision ${reached}`,
      );
    });
  }

  /**
   * Replays from the last base or, if it is damaged, from an earlier one whose log reaches as far.
   */
  async #replay<Made>(
    bases: readonly FoundBase[],
    limits: Pick<RunOrder, 'endMs' | 'revisionMax'>,
    finish: (replayed: Replayed<Store>, outcome: RunOutcome, order: RunOrder) => Promise<Made>,
  ): Promise<Made> {
    const { head } = this.#contents;
    const newestIndex = bases.at(-1)?.base.at.index ?? 0;
    let damage: BaseError | undefined;
    for (const found of bases.toReversed()) {
      const run = runFrom(found, head);
      const claimed = head?.chain === found.chain.chain ? head.last.index : newestIndex;
      if (run.reached < Math.min(claimed, newestIndex)) break;
      const order = { found, run, head, ...limits };
      try {
        return await this.#source.withBase(found, async (replay, backend) => {
          const outcome = await replayRun(this.#source, replay, order);
          return await finish({ replay, backend, timeMs: outcome.timeMs }, outcome, order);
        });
      } catch (error) {
        if (!(error instanceof BaseError)) throw error;
        damage ??= error;
      }
    }
    throw damage;
  }

  #whyNoEnd(): string {
    const { head, damage } = this.#contents;
    if (head !== undefined) return `its newest chain, ${head.chain}, has no base`;
    return damage?.message ?? 'it has several chains, and no head that says which is the newest';
  }
}

function byChain(bases: readonly FoundBase[]): FoundBase[][] {
  const chains = [...new Set(bases.map(({ chain }) => chain))];
  return chains.map((chain) => bases.filter((found) => found.chain === chain));
}

function byTime(a: FoundBase, b: FoundBase): number {
  return a.base.timeMs - b.base.timeMs;
}

function hint({ replay, timeMs }: Replayed<unknown>): string {
  return `can restore up to revision ${replay.revision} (--to-revision ${replay.revision}), written by ${timeText(timeMs)}`;
}
