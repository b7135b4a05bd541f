// Keeps the hashes of simple tokens in a file, so that they survive a restart. The file is of one
// auth revision, and is rewritten when that changes. Losing it only makes clients log in again, so
// nothing waits for it, and a failed write is not fatal.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { AccessRules } from '../auth/types.ts';
import {
  JOURNAL_PAUSE_MS,
  JOURNAL_RETRY_MS,
  JOURNAL_SPARE_RECORDS,
  JOURNAL_TOKENS_PER_MS,
} from './limits.ts';
import type { SimpleTokens } from './simple-tokens.ts';
import { decodeTables, encodeTable, type TableHead, type TokenRecord } from './token-table.ts';

export interface JournalFile {
  /** Empty if there is no file. */
  read(): Promise<string>;
  replace(text: string): Promise<void>;
  append(text: string): Promise<void>;
  remove(): Promise<void>;
}

export interface JournalDeps {
  readonly tokens: SimpleTokens;
  readonly rules: Pick<AccessRules, 'isEnabled' | 'revision'>;
  readonly clusterId: bigint;
  readonly file: JournalFile;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

export class TokenJournal {
  readonly #deps: JournalDeps;
  /** The revision of the file; 'none' without one, and 'unknown' if it has to be replaced. */
  #revision: number | 'none' | 'unknown' = 'none';
  #loadedRevision = 0;
  #appendedCount = 0;
  #isRunning = false;
  #isDue = false;
  /** A write or the pause after it is under way. */
  #isBusy = false;
  #hasFailed = false;
  #writing: Promise<unknown> = Promise.resolve();

  constructor(deps: JournalDeps) {
    this.#deps = deps;
  }

  /**
   * Call it before the log is applied. A file that is older than the store may have revoked tokens.
   * One that is newer has none: the member applies the entries in between before it serves.
   */
  async load(isSameHistory: boolean): Promise<void> {
    const { tokens, rules, file, clock, logger } = this.#deps;
    try {
      const text = await file.read();
      if (text === '') return;
      this.#revision = 'unknown';
      const tables = decodeTables(text, tokens.ttlMs);
      if (isSameHistory && rules.isEnabled && tables.every((table) => this.#isUsable(table))) {
        // In one merge, which orders them by use. A later record replaces an earlier one.
        const latest = new Map<string, TokenRecord>();
        for (const { records, wallMs } of tables) {
          const ageMs = Math.max(0, clock.wallMs() - wallMs);
          for (const one of records) latest.set(one.hash, { ...one, idleMs: one.idleMs + ageMs });
        }
        tokens.merge([...latest.values()], 0, true);
        this.#loadedRevision = tables[0]?.revision ?? this.#loadedRevision;
      } else await file.remove();
    } catch (error) {
      this.#revision = 'unknown';
      logger.warn('failed to read the saved tokens', { error: messageOf(error) });
    }
  }

  /** Under a clock that is behind, the downtime is unknown. */
  #isUsable({ cluster, revision, wallMs }: TableHead): boolean {
    const { tokens, rules, clusterId, clock } = this.#deps;
    const isOwn = cluster === clusterId.toString(16) && revision >= rules.revision;
    return isOwn && wallMs <= clock.wallMs() + tokens.lagMs;
  }

  /** Call it once the member has applied its log. */
  start(): void {
    // The store and the log were put back to an earlier state.
    if (this.#deps.rules.revision < this.#loadedRevision) this.#deps.tokens.clear();
    this.#isRunning = true;
    this.#deps.tokens.onChanged = () => this.#plan();
    this.#plan();
  }

  /** Writes the exact times of the last uses. */
  async stop(): Promise<void> {
    if (!this.#isRunning) return;
    await this.halt();
    if (this.#revision !== 'none') this.#revision = 'unknown';
    await this.#write();
  }

  async halt(): Promise<void> {
    this.#isRunning = false;
    await this.#writing;
  }

  #plan(): void {
    this.#isDue = true;
    if (this.#isBusy) return;
    this.#isBusy = true;
    // Not in the middle of an entry, where tokens and revision do not match.
    this.#deps.scheduler.soon(() => this.#run());
  }

  #run(): void {
    this.#isBusy = this.#isDue && this.#isRunning;
    if (!this.#isBusy) return;
    this.#isDue = false;
    this.#writing = this.#write().then((pauseMs) => {
      if (this.#isRunning) this.#deps.scheduler.after(pauseMs, () => this.#run());
    });
  }

  /** Resolves with the pause before the next write. */
  async #write(): Promise<number> {
    try {
      const count = await this.#update();
      this.#hasFailed = false;
      return JOURNAL_PAUSE_MS + count / JOURNAL_TOKENS_PER_MS;
    } catch (error) {
      if (!this.#hasFailed) {
        this.#deps.logger.warn(
          'failed to save tokens; clients may have to log in after a restart',
          {
            error: messageOf(error),
          },
        );
      }
      this.#hasFailed = true;
      this.#revision = 'unknown';
      this.#isDue = true;
      return JOURNAL_RETRY_MS;
    }
  }

  /** Resolves with the number of tokens written. */
  async #update(): Promise<number> {
    const { tokens, rules, file } = this.#deps;
    const unsaved = tokens.takeUnsaved();
    if (!rules.isEnabled) {
      if (this.#revision !== 'none') await file.remove();
      this.#revision = 'none';
      return 0;
    }
    this.#appendedCount += unsaved.length;
    const isShort = this.#appendedCount <= 2 * tokens.count + JOURNAL_SPARE_RECORDS;
    if (this.#revision === rules.revision && isShort) {
      if (unsaved.length > 0) await file.append(this.#encode(unsaved));
      return unsaved.length;
    }
    const records = tokens.records();
    this.#revision = rules.revision;
    this.#appendedCount = 0;
    await file.replace(this.#encode(records));
    return records.length;
  }

  #encode(records: readonly TokenRecord[]): string {
    const { tokens, rules, clusterId, clock } = this.#deps;
    const head = {
      cluster: clusterId.toString(16),
      revision: rules.revision,
      index: 0,
      ttlMs: tokens.ttlMs,
      wallMs: clock.wallMs(),
    };
    return encodeTable(head, records);
  }
}
