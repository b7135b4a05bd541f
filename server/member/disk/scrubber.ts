// Reads everything that the member has stored, to find damage before a second copy fails too.
// Scheduled passes are slow and resume after a restart; a requested pass runs at full speed.

import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { nextTurn, sleep } from '../../../lib/process/real-timers.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ScrubFinding } from '../../../lib/proto/gen/disk.ts';
import {
  readScrubRecord,
  type ScrubRecord,
  updateRepairRecord,
  writeScrubRecord,
} from '../../storage/disk-records.ts';
import { codeOf, StoreFatalError } from '../../storage/rocks/errors.ts';
import { recordFormat } from '../../storage/rocks/opening/store-format.ts';
import { TableTails } from '../../storage/scrub/table-tails.ts';
import { verifyRecords } from '../../storage/scrub/verify-records.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import type { StorageFiles } from '../parts/member-storage.ts';
import type { DiskChecks } from './disk-health.ts';
import { type FileCheck, listFileChecks } from './file-checks.ts';
import {
  CHECK_REST_PARTS,
  SCRUB_DELAY_MS,
  SCRUB_LOOK_MS,
  SCRUB_REST_MS_MAX,
  SCRUB_REST_PARTS,
  SCRUB_SAVE_MS,
} from './limits.ts';

const COLUMNS = ['revisions', 'meta'] as const;
const PARTS: readonly string[] = [...COLUMNS, 'files'];

type Place = Pick<ScrubRecord, 'part' | 'position'>;

const START: Place = { part: '', position: '' };

interface Pass {
  readonly from: Place;
  readonly pause: () => Promise<void>;
  readonly onProgress?: (place: Place) => void;
}

export class Scrubber implements DiskChecks {
  readonly #member: MemberParts;
  readonly #files: StorageFiles;
  readonly #logger: Logger;
  readonly #tails: TableTails = new TableTails();
  readonly #stopped: AbortController = new AbortController();
  #requested: Promise<ScrubFinding[]> | undefined = undefined;
  #checking: Promise<void> | undefined = undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(member: MemberParts, files: StorageFiles, logger: Logger) {
    this.#member = member;
    this.#files = files;
    this.#logger = logger;
  }

  start(): void {
    const record = readScrubRecord(this.#files.paths);
    this.#member.disk.lastScrubMs = record.completedMs;
    const watching = [this.#watchTables(), this.#schedule(record)];
    Promise.all(watching).catch((error: unknown) => this.#warn(error));
  }

  stop(): void {
    this.#stopped.abort();
  }

  scrub(): Promise<ScrubFinding[]> {
    this.#requested ??= this.#run({ from: START, pause: this.#pacer(0) }).finally(() => {
      this.#requested = undefined;
    });
    return this.#requested;
  }

  checkRecords(): Promise<void> {
    this.#checking ??= this.readRecords(CHECK_REST_PARTS)
      .catch((error: unknown) => this.#warn(error))
      .finally(() => {
        this.#checking = undefined;
      });
    return this.#checking;
  }

  /** Resolves also when it finds damage, which the store reports itself. */
  readRecords(restParts: number): Promise<void> {
    return this.#verifyRecords({ from: START, pause: this.#pacer(restParts) });
  }

  async #watchTables(): Promise<void> {
    // The first round does not rest: RocksDB has just verified these bytes, and they are cached.
    for (let restParts = 0; ; restParts = CHECK_REST_PARTS) {
      const { path } = this.#files.backend.liveGeneration;
      // The generation may be replaced meanwhile.
      await this.#tails.refresh(path, this.#pacer(restParts)).catch(() => undefined);
      await this.#sleep(SCRUB_LOOK_MS);
    }
  }

  async #schedule(unfinished: Place): Promise<void> {
    const { disk, config } = this.#member;
    const { scrubIntervalMs: intervalMs } = config.disk;
    for (let from = unfinished; intervalMs > 0; from = START) {
      await this.#sleep(Math.min(intervalMs, SCRUB_DELAY_MS));
      // The wall clock may have been set back.
      while (from.part === '' && Math.abs(SYSTEM_CLOCK.wallMs() - disk.lastScrubMs) < intervalMs) {
        await this.#sleep(SCRUB_LOOK_MS);
      }
      if (from.part !== '')
        this.#logger.info('resuming the scrub', { part: from.part, position: from.position });
      let savedMs = Number.NEGATIVE_INFINITY;
      const onProgress = (place: Place): void => {
        if (SYSTEM_CLOCK.monotonicMs() - savedMs < SCRUB_SAVE_MS) return;
        savedMs = SYSTEM_CLOCK.monotonicMs();
        this.#save(place);
      };
      const pass = { from, pause: this.#pacer(SCRUB_REST_PARTS), onProgress };
      await this.#run(pass).catch((error: unknown) => this.#warn(error));
    }
  }

  async #run(pass: Pass): Promise<ScrubFinding[]> {
    const { disk } = this.#member;
    const startMs = SYSTEM_CLOCK.monotonicMs();
    await this.#verifyRecords(pass);
    if (disk.damage !== '') return [{ damage: disk.damage, repaired: false }];
    const findings = await this.#verifyFiles(pass);
    disk.fileDamage = findings.find(({ repaired }) => !repaired)?.damage ?? '';
    if (disk.fileDamage !== '') return findings;
    disk.lastScrubMs = Math.floor(SYSTEM_CLOCK.wallMs());
    this.#save(START);
    await this.#saving;
    const took = `${(SYSTEM_CLOCK.monotonicMs() - startMs).toFixed(0)}ms`;
    this.#logger.info('finished the scrub', { took, 'repaired-files': findings.length });
    return findings;
  }

  async #verifyRecords({ from, pause, onProgress }: Pass): Promise<void> {
    const { disk } = this.#member;
    try {
      for (const part of COLUMNS.slice(Math.max(0, PARTS.indexOf(from.part)))) {
        await pause();
        const start = Buffer.from(part === from.part ? from.position : '', 'hex');
        for await (const key of verifyRecords(this.#files.backend, part, start)) {
          onProgress?.({ part, position: Buffer.from(key).toString('hex') });
          await pause();
        }
      }
    } catch (error) {
      if (disk.damage === '') throw error;
    }
  }

  async #verifyFiles({ from, pause, onProgress }: Pass): Promise<ScrubFinding[]> {
    const findings: ScrubFinding[] = [];
    // A flipped bit there would pass for a newer format at the next start.
    await recordFormat(this.#files.paths.rocks, this.#logger);
    for (const check of await listFileChecks(this.#member, this.#files, this.#tails)) {
      if (from.part === 'files' && check.path < from.position) continue;
      if (findings.length === 0) onProgress?.({ part: 'files', position: check.path });
      const problem = await check.verify(pause).catch((error: unknown) => {
        if (codeOf(error) === 'EIO' || !check.isInUse()) return messageOf(error);
        throw error;
      });
      await pause();
      if (problem === undefined || !check.isInUse()) continue;
      const damage = `${check.path}: ${problem}`;
      this.#logger.error('found a damaged file', { damage });
      findings.push({ damage, repaired: await this.#rewrite(check, damage) });
    }
    return findings;
  }

  async #rewrite(check: FileCheck, damage: string): Promise<boolean> {
    const { disk, config } = this.#member;
    if (config.disk.repair === 'off') return false;
    try {
      await check.rewrite();
      const timeMs = Math.floor(SYSTEM_CLOCK.wallMs());
      disk.lastRepair = { timeMs, damage };
      updateRepairRecord(this.#files.paths, { repairedMs: timeMs, repaired: damage });
      this.#logger.info('replaced the damaged file', { path: check.path });
      return true;
    } catch (error) {
      this.#logger.error('failed to replace the damaged file', { path: check.path, error });
      if (error instanceof StoreFatalError) this.#member.host.onFatal(error);
      return false;
    }
  }

  /** Returns a function that rests `restParts` times as long as the work since its last call. */
  #pacer(restParts: number): () => Promise<void> {
    let sinceMs = SYSTEM_CLOCK.monotonicMs();
    return async () => {
      const restMs = restParts * (SYSTEM_CLOCK.monotonicMs() - sinceMs);
      await (restMs === 0 ? nextTurn() : this.#sleep(Math.min(restMs, SCRUB_REST_MS_MAX)));
      this.#stopped.signal.throwIfAborted();
      sinceMs = SYSTEM_CLOCK.monotonicMs();
    };
  }

  #sleep(delayMs: number): Promise<void> {
    return sleep(delayMs, undefined, { signal: this.#stopped.signal });
  }

  #save(place: Place): void {
    const record = { ...place, completedMs: this.#member.disk.lastScrubMs };
    this.#saving = this.#saving
      .then(() => writeScrubRecord(this.#files.paths, record))
      .catch((error: unknown) => this.#warn(error));
  }

  #warn(error: unknown): void {
    if (!this.#stopped.signal.aborted) this.#logger.warn('failed to scrub', { error });
  }
}
