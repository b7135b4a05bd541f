// Runs the `etcd` command with exactly the given arguments, for the gateway, the gRPC proxy and
// discovery. For ordinary members, use ServerProcess or TestCluster.
import { type ChildProcess, spawn } from 'node:child_process';
import { SERVER_MAIN } from './server-process.ts';

/** How a command ended. */
export interface CommandEnd {
  readonly status: number | null;
  readonly output: string;
}

export interface CommandOptions {
  /** For node itself. */
  readonly nodeArgs?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

export class EtcdCommand {
  readonly ended: Promise<CommandEnd>;
  readonly #child: ChildProcess;
  readonly #waiters: Set<() => void>;
  #output: string;

  constructor(args: readonly string[], options: CommandOptions = {}) {
    this.#waiters = new Set();
    this.#output = '';
    this.#child = spawn(process.execPath, [...(options.nodeArgs ?? []), SERVER_MAIN, ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      cwd: options.cwd,
      env: { PATH: process.env['PATH'] ?? '', ...options.env },
    });
    const take = (part: unknown): void => {
      this.#output += String(part);
      for (const check of [...this.#waiters]) check();
    };
    this.#child.stdout?.on('data', take);
    this.#child.stderr?.on('data', take);
    this.ended = new Promise((done) => {
      this.#child.once('close', (status) => {
        done({ status, output: this.#output });
        for (const check of [...this.#waiters]) check();
      });
    });
  }

  /** Both outputs so far. */
  get output(): string {
    return this.#output;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Resolves when the output contains `text`; rejects when the command ends without. */
  whenShown(text: string): Promise<void> {
    return new Promise<void>((done, fail) => {
      const check = (): void => {
        if (this.#output.includes(text)) done();
        else if (this.#child.exitCode !== null || this.#child.signalCode !== null) {
          fail(new Error(`ended without showing ${JSON.stringify(text)}:\n${this.#output}`));
        } else return;
        this.#waiters.delete(check);
      };
      this.#waiters.add(check);
      check();
    });
  }

  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<CommandEnd> {
    this.#child.kill(signal);
    return await this.ended;
  }
}
