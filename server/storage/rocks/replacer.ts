// Replaces the database while it is in use, for a defragmentation or snapshot install. The next
// generation is built alongside the live one, made durable and switched to. The old one is deleted
// after its last reader. defragment.ts does the copying.

import { rm } from 'node:fs/promises';
import { AssertionError, assert } from '../../../lib/base/assert.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { copyLiveRecords } from './bulk/defragment.ts';
import { Successor } from './bulk/successor.ts';
import { GenerationBuildError, StoreFatalError } from './errors.ts';
import type { Generation } from './generations/generation.ts';
import { linkCheckpoint } from './generations/index-checkpoint.ts';
import { generationNumber } from './generations/pointer.ts';
import type { GenerationDirectory, Purpose } from './opening/generation-directory.ts';
import { namedGeneration } from './opening/generation-directory.ts';
import type { Layout } from './records/layout.ts';
import { loadState, type StoredState } from './records/stored-state.ts';

/** The backend whose database is replaced. */
export interface ReplacerHost {
  live(): Generation;
  state(): StoredState;
  /** Resolves when no compaction sweeps. */
  whenSwept(): Promise<void>;
  /** Resolves when no writes are staged, or after an abort. */
  whenCommitted(signal: AbortSignal): Promise<void>;
  /** Pass undefined to stop mirroring writes. */
  writeAlsoTo(successor: Successor | undefined): void;
  switchTo(generation: Generation): void;
  /** The new generation has different contents, so staged writes are discarded. */
  startOver(state: StoredState): void;
}

/** It is unknown which generation the next start will find, so both must stay. */
class SwitchError extends StoreFatalError {}

export class Replacer {
  readonly #generations: GenerationDirectory;
  readonly #logger: Logger;
  readonly #host: ReplacerHost;
  /** Old generations that are still read by views, or being deleted. */
  readonly #retiring: Map<Generation, Promise<void>> = new Map();
  /** Generations that are being built, or wait to be installed. */
  readonly #spare: Set<Generation> = new Set();
  #defragmenting: Promise<void> | undefined = undefined;
  #replacing: Promise<void> | undefined = undefined;
  readonly #closing: AbortController = new AbortController();

  constructor(generations: GenerationDirectory, logger: Logger, host: ReplacerHost) {
    this.#generations = generations;
    this.#logger = logger;
    this.#host = host;
  }

  /** The live generation is about to be replaced or closed. */
  get isChanging(): boolean {
    return (
      this.#closing.signal.aborted ||
      this.#defragmenting !== undefined ||
      this.#replacing !== undefined
    );
  }

  get isCopying(): boolean {
    return this.#defragmenting !== undefined;
  }

  /** Waits until a running replacement of the live generation has succeeded or failed. */
  async whenChanged(): Promise<void> {
    await Promise.allSettled([this.#defragmenting, this.#replacing]);
  }

  /** Resolves when the old generations are deleted, except those that a view still reads. */
  async whenRetired(): Promise<void> {
    const idle = [...this.#retiring].filter(([generation]) => generation.borrowers.count === 0);
    await Promise.allSettled(idle.map(([, retired]) => retired));
  }

  /** See RocksBackend.rewrite. */
  defragment(): Promise<void> {
    this.#defragmenting ??= this.#defragment().finally(() => {
      this.#defragmenting = undefined;
    });
    return this.#defragmenting;
  }

  /**
   * Fills and syncs a new generation, for `replaceWith` or `discard`. On failure, deletes it and
   * throws GenerationBuildError. `pays`: its content is worth compressing.
   */
  async build(
    fill: (empty: Generation, signal: AbortSignal) => Promise<void>,
    pays: boolean = false,
  ): Promise<Generation> {
    const { signal } = this.#closing;
    const generation = await this.#createGeneration('import', pays);
    this.#spare.add(generation);
    try {
      signal.throwIfAborted();
      await fill(generation, signal);
      signal.throwIfAborted();
      await generation.sync();
      return generation;
    } catch (cause) {
      await this.discard(generation);
      throw asBuildError(cause);
    }
  }

  /** An empty directory beside the generations. A start removes it if the caller has not. */
  makeDirectory(): Promise<string> {
    return this.#generations.makeDirectory();
  }

  /** Like `build`, for a generation whose files `write` provides and `verify` then reads. */
  async adopt(
    write: (directory: string, signal: AbortSignal) => Promise<void>,
    verify: (generation: Generation) => Promise<void>,
  ): Promise<Generation> {
    const { signal } = this.#closing;
    const directory = await this.makeDirectory();
    let generation: Generation | undefined;
    try {
      await write(directory, signal);
      generation = await this.reopen(generationNumber(directory));
      signal.throwIfAborted();
      await verify(generation);
      signal.throwIfAborted();
      await generation.sync();
      return generation;
    } catch (cause) {
      if (generation === undefined) await rm(directory, { recursive: true, force: true });
      else await this.discard(generation);
      throw asBuildError(cause);
    }
  }

  /** Opens a generation that an earlier process has built. */
  async reopen(number: number): Promise<Generation> {
    const generation = await this.#generations.reopen(number);
    this.#spare.add(generation);
    return generation;
  }

  /** Removes a generation that was built, unless it was installed. */
  async discard(generation: Generation): Promise<void> {
    if (this.#spare.delete(generation)) await this.#generations.discard(generation);
  }

  /**
   * Installs the generation that `prepare` returns. The old content stays in use until then, and
   * for good when that fails. Writes meanwhile are lost, so the caller stops applying first.
   */
  replaceWith(prepare: () => Promise<Generation>): Promise<void> {
    assert(this.#replacing === undefined, 'the content is already being replaced');
    this.#replacing = this.#replaceWith(prepare).finally(() => {
      this.#replacing = undefined;
    });
    return this.#replacing;
  }

  /** Aborts work in progress. Afterwards only the live generation is open. */
  async close(): Promise<void> {
    this.#closing.abort(new GenerationBuildError('the store is closing'));
    await Promise.all(
      [this.#host.live(), ...this.#spare].map((one) => one.borrowers.closeReaders()),
    );
    await this.whenChanged();
    // The raft log may have recorded their snapshot, so the next start decides on them.
    await Promise.allSettled([...this.#spare].map((generation) => generation.close()));
    await this.discardRetired();
  }

  /** Closes and deletes the old generations at once, without waiting for their readers. */
  async discardRetired(): Promise<void> {
    await Promise.all(
      [...this.#retiring.keys()].map((generation) => this.#generations.discard(generation)),
    );
  }

  async #defragment(): Promise<void> {
    await Promise.allSettled([this.#replacing]);
    await this.#host.whenSwept();
    const successor = new Successor(await this.#createGeneration('copy'));
    const state = this.#host.state();
    const whenCommitted = async (): Promise<void> => {
      await this.#host.whenCommitted(this.#closing.signal);
      this.#checkSuccessor(successor);
    };
    let layout: Layout;
    try {
      this.#checkSuccessor(successor);
      this.#host.writeAlsoTo(successor);
      layout = await copyLiveRecords({ live: this.#host.live(), state, successor, whenCommitted });
      await successor.sync();
      await linkCheckpoint(this.#host.live().path, successor.generation.path);
      this.#checkSuccessor(successor);
      await this.#commitTo(successor);
    } catch (cause) {
      if (cause instanceof SwitchError) throw cause;
      this.#host.writeAlsoTo(undefined);
      await this.#generations.discard(successor.generation);
      throw asBuildError(cause);
    }
    this.#host.writeAlsoTo(undefined);
    state.layout = layout;
    successor.accounting.follow(state.accounting.inUseBytes);
    state.accounting = successor.accounting;
    this.#switchTo(successor.generation);
  }

  /** Unless it throws SwitchError, a failure leaves the live generation named. */
  async #commitTo(successor: Successor): Promise<void> {
    const live = this.#host.live();
    try {
      await this.#makeCurrent(successor.generation);
    } catch (error) {
      // A full disk fails the write of the new pointer, before it replaces the old one.
      const named = await namedGeneration(this.#generations.path);
      throw named === generationNumber(live.path) ? asBuildError(error) : error;
    }
    if (successor.failure === undefined) return;
    await this.#makeCurrent(live);
    throw asBuildError(successor.failure);
  }

  async #replaceWith(prepare: () => Promise<Generation>): Promise<void> {
    await Promise.allSettled([this.#defragmenting]);
    const generation = await prepare();
    this.#closing.signal.throwIfAborted();
    const state = await loadState(generation);
    assert(this.#spare.delete(generation), 'a generation is installed once');
    await this.#makeCurrent(generation);
    this.#switchTo(generation);
    this.#host.startOver(state);
  }

  async #createGeneration(purpose: Purpose, pays: boolean = false): Promise<Generation> {
    this.#closing.signal.throwIfAborted();
    try {
      return await this.#generations.create(purpose, pays);
    } catch (cause) {
      throw asBuildError(cause);
    }
  }

  /** A failure here is fatal, because it is unknown which generation the next startup will find. */
  async #makeCurrent(generation: Generation): Promise<void> {
    try {
      await this.#generations.makeCurrent(generation);
    } catch (cause) {
      throw new SwitchError(`cannot switch the store: ${messageOf(cause)}`, { cause });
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
    const retired = generation.borrowers
      .whenIdle()
      .then(() => this.#generations.discard(generation, this.#closing.signal));
    this.#retiring.set(generation, retired);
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
