// Owns hashing and checking passwords. Both take a tenth of a second of a processor by design, so
// they run on other threads, few at a time, and clients take turns: a flood of logins from one of
// them makes only that one wait. etcd hashes as many at once as are asked for.

import { EtcdError } from '../../lib/base/errors.ts';
import { FairQueue } from '../../lib/base/fair-queue.ts';
import { type Bcrypt, loadBcrypt } from './bcrypt.ts';
import { PASSWORD_BYTES_MAX, PASSWORDS_WAITING_MAX } from './limits.ts';

/** Who waits for a password. */
export interface PasswordClient {
  /** Clients with the same name share a turn. */
  readonly name: string;
  /** Who logs in. Within one name, users take turns. */
  readonly user?: string;
  /** True when nobody waits for the answer any more. */
  readonly finished: boolean;
}

interface Job {
  readonly client: PasswordClient;
  /** Answers how to tell the client what came of it. */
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
  /** The next turn is that of the first. */
  readonly #jobsOf: Map<string, FairQueue<Job>> = new Map();
  #waitingCount = 0;
  #runningCount = 0;

  constructor(options: PasswordOptions, load: () => Promise<Bcrypt> = loadBcrypt) {
    this.#options = options;
    this.#load = load;
  }

  get waitingCount(): number {
    return this.#waitingCount;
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
      .then(job.work)
      .catch((error: unknown) => () => job.fail(asError(error)));
    this.#runningCount--;
    this.#runNext();
    answer();
  }

  /** The oldest job of the client whose turn it is; the client goes to the end of the line. */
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

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
