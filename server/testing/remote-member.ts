// Controls a member in a worker thread or child process. Sends commands to remote-main.ts and
// receives results and log lines.
import { fork } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { LogFields, Logger } from '../../lib/base/logger.ts';
import type { MemberControl } from './local-member.ts';

export interface Order {
  readonly id: number;
  readonly method: keyof MemberControl;
  readonly args: readonly unknown[];
}

export type Report =
  | { readonly kind: 'result'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'error'; readonly id: number; readonly name: string; readonly message: string }
  | {
      readonly kind: 'log';
      readonly level: keyof Logger;
      readonly message: string;
      readonly fields: LogFields;
    };

/** The common interface of workers and child processes. */
interface Remote {
  readonly events: EventEmitter;
  send(order: Order): void;
  end(): void;
}

interface Waiter {
  resolve(value: unknown): void;
  reject(error: Error): void;
}

export function remoteMember(isolation: 'worker' | 'process', logger: Logger): MemberControl {
  const channel = new Channel(startRemote(isolation), logger);
  return {
    start: channel.caller('start'),
    kill: channel.caller('kill'),
    whenReady: channel.caller('whenReady'),
    view: channel.caller('view'),
    campaign: channel.caller('campaign'),
    cutOff: channel.caller('cutOff'),
    advance: channel.caller('advance'),
    expireLeases: channel.caller('expireLeases'),
    erase: channel.caller('erase'),
    failNext: channel.caller('failNext'),
    delay: channel.caller('delay'),
    clearFaults: channel.caller('clearFaults'),
    close: () => channel.close(),
  };
}

/** The test's own options of node, such as --inspect or --test, are not passed on. */
function startRemote(isolation: 'worker' | 'process'): Remote {
  const extension = extname(fileURLToPath(import.meta.url));
  const script = fileURLToPath(new URL(`./remote-main${extension}`, import.meta.url));
  if (isolation === 'worker') {
    const worker = new Worker(script, { execArgv: [] });
    return {
      events: worker,
      send: (order) => worker.postMessage(order),
      end: () => void worker.terminate(),
    };
  }
  const child = fork(script, [], { execArgv: [], stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  return { events: child, send: (order) => child.send(order), end: () => child.kill('SIGKILL') };
}

class Channel {
  readonly #remote: Remote;
  readonly #waiters: Map<number, Waiter> = new Map();
  readonly #ended: Promise<void>;
  #failure: Error | undefined = undefined;
  #lastId = 0;

  constructor(remote: Remote, logger: Logger) {
    this.#remote = remote;
    remote.events.on('message', (report: Report) => {
      if (report.kind === 'log') logger[report.level](report.message, report.fields);
      else this.#settle(report);
    });
    this.#ended = new Promise<Error>((resolve) => {
      remote.events.on('error', resolve);
      remote.events.on('exit', () =>
        resolve(new Error("the member's worker or process has exited")),
      );
    }).then((failure) => {
      this.#failure = failure;
      for (const { reject } of this.#waiters.values()) reject(failure);
    });
  }

  caller<Method extends keyof MemberControl>(method: Method): MemberControl[Method] {
    return ((...args: unknown[]) => this.#call(method, args)) as MemberControl[Method];
  }

  async close(): Promise<void> {
    // Not every runtime closes the sockets of a worker that is terminated.
    await this.#call('close', []).catch(() => undefined);
    this.#remote.end();
    await this.#ended;
  }

  #call(method: keyof MemberControl, args: readonly unknown[]): Promise<unknown> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#waiters.set(id, { resolve, reject });
      this.#remote.send({ id, method, args });
    });
  }

  #settle(report: Exclude<Report, { kind: 'log' }>): void {
    const waiter = this.#waiters.get(report.id);
    this.#waiters.delete(report.id);
    if (report.kind === 'result') waiter?.resolve(report.value);
    else if (report.name === 'RangeError') waiter?.reject(new RangeError(report.message));
    else waiter?.reject(Object.assign(new Error(report.message), { name: report.name }));
  }
}
