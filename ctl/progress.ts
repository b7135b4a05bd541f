// Reports the progress of long operations, as an updating line on a terminal or as periodic log
// lines. It writes to standard error, so that standard output contains only results.

import { logLine } from '../lib/command-line/log-line.ts';
import { writeError } from '../lib/process/output.ts';
import { PROGRESS_LINE_MS, PROGRESS_LOG_MS } from './limits.ts';
import { humanSize } from './print/go-text.ts';

/** An operation's progress and elapsed time. */
export interface Stage {
  readonly done: number;
  /** 0 if unknown. */
  readonly total: number;
  readonly elapsedMs: number;
  readonly unit: 'bytes' | 'keys';
}

/** "12 MB of 30 MB, 4.1 MB/s, 5s left"; what is not known is left out. */
export function stageText({ done, total, elapsedMs, unit }: Stage): string {
  const show = (count: number): string =>
    unit === 'bytes' ? humanSize(count) : String(Math.round(count));
  const perSecond = elapsedMs > 0 ? (done * 1000) / elapsedMs : 0;
  const parts = [total > 0 ? `${show(done)} of ${show(total)}` : show(done)];
  if (unit === 'keys') parts[0] += ' keys';
  if (perSecond > 0) parts.push(`${show(perSecond)}/s`);
  if (perSecond > 0 && total > done) parts.push(`${Math.ceil((total - done) / perSecond)}s left`);
  return parts.join(', ');
}

export class Progress {
  /** Only one long operation runs at a time. */
  static #current: Progress | undefined = undefined;

  readonly #what: string;
  readonly #unit: Stage['unit'];
  readonly #startMs: number = performance.now();
  readonly #isTerminal: boolean = process.stderr.isTTY;
  readonly #timer: NodeJS.Timeout;
  #done = 0;
  #total = 0;

  /** `what` describes the operation, such as "saving a snapshot". */
  constructor(what: string, unit: Stage['unit']) {
    this.#what = what;
    this.#unit = unit;
    const intervalMs = this.#isTerminal ? PROGRESS_LINE_MS : PROGRESS_LOG_MS;
    this.#timer = setInterval(() => this.#tell(), intervalMs);
    Progress.#current = this;
  }

  /** The current operation, if any. */
  static get now(): (Stage & { readonly what: string }) | undefined {
    const current = Progress.#current;
    return current && { what: current.#what, ...current.#stage() };
  }

  add(count: number): void {
    this.#done += count;
  }

  expect(total: number): void {
    this.#total = total;
  }

  end(): void {
    clearInterval(this.#timer);
    Progress.#current = undefined;
    if (this.#isTerminal) writeError('\r\u001b[K');
  }

  [Symbol.dispose](): void {
    this.end();
  }

  #stage(): Stage {
    const elapsedMs = performance.now() - this.#startMs;
    return { done: this.#done, total: this.#total, elapsedMs, unit: this.#unit };
  }

  #tell(): void {
    const text = stageText(this.#stage());
    if (this.#isTerminal) writeError(`\r\u001b[K${this.#what}: ${text}`);
    else logLine('info', this.#what, { progress: text });
  }
}
