// A disk of a finite size: the log's files, the store with its deleted records, received databases,
// and what other programs have put there.

import { dataPaths } from '../../server/storage/data-dir.ts';
import type { DataSpace } from '../../server/storage/disk-room.ts';
import type { Machine } from './sim-machine.ts';

export class SimVolume {
  readonly sizeBytes: number;
  readonly reserveBytes: number;
  ballastBytes = 0;
  /** Delays each measurement, as a busy machine does. */
  delay: (() => Promise<void>) | undefined;
  readonly #machine: Machine;
  #storeBytes = 0;

  constructor(machine: Machine, sizeBytes: number) {
    this.#machine = machine;
    this.sizeBytes = sizeBytes;
    this.reserveBytes = sizeBytes / 4;
  }

  /** Negative if the member has written more than fits. */
  get freeBytes(): number {
    const { files, config, store, received, process } = this.#machine;
    this.#storeBytes = process?.parts?.backend.sizeInUseBytes() ?? this.#storeBytes;
    let usedBytes = this.ballastBytes + this.#storeBytes + store.garbageBytes;
    usedBytes += store.copyBytes + (store.backup?.heldBytes ?? 0);
    for (const image of received.values()) usedBytes += image.sizeBytes;
    const { wal, snap } = dataPaths(config.dataDir);
    for (const directory of [wal, snap]) {
      for (const name of files.list(directory)) {
        usedBytes += files.contents(`${directory}/${name}`).length;
      }
    }
    return this.sizeBytes - usedBytes;
  }

  /** Another program takes all but this many reserves. */
  fill(level: number): void {
    this.ballastBytes = Math.max(0, this.ballastBytes + this.freeBytes - level * this.reserveBytes);
  }

  /** A power loss brings deleted files back, so the other program cannot have kept their room. */
  afterCrash(freeBeforeBytes: number): void {
    const { store } = this.#machine;
    const { garbageBytes } = store;
    store.undoLostGarbage();
    this.#storeBytes += garbageBytes - store.garbageBytes;
    const returnedBytes = Math.max(0, freeBeforeBytes - this.freeBytes);
    this.ballastBytes = Math.max(0, this.ballastBytes - returnedBytes);
  }

  get space(): DataSpace {
    return {
      disks: async () => {
        if (this.delay !== undefined) await this.delay();
        const store = { freeBytes: this.freeBytes, reserveBytes: this.reserveBytes };
        return { store, log: store };
      },
      flushBytesAfter: () => 0,
      asideBytes: async () => 0,
      dropAside: async () => undefined,
    };
  }
}
