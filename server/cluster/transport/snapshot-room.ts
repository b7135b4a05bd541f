// Decides whether a snapshot that has run out of space is worth another attempt. The first is never
// refused, because the member may store the snapshot in less space than the leader announces.

/** The gain in free space after which a snapshot that ran out of it is worth another attempt. */
const SNAPSHOT_GAIN_FRACTION = 1 / 16;

/**
 * The first pause after such an attempt, and its growth with each further one. Another program may
 * have filled the disk only for a moment, after which no more is free than before.
 */
const SNAPSHOT_RETRY_MS = 10_000;
const SNAPSHOT_RETRY_GROWTH = 3;

/**
 * A snapshot that was refused for this long is tried. Its size is only an estimate, and free bytes
 * do not show inodes or a quota.
 */
const SNAPSHOT_REVIEW_MS = 60_000;

/** What the sender announces, and what the receiver has free. */
export interface SnapshotSizes {
  /** Undefined for Go etcd and releases up to 0.6.0. */
  readonly sizeBytes: number | undefined;
  readonly freeBytes: number;
}

export class SnapshotRoom {
  #failed: SnapshotSizes | undefined = undefined;
  /** The attempts that ran out of space since a snapshot last arrived. */
  #failureCount = 0;
  #refusedSinceMs: number | undefined = undefined;
  #askedMs: number = Number.NEGATIVE_INFINITY;

  takes(sizes: SnapshotSizes, nowMs: number): boolean {
    // A leader that is refused asks again within seconds, so this is another snapshot.
    if (nowMs - this.#askedMs > SNAPSHOT_REVIEW_MS) this.#forgetRefusal();
    this.#askedMs = nowMs;
    const { sizeBytes, freeBytes } = sizes;
    // Another program may have taken space during the attempt. Its return is a gain.
    if (freeBytes < (this.#failed?.freeBytes ?? 0))
      this.#failed = { sizeBytes: this.#failed?.sizeBytes, freeBytes };
    if (this.#hasGained(sizes)) {
      this.#refusedSinceMs = undefined;
      return true;
    }
    this.#refusedSinceMs ??= nowMs;
    const firstMs = (sizeBytes ?? 0) <= freeBytes ? SNAPSHOT_RETRY_MS : SNAPSHOT_REVIEW_MS;
    const retryMs = firstMs * SNAPSHOT_RETRY_GROWTH ** (this.#failureCount - 1);
    return nowMs - this.#refusedSinceMs >= Math.min(retryMs, SNAPSHOT_REVIEW_MS);
  }

  /** An attempt that began with these sizes has run out of space. */
  ranOut(sizes: SnapshotSizes, nowMs: number): void {
    this.#failed = sizes;
    this.#failureCount++;
    this.#refusedSinceMs = nowMs;
    this.#askedMs = nowMs;
  }

  clear(): void {
    this.#failureCount = 0;
    this.#forgetRefusal();
  }

  #forgetRefusal(): void {
    this.#failed = undefined;
    this.#refusedSinceMs = undefined;
  }

  #hasGained({ sizeBytes, freeBytes }: SnapshotSizes): boolean {
    const failed = this.#failed;
    // Without a figure for the free space, only an attempt can tell.
    if (failed === undefined || !Number.isFinite(freeBytes)) return true;
    const shrunkBytes = sizeBytes === undefined ? 0 : (failed.sizeBytes ?? sizeBytes) - sizeBytes;
    return freeBytes - failed.freeBytes + shrunkBytes > SNAPSHOT_GAIN_FRACTION * failed.freeBytes;
  }
}

/** Whether the text of an error, ours or a peer's, reports a full disk. */
export function isOutOfSpace(text: string): boolean {
  return /no space left on device|quota exceeded|EDQUOT/i.test(text);
}
