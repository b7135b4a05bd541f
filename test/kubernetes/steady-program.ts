// A program that must not notice anything: it writes, watches what it writes, and books each
// call that fails. One of its clients lasts, as that of a server does; others are new for each
// write, with the files of the moment, so that every step meets new connections as well as old.
import { setTimeout as pause } from 'node:timers/promises';
import { EtcdClient } from '../../client/client.ts';
import type { TlsOptions } from '../../client/tls.ts';
import type { Watcher } from '../../client/watch.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { NotConverged } from '../support/failure.ts';
import { patience } from '../support/until.ts';

const PREFIX = 'steady/';
const WRITE_MS = 250;
const CALL_TIMEOUT_MS = 5_000;
const FAILURES_SHOWN = 5;

export interface Access {
  readonly urls: readonly string[];
  /** Undefined for plain text. */
  readonly tls: TlsOptions | undefined;
}

interface Lasting {
  readonly client: EtcdClient;
  readonly watcher: Watcher;
  readonly watched: Promise<void>;
  readonly isSecure: boolean;
}

export class SteadyProgram {
  readonly #failures: string[];
  #written: number;
  /** Revisions: a watch that takes the place of another begins at the beginning. */
  readonly #seen: Set<number>;
  #firstRevision: number;
  /** Where members are now, and what they are called with. */
  readonly #access: () => Promise<Access>;
  /** Members are restarted: not to reach one of them is nothing, not to be served is. */
  readonly #isRolled: boolean;
  readonly #stopping: AbortController;
  #running: Promise<unknown>;
  #isRestartDue = false;

  constructor(access: () => Promise<Access>, isRolled = false) {
    this.#failures = [];
    this.#written = 0;
    this.#seen = new Set();
    this.#firstRevision = 0;
    this.#access = access;
    this.#isRolled = isRolled;
    this.#stopping = new AbortController();
    this.#running = Promise.resolve();
  }

  async start(): Promise<void> {
    const first = await this.#last(await this.#access());
    this.#running = this.#run(first).catch((error: unknown) => {
      this.#failures.push(messageOf(error));
    });
  }

  /** Replaces the lasting client with one that has the files of the moment. */
  restart(): void {
    this.#isRestartDue = true;
  }

  /** Resolves with what it has done. Throws when it has noticed something. */
  async stop(): Promise<string> {
    this.#stopping.abort();
    await this.#running;
    const [failures, seen, written] = [this.#failures, this.#seen.size, this.#written];
    const first = failures.slice(0, FAILURES_SHOWN).join('; ');
    if (failures.length > 0) throw new Error(`${failures.length} calls failed: ${first}`);
    if (seen !== written) throw new NotConverged(`${written} were written, ${seen} seen`);
    return `${written} writes and their events without a failed call`;
  }

  async #run(first: Lasting): Promise<void> {
    let lasting = first;
    for (let turn = 0; !this.#stopping.signal.aborted; turn++) {
      const access = await this.#access();
      if (this.#isRestartDue || lasting.isSecure !== (access.tls !== undefined)) {
        this.#isRestartDue = false;
        // As a program does that is rolled out anew: the next one stands before the last one goes.
        const next = await this.#last(access);
        await this.#end(lasting);
        lasting = next;
      }
      // A member that was restarted has another address here; elsewhere its name would stay.
      lasting.client.setEndpoints(access.urls);
      const at = turn % access.urls.length;
      const urls = [...access.urls.slice(at), ...access.urls.slice(0, at)];
      const passing = this.#client({ ...access, urls: this.#isRolled ? urls : urls.slice(0, 1) });
      await Promise.all([
        this.#put(lasting.client, `the lasting client, write ${turn}`),
        this.#put(passing, `a new client of ${urls[0]}, write ${turn}`),
      ]);
      passing.close();
      await pause(WRITE_MS);
    }
    const endMs = performance.now() + CALL_TIMEOUT_MS * patience();
    while (this.#seen.size < this.#written && performance.now() < endMs) await pause(50);
    await this.#end(lasting);
  }

  async #last(access: Access): Promise<Lasting> {
    const client = this.#client(access);
    const watcher = client.watches.open(PREFIX, {
      prefix: true,
      startRevision: this.#firstRevision,
    });
    const { header } = await watcher.whenCreated();
    if (this.#firstRevision === 0) this.#firstRevision = (header?.revision ?? 0) + 1;
    const watched = this.#watch(watcher);
    return { client, watcher, watched, isSecure: access.tls !== undefined };
  }

  async #end({ client, watcher, watched }: Lasting): Promise<void> {
    await watcher.cancel();
    await watched;
    client.close();
  }

  async #watch(watcher: Watcher): Promise<void> {
    try {
      for await (const { events } of watcher) {
        for (const { kv } of events) this.#seen.add(kv?.modRevision ?? 0);
      }
    } catch (error) {
      this.#failures.push(`the watch ended: ${messageOf(error)}`);
    }
  }

  async #put(client: EtcdClient, what: string): Promise<void> {
    try {
      const signal = AbortSignal.timeout(Math.ceil(CALL_TIMEOUT_MS * patience()));
      await client.kv.put(`${PREFIX}${this.#written}`, what, { signal });
      this.#written += 1;
    } catch (error) {
      this.#failures.push(`${what}: ${messageOf(error)}`);
    }
  }

  #client({ urls, tls }: Access): EtcdClient {
    return new EtcdClient({
      endpoints: urls,
      ...(tls === undefined ? {} : { tls }),
      onDialFailure: ({ endpoint, message }) => {
        if (!this.#isRolled) this.#failures.push(`${endpoint}: ${message}`);
      },
    });
  }
}
