// A bucket over simulated time. A request takes effect at one moment and is answered at a later
// one. During trouble it may fail before or after its effect, hang, or fail and take effect much
// later.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Prng } from '../../lib/base/prng.ts';
import {
  type Bucket,
  BucketError,
  type NewFile,
  type StoredFile,
} from '../../lib/bucket/bucket.ts';
import { pick } from './scenario.ts';
import type { SimProcess } from './sim-process.ts';
import type { SimWorld } from './sim-world.ts';

const FAULTS = ['lost', 'unanswered', 'hung', 'slow answer', 'late'] as const;

/** The longest that a request hangs, or that its effect comes after its failure. */
export const HANG_US_MAX = 15_000_000;

/** Few, so that files come and go between two pages. */
const PAGE_FILES = 16;

export class SimBucket {
  readonly files: Map<string, Uint8Array> = new Map();
  /** Told of every file that appears or disappears. */
  onChanged: (name: string) => void = () => undefined;
  readonly #world: SimWorld;
  readonly #prng: Prng;
  readonly #faultChance: number;

  constructor(world: SimWorld, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.#faultChance = pick(prng, [0, 0.02, 0.05, 0.15]);
  }

  /** The bucket as one life of a member sees it. Its requests outlive it; the answers do not. */
  open(process: SimProcess): Bucket {
    const ask = <T>(effect: () => T): Promise<T> => this.#request(process, effect);
    const page = (prefix: string, after: string): StoredFile[] =>
      [...this.files.keys()]
        .filter((name) => name.startsWith(prefix) && name > after)
        .sort()
        .slice(0, PAGE_FILES)
        .map((name) => ({ name, sizeBytes: this.files.get(name)?.length ?? 0 }));
    return {
      put: async (name: string, file: NewFile) => {
        const bytes = await buffer(file.read());
        await ask(() => this.#put(name, bytes));
      },
      find: (name) => ask(() => page(name, '').find((file) => file.name === name)),
      read: (name) => ask(() => Readable.from([this.#read(name)])),
      list: async function* (prefix) {
        for (let after: string | undefined = ''; after !== undefined;) {
          const start: string = after;
          const files: StoredFile[] = await ask(() => page(prefix, start));
          yield* files;
          after = files[PAGE_FILES - 1]?.name;
        }
      },
      remove: (name) => ask(() => this.remove(name)),
      close: () => undefined,
    };
  }

  remove(name: string): void {
    if (this.files.delete(name)) this.onChanged(name);
  }

  #put(name: string, bytes: Uint8Array): void {
    if (this.files.has(name)) throw new BucketError('taken', `there is ${name}`);
    this.files.set(name, bytes);
    this.onChanged(name);
  }

  #read(name: string): Uint8Array {
    const bytes = this.files.get(name);
    if (bytes === undefined) throw new BucketError('missing', `there is no ${name}`);
    return bytes;
  }

  #request<T>(process: SimProcess, effect: () => T): Promise<T> {
    const [world, prng] = [this.#world, this.#prng];
    const fault = world.isTrouble && prng.chance(this.#faultChance) ? pick(prng, FAULTS) : 'none';
    if (fault !== 'none') world.trace.add(`bucket ${fault}`, process.machine.number);
    const delayUs = (isLong: boolean): number => prng.between(500, isLong ? HANG_US_MAX : 20_000);
    const [thereUs, backUs] = [
      delayUs(fault === 'hung' || fault === 'late'),
      delayUs(fault === 'slow answer'),
    ];
    return new Promise((resolve, reject) => {
      const answer = (settle: () => void): void => {
        world.queue.after(backUs, () =>
          process.run(() => {
            settle();
          }),
        );
      };
      const fails = fault === 'lost' || fault === 'unanswered' || fault === 'late';
      const fail = (): void => reject(new Error(`the request is ${fault}`));
      if (fault === 'lost' || fault === 'late') answer(fail);
      if (fault === 'lost') return;
      world.queue.after(thereUs, () => {
        try {
          const result = effect();
          if (!fails) answer(() => resolve(result));
        } catch (error) {
          if (!(error instanceof BucketError)) throw error;
          if (!fails) answer(() => reject(error));
        }
        if (fault === 'unanswered') answer(fail);
      });
    });
  }
}
