// A single member for tests of the programs that talk to it. It runs from the current sources, on
// free ports and a temporary directory. With TEST_SERVER=memory it is etcd-ts/testing instead.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestEtcd } from '../../server/testing/types.ts';
import { freePort } from './free-ports.ts';
import { MemberProcess } from './member-process.ts';
import { PROGRAMS } from './programs.ts';

export const SERVER_MAIN: string = PROGRAMS.etcd;

/** For clients whose calls have an answer: they get it, however busy the machine is. */
export const PATIENT = { dialTimeoutMs: 120_000, requestTimeoutMs: 120_000 } as const;

/** A single member. */
export class ServerProcess {
  readonly clientPort: number;
  readonly peerPort: number;
  readonly dataDir: string;
  readonly #flags: readonly string[];
  readonly #scheme: 'http' | 'https';
  #process: MemberProcess | undefined = undefined;
  #inMemory: TestEtcd | undefined = undefined;

  private constructor(
    clientPort: number,
    peerPort: number,
    flags: readonly string[],
    scheme: 'http' | 'https',
  ) {
    this.clientPort = clientPort;
    this.peerPort = peerPort;
    this.dataDir = mkdtempSync(join(tmpdir(), 'etcd-ts-server-'));
    this.#flags = flags;
    this.#scheme = scheme;
  }

  /** Resolves when the member serves clients; `scheme` is that of the client port. */
  static async start(
    flags: readonly string[] = [],
    scheme: 'http' | 'https' = 'http',
  ): Promise<ServerProcess> {
    const member = await ServerProcess.prepare(flags, scheme);
    try {
      await member.restart();
    } catch (error) {
      await member.remove();
      throw error;
    }
    return member;
  }

  /** A member with ports and an empty data directory, to be started with `restart`. */
  static async prepare(
    flags: readonly string[] = [],
    scheme: 'http' | 'https' = 'http',
  ): Promise<ServerProcess> {
    return new ServerProcess(await freePort(), await freePort(), flags, scheme);
  }

  /** host:port, as users write it. */
  get endpoint(): string {
    return `127.0.0.1:${this.clientPort}`;
  }

  /** What the member wrote since it was last started. */
  get output(): string {
    return this.#process?.log ?? '';
  }

  /** Starts the member again on its data and its ports. */
  async restart(env: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.kill();
    const client = `${this.#scheme}://127.0.0.1:${this.clientPort}`;
    const peer = `http://127.0.0.1:${this.peerPort}`;
    if (process.env['TEST_SERVER'] === 'memory') return await this.#restartInMemory(client, peer);
    const { dataDir, clientPort, peerPort } = this;
    this.#process = new MemberProcess({
      ...{ dataDir, clientPort, peerPort, env, clientScheme: this.#scheme, args: this.#flags },
      ...{ prefix: [process.execPath], bin: SERVER_MAIN },
    });
    await this.#process.ready();
  }

  /** Ends the process at once, as a crash would. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.#inMemory?.kill();
    await this.#process?.kill(signal);
  }

  async remove(): Promise<void> {
    await this.kill();
    await this.#inMemory?.stop();
    rmSync(this.dataDir, { recursive: true, force: true });
  }

  async #restartInMemory(client: string, peer: string): Promise<void> {
    if (this.#inMemory !== undefined) return await this.#inMemory.restart();
    const { startEtcd } = await import('../../server/testing/index.ts');
    const given = [...this.#flags.join('\n').matchAll(/^--([\w-]+)(?:[=\n](?!--)(.*))?/gm)];
    const flags = Object.fromEntries(given.map(([, name, value]) => [name, value ?? true]));
    const urls = { 'listen-client-urls': client, 'listen-peer-urls': peer };
    this.#inMemory = await startEtcd({ flags: { name: 'default', ...urls, ...flags } });
  }
}
