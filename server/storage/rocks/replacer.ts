// Owns replacing the whole database while it is in use, for a defragmentation or an installed
// snapshot: the next generation is built beside the live one, made durable, and then switched to;
// the old one goes when nobody reads it any more. While a defragmentation runs every write goes to
// both, and what the successor does not have yet is copied in slices (defragment.ts).

import { AssertionError, assert } from '../../../lib/base/assert.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { copyLiveRecords, roomCheck } from './defragment.ts';
import { GenerationBuildError, StoreFatalError } from './errors.ts';
import { type BucketSources, fillGeneration } from './fill-generation.ts';
import type { Generation } from './generation.ts';
import type { GenerationDirectory } from './generation-directory.ts';
import type { StoredState } from './stored-state.ts';
import { Successor } from './successor.ts';

/** The backend whose database is replaced. */
export interface ReplacerHost {
  live(): Generation;
  state(): StoredState;
  /** No revision is live before this key; undefined where that is not known. */
  firstRevisionKey(): Uint8Array | undefined;
  /** Resolves in a moment without staged writes, or after an abort. */
  whenCommitted(signal: AbortSignal): Promise<void>;
  /** Undefined: to the live generation alone again. */
  writeAlsoTo(successor: Successor | undefined): void;
  switchTo(generation: Generation): void;
  /** The live generation has other contents than the one before: staged writes are void. */
  startOver(state: StoredState): void;
}

export class Replacer {
  readonly #generations: GenerationDirectory;
  readonly #logger: Logger;
  readonly #host: ReplacerHost;
  /** Old generations that are still read by views. */
  readonly #retiring: Set<Generation> = new Set();
  #defragmenting: Promise<void> | undefined = undefined;
  #replacing: Promise<void> | undefined = undefined;
  readonly #closing: AbortController = new AbortController();

  constructor(generations: GenerationDirectory, logger: Logger, host: ReplacerHost) {
    this.#generations = generations;
    this.#logger = logger;
    this.#host = host;
  }

  /** The generation will not be the live one for long, or not be open. */
  get isChanging(): boolean {
    return (
      this.#closing.signal.aborted ||
      this.#defragmenting !== undefined ||
      this.#replacing !== undefined
    );
  }

  /** See RocksBackend.defragment. */
  defragment(): Promise<void> {
    this.#defragmenting ??= this.#defragment().finally(() => {
      this.#defragmenting = undefined;
    });
    return this.#defragmenting;
  }

  /** See RocksBackend.replaceContents. */
  replaceContents(buckets: BucketSources): Promise<void> {
    assert(this.#replacing === undefined, 'the content is already being replaced');
    this.#replacing = this.#replaceContents(buckets).finally(() => {
      this.#replacing = undefined;
    });
    return this.#replacing;
  }

  /** Gives up the work under way. Afterwards only the live generation is open. */
  async close(): Promise<void> {
    this.#closing.abort(new GenerationBuildError('the store is closing'));
    await this.#host.live().closeBorrowers();
    await Promise.allSettled([this.#defragmenting, this.#replacing]);
    await Promise.all(
      [...this.#retiring].map((generation) => this.#generations.discard(generation)),
    );
  }

  async #defragment(): Promise<void> {
    await this.#replacing?.catch(() => undefined);
    const successor = new Successor(await this.#createGeneration());
    try {
      // From here to the stream nothing else runs: a write is either in the stream or goes to both.
      await this.#whenCommitted();
      this.#checkSuccessor(successor);
      this.#host.writeAlsoTo(successor);
      await this.#fillSuccessor(successor);
    } catch (cause) {
      this.#host.writeAlsoTo(undefined);
      await this.#generations.discard(successor.generation);
      throw asBuildError(cause);
    }
    await this.#makeCurrent();
    if (successor.failure !== undefined) {
      throw new StoreFatalError(`cannot write the store: ${messageOf(successor.failure)}`);
    }
    this.#host.writeAlsoTo(undefined);
    const state = this.#host.state();
    successor.accounting.follow(state.accounting.inUseBytes);
    state.accounting = successor.accounting;
    this.#switchTo(successor.generation);
  }

  async #fillSuccessor(successor: Successor): Promise<void> {
    const checkRoom = roomCheck(this.#generations.path);
    const revisions = this.#host.live().openStream('revisions', this.#host.firstRevisionKey());
    try {
      await copyLiveRecords({
        successor,
        revisions,
        meta: this.#host.state().meta,
        whenCommitted: () => this.#whenCommitted(),
        check: () => {
          this.#checkSuccessor(successor);
          checkRoom();
        },
      });
    } finally {
      await revisions.close();
    }
    // The record of sizes, which is no bucket's.
    await this.#whenCommitted();
    successor.commit(this.#host.state().accounting.inUseBytes);
    await successor.sync();
    this.#checkSuccessor(successor);
  }

  async #replaceContents(buckets: BucketSources): Promise<void> {
    await this.#defragmenting?.catch(() => undefined);
    const generation = await this.#createGeneration();
    let state: StoredState;
    try {
      state = await fillGeneration(generation, buckets);
      await generation.sync();
    } catch (cause) {
      await this.#generations.discard(generation);
      throw asBuildError(cause);
    }
    await this.#makeCurrent();
    this.#switchTo(generation);
    this.#host.startOver(state);
  }

  /** Writes that are staged when the store closes are never committed. */
  async #whenCommitted(): Promise<void> {
    await this.#host.whenCommitted(this.#closing.signal);
    this.#closing.signal.throwIfAborted();
  }

  async #createGeneration(): Promise<Generation> {
    this.#closing.signal.throwIfAborted();
    try {
      return await this.#generations.create();
    } catch (cause) {
      throw asBuildError(cause);
    }
  }

  /**
   * After a failure here nobody knows which generation the next start finds, so it is not one to
   * survive.
   */
  async #makeCurrent(): Promise<void> {
    try {
      await this.#generations.makeCurrent();
    } catch (cause) {
      throw new StoreFatalError(`cannot switch the store: ${messageOf(cause)}`, { cause });
    }
  }

  #checkSuccessor(successor: Successor): void {
    this.#closing.signal.throwIfAborted();
    if (successor.failure !== undefined) throw asBuildError(successor.failure);
  }

  #switchTo(generation: Generation): void {
    this.#retire(this.#host.live());
    this.#host.switchTo(generation);
  }

  #retire(generation: Generation): void {
    this.#retiring.add(generation);
    const retired = generation.whenIdle().then(() => this.#generations.discard(generation));
    retired.catch((error: unknown) => {
      this.#logger.warn('failed to remove an old generation of the store', {
        path: generation.path,
        error: messageOf(error),
      });
    });
    void retired.finally(() => this.#retiring.delete(generation)).catch(() => undefined);
  }
}

function asBuildError(cause: unknown): GenerationBuildError {
  if (cause instanceof AssertionError) throw cause;
  if (cause instanceof GenerationBuildError) return cause;
  return new GenerationBuildError(`cannot build the next generation: ${messageOf(cause)}`, {
    cause,
  });
}
