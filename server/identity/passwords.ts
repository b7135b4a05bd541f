// Hashes and verifies passwords. Each takes about 0.1 s of CPU by design, so a few run at a time on
// other threads. Clients are served round-robin, so a flood of logins delays only its sender. etcd
// does not limit concurrency.
//
// Logins that wait together with the same password and hash share one check. Each still waits for
// its own turn and a free thread, and only then may use a shared result. Otherwise a guesser could
// test guesses against the logins of others at no cost.

import { hash as digestOf } from 'node:crypto';
import { cpuUsage } from 'node:process';
import { EtcdError } from '../../lib/base/errors.ts';
import { FairQueue } from '../../lib/base/fair-queue.ts';
import { FairShare } from '../../lib/base/fair-share.ts';
import { asError } from '../../lib/base/message-of.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { type Bcrypt, loadBcrypt } from './bcrypt.ts';
import { PASSWORD_BYTES_MAX, PASSWORD_JOB_BYTES, PASSWORD_JOBS_BYTES_MAX } from './limits.ts';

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

/** One run of bcrypt. */
interface Task<T> {
  readonly work: (bcrypt: Bcrypt) => Promise<T>;
  /** Set once the work has begun. */
  result?: Promise<T | Error>;
}

/** A task that is kept for as long as jobs wait for it. */
interface Check extends Task<boolean> {
  jobCount: number;
}

interface Job<T = unknown> {
  readonly client: PasswordClient;
  readonly task: Task<T>;
  /** Is called once; without a result if the client has gone. */
  end(result?: T | Error): void;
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
  /** By a digest of the hash and the password. A new password has a new hash. */
  readonly #checks: Map<string, Check> = new Map();
  readonly #memory: FairShare = new FairShare(PASSWORD_JOBS_BYTES_MAX);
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
    const work = async (bcrypt: Bcrypt): Promise<string> =>
      bcrypt.hash(password, await bcrypt.genSalt(this.#options.cost, 'a'));
    this.#add(client, password, { work }, (result) => {
      if (result !== undefined) done(result);
    });
  }

  /** Whether the password is the one of the hash. */
  verify(
    client: PasswordClient,
    { password, hash }: { readonly password: string; readonly hash: string },
    done: (result: boolean | Error) => void,
  ): void {
    const key = digestOf('sha256', JSON.stringify([hash, password]));
    const work = (bcrypt: Bcrypt): Promise<boolean> => bcrypt.compare(password, hash);
    const check = this.#checks.getOrInsert(key, { work, jobCount: 0 });
    check.jobCount++;
    this.#add(client, password, check, (result) => {
      if (--check.jobCount === 0) this.#checks.delete(key);
      if (result !== undefined) done(result);
    });
  }

  /** Refuses a client that has used up its share of memory, whatever its password. */
  #add<T>(client: PasswordClient, password: string, task: Task<T>, done: Job<T>['end']): void {
    const { name, user } = client;
    const owner = `${name} ${user}`;
    const sizeBytes = PASSWORD_JOB_BYTES + password.length;
    if (!this.#memory.take(owner, sizeBytes)) {
      done(new EtcdError('tooManyRequests'));
      return;
    }
    const end = (result?: T | Error): void => {
      this.#memory.release(owner, sizeBytes);
      done(result);
    };
    this.#jobsOf.getOrInsertComputed(name, () => new FairQueue()).push(user, { client, task, end });
    this.#runNext();
  }

  #runNext(): void {
    while (this.#runningCount < this.#options.threadCount) {
      const job = this.#take();
      if (job === undefined) return;
      if (job.client.finished) job.end();
      else {
        job.task.result ??= this.#run(job);
        void job.task.result.then(job.end);
      }
    }
  }

  async #run({ client, task }: Job): Promise<unknown> {
    this.#runningCount++;
    const result = await this.#load()
      .then(async (bcrypt) => {
        const startMs = SYSTEM_CLOCK.monotonicMs();
        const usageBefore = cpuUsage();
        const value = await task.work(bcrypt);
        // Waiting for a processor is not work, so the process's own time is a second bound.
        const { user, system } = cpuUsage(usageBefore);
        const tookMs = SYSTEM_CLOCK.monotonicMs() - startMs;
        client.addWork?.(Math.min(tookMs, (user + system) / 1000));
        return value;
      })
      .catch(asError);
    this.#runningCount--;
    this.#runNext();
    return result;
  }

  /** Takes the next client's oldest job. That ends the client's turn if the job needs a thread. */
  #take(): Job | undefined {
    const [first] = this.#jobsOf;
    if (first === undefined) return undefined;
    const [name, jobs] = first;
    const next = jobs.first;
    const keepsTurn = next?.task.result !== undefined || next?.client.finished === true;
    const job = jobs.shift(keepsTurn);
    if (!keepsTurn || jobs.size === 0) this.#jobsOf.delete(name);
    if (jobs.size > 0) this.#jobsOf.set(name, jobs);
    return job;
  }
}
