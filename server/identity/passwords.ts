// Hashes and verifies passwords. Each takes about 0.1 s of CPU by design, so a few run at a time on
// other threads. Clients are served round-robin, so a flood of logins delays only its sender. etcd
// does not limit concurrency.

import { cpuUsage } from 'node:process';
import { EtcdError } from '../../lib/base/errors.ts';
import { FairQueue } from '../../lib/base/fair-queue.ts';
import { asError } from '../../lib/base/message-of.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { type Bcrypt, loadBcrypt } from './bcrypt.ts';
import { PASSWORD_BYTES_MAX, PASSWORDS_WAITING_MAX } from './limits.ts';

/** The client that requested a password job. */
export interface PasswordClient {
  /** Clients with the same name share a turn. */
  readonly name: string;
  /** The user logging in. Users of one client name are also served round-robin. */
  readonly user?: string;
  /** True once the client no longer waits for the result. */
  readonly finished: boolean;
  /** Is told the time of the job, without that of waiting for its turn. */
  addWork?(tookMs: number): void;
}

interface Job {
  readonly client: PasswordClient;
  /** Returns a callback that delivers the result. */
  readonly work: (bcrypt: Bcrypt) => Promise<() => void>;
  readonly fail: (error: Error) => void;
}

export interface PasswordOptions {
  /** --bcrypt-cost */
  readonly cost: number;
  /** Passwords that are worked on at once. */
  readonly threadCount: number;
}

export class Passwords {
  readonly #options: PasswordOptions;
  readonly #load: () => Promise<Bcrypt>;
  /** Queues by client name. The first is served next. */
  readonly #jobsOf: Map<string, FairQueue<Job>> = new Map();
  #waitingCount = 0;
  #runningCount = 0;

  constructor(options: PasswordOptions, load: () => Promise<Bcrypt> = loadBcrypt) {
    this.#options = options;
    this.#load = load;
  }

  /** etcd: golang.org/x/crypto/bcrypt ErrPasswordTooLong. */
  checkLength(password: string): void {
    if (Buffer.byteLength(password) <= PASSWORD_BYTES_MAX) return;
    throw new Error(`bcrypt: password length exceeds ${PASSWORD_BYTES_MAX} bytes`);
  }

  /** The text that the store keeps, in the form that Go writes. */
  hash(client: PasswordClient, password: string, done: (result: string | Error) => void): void {
    this.#add({
      client,
      fail: done,
      work: async (bcrypt) => {
        const salt = await bcrypt.genSalt(this.#options.cost, 'a');
        const hash = await bcrypt.hash(password, salt);
        return () => done(hash);
      },
    });
  }

  /** Whether the password is the one of the hash. */
  verify(
    client: PasswordClient,
    { password, hash }: { readonly password: string; readonly hash: string },
    done: (result: boolean | Error) => void,
  ): void {
    this.#add({
      client,
      fail: done,
      work: async (bcrypt) => {
        const isRight = await bcrypt.compare(password, hash);
        return () => done(isRight);
      },
    });
  }

  #add(job: Job): void {
    const { name, user } = job.client;
    const jobs = this.#jobsOf.get(name) ?? new FairQueue();
    this.#jobsOf.set(name, jobs);
    jobs.push(user, job);
    if (++this.#waitingCount > PASSWORDS_WAITING_MAX) this.#evict();
    this.#runNext();
  }

  /** A full queue refuses the client that fills it, not the one that comes next. */
  #evict(): void {
    const [name, jobs] = [...this.#jobsOf].reduce((a, b) => (b[1].size > a[1].size ? b : a));
    if (jobs.size === 1) this.#jobsOf.delete(name);
    this.#waitingCount--;
    jobs.evict()?.fail(new EtcdError('tooManyRequests'));
  }

  #runNext(): void {
    while (this.#runningCount < this.#options.threadCount) {
      const job = this.#take();
      if (job === undefined) return;
      if (job.client.finished) continue;
      this.#runningCount++;
      void this.#run(job);
    }
  }

  async #run(job: Job): Promise<void> {
    const answer = await this.#load()
      .then(async (bcrypt) => {
        const startMs = SYSTEM_CLOCK.monotonicMs();
        const usageBefore = cpuUsage();
        const deliver = await job.work(bcrypt);
        // Waiting for a processor is not work, so the process's own time is a second bound.
        const { user, system } = cpuUsage(usageBefore);
        const tookMs = SYSTEM_CLOCK.monotonicMs() - startMs;
        job.client.addWork?.(Math.min(tookMs, (user + system) / 1000));
        return deliver;
      })
      .catch((error: unknown) => () => job.fail(asError(error)));
    this.#runningCount--;
    this.#runNext();
    answer();
  }

  /** Takes the next client's oldest job and moves that client to the back. */
  #take(): Job | undefined {
    const [first] = this.#jobsOf;
    if (first === undefined) return undefined;
    const [name, jobs] = first;
    this.#jobsOf.delete(name);
    const job = jobs.shift();
    if (jobs.size > 0) this.#jobsOf.set(name, jobs);
    this.#waitingCount--;
    return job;
  }
}
