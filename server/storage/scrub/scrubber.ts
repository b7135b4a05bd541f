// Reads everything that the member has stored, to find damage before a second copy fails too.
// Scheduled passes are slow and resume after a restart; a requested pass runs at full speed.

import type { Clock } from '../../../lib/base/clock.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { hasCode } from '../../../lib/process/files.ts';
import { type Scheduler, wait } from '../../../lib/process/scheduler.ts';
import type { ScrubFinding } from '../../../lib/proto/gen/disk.ts';
import { RECHECK_PAUSE_MS } from '../../repair/limits.ts';
import type { ScrubRecord } from '../disk-records.ts';
import { damageOf, StoreFatalError } from '../rocks/errors.ts';
import { CHECK_PAUSE_FACTOR } from './limits.ts';
import type { FileCheck, Pause, ScrubbedStore } from './scrubbed-store.ts';

/** A scheduled scrub rests this many times as long as it works, and so takes 2 % of one core. */
const SCRUB_PAUSE_FACTOR = 49;

/** Caps the pause, so that a step delayed by other work does not stall a pass for minutes. */
const SCRUB_PAUSE_MS_MAX = 5000;

/** How often the scrubber looks for new tables and for a pass that is due. */
const SCRUB_POLL_MS = 1000;

/**
 * Minimum delay before a pass after a start, while the member catches up, or after a failed pass.
 */
const SCRUB_DELAY_MS = 60_000;

/** A restart repeats at most this much of a pass. */
const SCRUB_SAVE_MS = 5000;

const COLUMNS = ['revisions', 'meta'] as const;
const PARTS: readonly string[] = [...COLUMNS, 'files'];

type Place = Pick<ScrubRecord, 'part' | 'position'>;

const START: Place = { part: '', position: '' };

interface Pass {
  readonly from: Place;
  readonly pause: Pause;
  readonly onProgress?: (place: Place) => void;
}

export interface ScrubberDeps {
  readonly store: ScrubbedStore;
  readonly config: { readonly scrubIntervalMs: number; readonly repair: string };
  readonly disk: { readonly damage: string };
  /** Reports a failed read, and resolves when the second look has ended. */
  readonly judge: (damage: string) => Promise<void>;
  readonly onRewritten: (damage: string) => void;
  readonly onFatal: (error: unknown) => void;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

export class Scrubber {
  readonly #deps: ScrubberDeps;
  readonly #stopped: AbortController = new AbortController();
  readonly #unfinished: Place;
  #completedMs: number;
  #fileDamage = '';
  #requested: Promise<ScrubFinding[]> | undefined = undefined;
  #checking: Promise<void> | undefined = undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(deps: ScrubberDeps) {
    const progress = deps.store.readProgress();
    this.#deps = deps;
    this.#unfinished = progress;
    this.#completedMs = progress.completedMs;
  }

  /** When the last complete pass ended; 0 for never. */
  get completedMs(): number {
    return this.#completedMs;
  }

  /** Damage to another file that could not be rewritten. The member still serves. */
  get fileDamage(): string {
    return this.#fileDamage;
  }

  start(): void {
    Promise.all([this.#watchTables(), this.#schedule()]).catch((error) => this.#warn(error));
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Verifies all files now. */
  scrub(): Promise<ScrubFinding[]> {
    this.#requested ??= this.#run({ from: START, pause: this.#pacer(0) }).finally(() => {
      this.#requested = undefined;
    });
    return this.#requested;
  }

  /** Reads all records. Damage is reported like any other, and is known when this resolves. */
  checkRecords(restParts: number = CHECK_PAUSE_FACTOR): Promise<void> {
    this.#checking ??= this.#judgeRecords({ from: START, pause: this.#pacer(restParts) })
      .catch((error: unknown) => this.#warn(error))
      .finally(() => {
        this.#checking = undefined;
      });
    return this.#checking;
  }

  /** Rejects with the first read that fails. */
  readRecords(restParts: number): Promise<void> {
    return this.#verifyRecords({ from: START, pause: this.#pacer(restParts) });
  }

  async #watchTables(): Promise<void> {
    // The first round does not rest: RocksDB has just verified these bytes, and they are cached.
    for (let restParts = 0; ; restParts = CHECK_PAUSE_FACTOR) {
      // The generation may be replaced meanwhile.
      await this.#deps.store.noteTables(this.#pacer(restParts)).catch(() => undefined);
      await this.#sleep(SCRUB_POLL_MS);
    }
  }

  async #schedule(): Promise<void> {
    const { config, clock, logger } = this.#deps;
    const { scrubIntervalMs: intervalMs } = config;
    for (let from = this.#unfinished; intervalMs > 0; from = START) {
      await this.#sleep(Math.min(intervalMs, SCRUB_DELAY_MS));
      // The wall clock may have been set back.
      while (from.part === '' && Math.abs(clock.wallMs() - this.#completedMs) < intervalMs) {
        await this.#sleep(SCRUB_POLL_MS);
      }
      if (from.part !== '')
        logger.info('resuming the scrub', { part: from.part, position: from.position });
      let savedMs = Number.NEGATIVE_INFINITY;
      const onProgress = (place: Place): void => {
        if (clock.monotonicMs() - savedMs < SCRUB_SAVE_MS) return;
        savedMs = clock.monotonicMs();
        this.#save(place);
      };
      const pass = { from, pause: this.#pacer(SCRUB_PAUSE_FACTOR), onProgress };
      await this.#run(pass).catch((error: unknown) => this.#warn(error));
    }
  }

  async #run(pass: Pass): Promise<ScrubFinding[]> {
    const { disk, clock, logger } = this.#deps;
    const startMs = clock.monotonicMs();
    await this.#judgeRecords(pass);
    if (disk.damage !== '') return [{ damage: disk.damage, repaired: false }];
    const findings = await this.#verifyFiles(pass);
    this.#fileDamage = findings.find(({ repaired }) => !repaired)?.damage ?? '';
    if (this.#fileDamage !== '') return findings;
    this.#completedMs = Math.floor(clock.wallMs());
    this.#save(START);
    await this.#saving;
    const took = `${(clock.monotonicMs() - startMs).toFixed(0)}ms`;
    logger.info('finished the scrub', { took, 'repaired-files': findings.length });
    return findings;
  }

  /** A second look that finds nothing has read all records, which completes this part. */
  async #judgeRecords(pass: Pass): Promise<void> {
    try {
      await this.#verifyRecords(pass);
    } catch (error) {
      const damage = damageOf(error);
      if (damage !== undefined) await this.#deps.judge(damage);
      else if (this.#deps.disk.damage === '') throw error;
    }
  }

  async #verifyRecords({ from, pause, onProgress }: Pass): Promise<void> {
    for (const part of COLUMNS.slice(Math.max(0, PARTS.indexOf(from.part)))) {
      await pause();
      const start = Buffer.from(part === from.part ? from.position : '', 'hex');
      for await (const key of this.#deps.store.verifyRecords(part, start)) {
        onProgress?.({ part, position: Buffer.from(key).toString('hex') });
        await pause();
      }
    }
  }

  async #verifyFiles({ from, pause, onProgress }: Pass): Promise<ScrubFinding[]> {
    const findings: ScrubFinding[] = [];
    for (const check of await this.#deps.store.listFiles()) {
      if (from.part === 'files' && check.path < from.position) continue;
      if (findings.length === 0) onProgress?.({ part: 'files', position: check.path });
      if ((await problemOf(check, pause)) === undefined) continue;
      // A rewrite costs a defragmentation or a snapshot, too much for a read error that passes.
      await this.#sleep(RECHECK_PAUSE_MS);
      const problem = await problemOf(check, pause);
      if (problem === undefined) continue;
      const damage = `${check.path}: ${problem}`;
      this.#deps.logger.error('found a damaged file', { damage });
      findings.push({ damage, repaired: await this.#rewrite(check, damage) });
    }
    return findings;
  }

  async #rewrite(check: FileCheck, damage: string): Promise<boolean> {
    const { config, logger, onRewritten, onFatal } = this.#deps;
    if (config.repair === 'off') return false;
    try {
      await check.rewrite();
      onRewritten(damage);
      logger.info('replaced the damaged file', { path: check.path });
      return true;
    } catch (error) {
      logger.error('failed to replace the damaged file', { path: check.path, error });
      if (error instanceof StoreFatalError) onFatal(error);
      return false;
    }
  }

  /** Returns a function that rests `restParts` times as long as the work since its last call. */
  #pacer(restParts: number): Pause {
    const { clock } = this.#deps;
    let sinceMs = clock.monotonicMs();
    return async () => {
      await this.#sleep(Math.min(restParts * (clock.monotonicMs() - sinceMs), SCRUB_PAUSE_MS_MAX));
      sinceMs = clock.monotonicMs();
    };
  }

  async #sleep(delayMs: number): Promise<void> {
    await wait(this.#deps.scheduler, delayMs);
    this.#stopped.signal.throwIfAborted();
  }

  #save(place: Place): void {
    const record = { ...place, completedMs: this.#completedMs };
    this.#saving = this.#saving
      .then(() => this.#deps.store.writeProgress(record))
      .catch((error: unknown) => this.#warn(error));
  }

  #warn(error: unknown): void {
    if (!this.#stopped.signal.aborted) this.#deps.logger.warn('failed to scrub', { error });
  }
}

async function problemOf(check: FileCheck, pause: Pause): Promise<string | undefined> {
  const problem = await check.verify(pause).catch((error: unknown) => {
    if (hasCode(error, 'EIO') || !check.isInUse()) return messageOf(error);
    throw error;
  });
  await pause();
  return check.isInUse() ? problem : undefined;
}
