// One machine of the manual, with root's shell on it: variables, functions and the working
// directory carry over from one command to the next.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { lastLines } from '../support/attempt.ts';
import { inTime, invariant } from '../support/failure.ts';
import { run } from '../support/run.ts';
import { until } from '../support/until.ts';
import { type Block, commandsOf, placeOf } from './blocks.ts';
import type { Site } from './site.ts';

/** The loop that erases a value starts etcdctl 330 times, which takes minutes on a busy machine. */
const COMMAND_MS = 600_000;
const RETRY_MS = 60_000;
/** The only refusals for which the manual says "wait and retry". */
const WAIT_AND_RETRY = /unhealthy cluster|learner member which is in sync with leader/;
/** These keep a terminal for themselves. */
const SERVER = /^(?:bin\/)?etcd(?! --version)(?: |$)|npm (?:start|run cluster)/;
const SERVING = /ready to (?:serve|proxy) client requests|started gRPC proxy/;

/** What the block prints, or a function that throws unless the block had its effect. */
export type Outcome = RegExp | ((output: string) => unknown);
/** What a reader puts in place of a placeholder. Functions get the block's output so far. */
export type Fill = Readonly<
  Record<string, string | ((output: string) => string | Promise<string>)>
>;

export class Machine {
  readonly number: number;
  readonly #site: Site;
  readonly #pid: number;

  constructor(site: Site, number: number, pid: number) {
    this.number = number;
    this.#site = site;
    this.#pid = pid;
  }

  /** Its file system, as the test sees it. */
  get root(): string {
    return `/proc/${this.#pid}/root`;
  }

  get endpoint(): string {
    return `10.0.0.${this.number}:2379`;
  }

  /** Of the server that was started last. */
  get log(): string {
    const path = join(this.#site.folder, `machine${this.number}/run/etcd.log`);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  /** Types the block's commands. Each must succeed. */
  async follow(block: Block, outcome: Outcome, fill: Fill = {}): Promise<string> {
    let output = '';
    try {
      for (let command of commandsOf(block)) {
        for (const [mark, value] of Object.entries(fill)) {
          if (!command.includes(mark)) continue;
          command = command.replaceAll(
            mark,
            typeof value === 'string' ? value : await value(output),
          );
        }
        const isOwn = /--name infra1/.test(command);
        output += await this.type(isOwn ? this.own(command) : command);
      }
      if (outcome instanceof RegExp) invariant(outcome.test(output), `no ${outcome} in\n${output}`);
      else await outcome(output);
    } catch (cause) {
      throw new Error(`${placeOf(block)} on machine ${this.number}: ${cause}`, { cause });
    }
    this.#site.followed.add(block);
    return output;
  }

  /** Saves a configuration example, by default under the path in its first line. */
  async save(block: Block, path = /^# (\/\S+)/.exec(block.text)?.[1] ?? ''): Promise<void> {
    await this.write(path, block.text);
    this.#site.followed.add(block);
  }

  async write(path: string, text: string): Promise<void> {
    await this.sh(`cat > '${path}'`, this.#site.withScheme(text));
  }

  /** Pages show the first member. It becomes this one, except in the list of all members. */
  own(text: string): string {
    return text
      .replace(/infra1(?!=)/g, `infra${this.number}`)
      .replace(/(?<!infra1=https?:\/\/)10\.0\.0\.1:/g, `10.0.0.${this.number}:`);
  }

  /** One command. Servers are left running; other background commands write to /run/jobs.log. */
  async type(printed: string): Promise<string> {
    const command = this.#site.withScheme(printed).replace(/ &$/, '');
    if (SERVER.test(command)) return await this.#serve(command);
    if (printed.endsWith(' &')) return await this.sh(`${command} >>/run/jobs.log 2>&1 &`);
    const endMs = performance.now() + RETRY_MS;
    for (;;) {
      try {
        return await this.sh(command);
      } catch (error) {
        const mayRetry = command.includes('etcdctl member') && WAIT_AND_RETRY.test(String(error));
        if (!mayRetry || performance.now() > endMs) throw error;
        await pause(1000);
      }
    }
  }

  /** Returns both outputs. A failure before `&&` or in a pipe is an error too. */
  async sh(command: string, input = ''): Promise<string> {
    appendFileSync(
      join(this.#site.folder, 'commands.log'),
      `${new Date().toISOString()} ${this.number}: ${command}\n`,
    );
    const script = `exec 2>&1; set -aeo pipefail; cd; [ ! -f /run/shell ] || . /run/shell
${command}
(exit $?)
{ export -p; declare -f; echo "cd '$PWD'"; } >/run/shell.$$; mv /run/shell.$$ /run/shell`;
    const { code, stdout, stderr, timedOut } = await run(
      'nsenter',
      [`--target=${this.#pid}`, '--net', '--mount', 'bash', '--norc', '-c', script],
      { env: this.#site.environment, timeoutMs: COMMAND_MS, input },
    );
    inTime(!timedOut, `${command}\ndid not end:\n${stdout}`);
    if (code !== 0) throw new Error(`${command}\nexited with ${code}:\n${stdout}${stderr}`);
    return stdout;
  }

  async #serve(command: string): Promise<string> {
    const last = command.replace(/^(.* && )?/, '$1exec ');
    await this.sh(`rm -f /run/etcd.log; (${last}) >/run/etcd.log 2>&1 & echo $! >/run/etcd.pid`);
    const serves = async (): Promise<boolean> => {
      if (SERVING.test(this.log)) return true;
      invariant(await this.isActive(), `${command}\nended:\n${lastLines(this.log, 4)}`);
      return await pause(200, false);
    };
    await until(command, serves, COMMAND_MS);
    return this.log;
  }

  async isActive(): Promise<boolean> {
    return (await this.sh('systemctl is-active etcd || echo no')) === '';
  }
}
