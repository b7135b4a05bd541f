// Orders the snapshots that a follower receives. Raft keeps running while one is installed, so the
// leader may send the next one before the store has been replaced by the first.

import { assert } from '../../lib/base/assert.ts';
import type { Snapshot } from '../raft/types.ts';
import type { SnapshotInstaller } from './ports.ts';

export interface SnapshotInstallsDeps {
  readonly installer: SnapshotInstaller;
  /** Stops applying entries, and calls back once nothing is staged in the store. */
  readonly pause: (done: () => void) => void;
  /** The store now holds this snapshot. */
  readonly onInstalled: (snapshot: Snapshot) => void;
  /** No received snapshot is left, so entries may be applied again. */
  readonly resume: () => void;
  readonly onBusy: (isBusy: boolean) => void;
  readonly isStopped: () => boolean;
}

export class SnapshotInstalls {
  readonly #deps: SnapshotInstallsDeps;
  /** The index of the newest snapshot that is not installed yet; 0 if there is none. */
  #newestIndex = 0;
  #isInstalling = false;
  /** The newest durable snapshot that waits for the running installation. */
  #next: Snapshot | undefined = undefined;

  constructor(deps: SnapshotInstallsDeps) {
    this.#deps = deps;
  }

  /** Makes the snapshot durable. This does not wait for an earlier installation. */
  save(snapshot: Snapshot, saved: () => void): void {
    const { installer, pause } = this.#deps;
    const isPaused = this.#newestIndex > 0;
    assert(snapshot.metadata.index > this.#newestIndex, 'snapshots arrive in order');
    this.#newestIndex = snapshot.metadata.index;
    if (isPaused) installer.save(snapshot, saved);
    else pause(() => installer.save(snapshot, saved));
  }

  /** Replaces the store by a saved snapshot, unless a newer one overtakes it while it waits. */
  install(snapshot: Snapshot): void {
    if (this.#isInstalling) {
      this.#next = snapshot;
      return;
    }
    this.#isInstalling = true;
    this.#deps.onBusy(true);
    this.#deps.installer.install(snapshot, () => this.#installed(snapshot));
  }

  #installed(snapshot: Snapshot): void {
    const next = this.#next;
    this.#next = undefined;
    this.#isInstalling = false;
    this.#deps.onBusy(false);
    if (this.#deps.isStopped()) return;
    this.#deps.onInstalled(snapshot);
    if (next !== undefined) this.install(next);
    else if (snapshot.metadata.index === this.#newestIndex) {
      this.#newestIndex = 0;
      this.#deps.resume();
    }
  }
}
