// Counts the checks of a suite that runs outside vitest: one line per check, then the totals. A
// check whose set-up failed or whose time ran out gets a second try; any other failure is final
// (see failure.ts). What passes the second time is flaky: it counts as passed, is printed with the
// logs of both tries, and belongs in test/flaky.md.

import { printLine } from '../../lib/process/output.ts';
import { attempt, type Check, type Try } from './attempt.ts';
import { kindOf } from './failure.ts';

/**
 * More failures than this are no accidents, and trying all of them again would take the time that
 * other suites need.
 */
const SECOND_TRIES_MAX = 8;

/** Checks that build on each other. */
export type Story = (steps: Tally) => Promise<void>;

export class Tally {
  readonly #suite: string;
  readonly #flaky: string[];
  /** Why checks failed for good. */
  readonly #reasons: string[];
  readonly #errors: unknown[] = [];
  /** Second tries that wait for the end. */
  readonly #waiting: (() => Promise<unknown>)[];
  #secondTriesLeft: number;
  #passed: number;

  constructor(suite: string, secondTriesMax: number = SECOND_TRIES_MAX) {
    this.#suite = suite;
    this.#flaky = [];
    this.#reasons = [];
    this.#waiting = [];
    this.#secondTriesLeft = secondTriesMax;
    this.#passed = 0;
  }

  get failed(): number {
    return this.#reasons.length;
  }

  /** Nothing failed, not even once: no log is worth keeping. */
  get isSpotless(): boolean {
    return this.failed === 0 && this.#flaky.length === 0 && this.#waiting.length === 0;
  }

  pass(name: string, note = ''): void {
    this.#passed += 1;
    printLine(`ok    ${name}${inBrackets(note)}`);
  }

  fail(name: string, reason: string, error?: unknown): void {
    this.#errors.push(error);
    this.#reasons.push(`${name}: ${reason}`);
    printLine(`FAIL  ${name}\n${indented(reason)}`);
  }

  /**
   * Runs one check; what it throws is its failure. A second try follows at once. Resolves whether
   * it passed in the end.
   */
  async run(name: string, check: Check): Promise<boolean> {
    const first = await attempt(check);
    if (!this.#deservesAnother(name, first)) return this.#count(name, first);
    return this.#judge(name, first, await attempt(check));
  }

  /**
   * The same for a check that runs beside others and depends on none of them: its second try waits
   * for `runAgain`, and so has the machine for itself.
   */
  async runBeside(name: string, check: Check): Promise<void> {
    const first = await attempt(check);
    if (!this.#deservesAnother(name, first)) this.#count(name, first);
    else this.#waiting.push(async () => this.#judge(name, first, await attempt(check)));
  }

  /**
   * Checks that build on each other: a second try runs all of them again.
   */
  async tell(name: string, story: Story): Promise<boolean> {
    let steps = new Tally(name, 0);
    const isRight = await this.run(name, async () => {
      steps = new Tally(name, 0);
      await story(steps).catch((error: unknown) => steps.run(name, () => Promise.reject(error)));
      if (steps.failed > 0) throw new AggregateError(steps.#errors, steps.#reasons.join('\n'));
      return `${steps.#passed} steps`;
    });
    this.#passed += steps.#passed;
    return isRight;
  }

  /** Runs what failed beside others once more, one after the other. */
  async runAgain(): Promise<void> {
    for (const retry of this.#waiting.splice(0)) await retry();
  }

  /** Prints the closing lines. A suite that checked nothing has failed. */
  async finish(): Promise<void> {
    await this.runAgain();
    printLine(`${this.#suite}: ${this.#flaky.length} flaky`);
    for (const name of this.#flaky) printLine(`flaky: ${name}`);
    printLine(`${this.#passed} passed, ${this.failed} failed`);
    if (this.failed > 0 || this.#passed === 0) process.exitCode = 1;
  }

  #deservesAnother(name: string, { reason, error }: Try): boolean {
    if (reason === undefined || this.#secondTriesLeft === 0) return false;
    if (kindOf(error) !== 'inconclusive') return false;
    this.#secondTriesLeft -= 1;
    printLine(`again ${name}\n${indented(reason)}`);
    return true;
  }

  #count(name: string, { note, reason, error }: Try): boolean {
    if (reason === undefined) this.pass(name, note);
    else this.fail(name, reason, error);
    return reason === undefined;
  }

  #judge(name: string, first: Try, second: Try): boolean {
    if (second.reason !== undefined) return this.#count(name, second);
    this.#passed += 1;
    this.#flaky.push(name);
    printLine(`flaky  ${name}: it failed, and passed the second time${inBrackets(second.note)}`);
    printLine(indented(`first: ${first.reason}\n${first.log}`));
    printLine(indented(`second: passed\n${second.log}`));
    return true;
  }
}

function inBrackets(note: string): string {
  return note === '' ? '' : `  (${note})`;
}

function indented(text: string): string {
  return text.trimEnd().replaceAll(/^/gm, '      ');
}
