// The compactions and hashes of a member, which cannot run together.

import type { Payer } from '../../../lib/process/long-work.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import { type BackgroundOptions, Compactions } from './compactions.ts';
import { type HashDone, Hashes } from './hashes.ts';
import type { BackgroundDeps } from './record-walks.ts';

export class Background {
  readonly #compactions: Compactions;
  readonly #hashes: Hashes;

  constructor(
    store: MvccStore,
    ports: Omit<BackgroundDeps, 'store' | 'commit'>,
    options: BackgroundOptions,
    commit: BackgroundDeps['commit'],
  ) {
    const deps = { ...ports, store, commit };
    this.#compactions = new Compactions(deps, options, () => this.#hashes.order.startWaiting());
    this.#hashes = new Hashes(deps, this.#compactions);
  }

  compact(): void {
    this.#compactions.compact();
  }

  waitCompactions(done: () => void): void {
    this.#compactions.wait(done);
  }

  hashKv(revision: number, done: HashDone, payer?: Payer): void {
    this.#hashes.hashKv(revision, done, payer);
  }

  stop(): void {
    this.#hashes.isStopped = true;
    this.#compactions.stop();
  }

  setDamaged(isDamaged: boolean): void {
    this.#hashes.isDamaged = isDamaged;
    this.#compactions.setDamaged(isDamaged);
  }
}
