// What a member remembers of damage and repairs across restarts.

export interface RepairRecord {
  /** Empty when the store is not known to be damaged. */
  readonly damage: string;
  /** The member cannot run on this store, so a start waits until it can repair it. */
  readonly isFatal: boolean;
  /** The damage stopped a start although a review had just found none. */
  readonly isRecurring: boolean;
  /** When the last repairs succeeded. */
  readonly attemptsMs: readonly number[];
  /** The attempts that have failed in a row, and the time of the last one. */
  readonly failures: number;
  readonly failedMs: number;
  readonly repairedMs: number;
  readonly repaired: string;
}

export const NO_DAMAGE: Omit<RepairRecord, 'attemptsMs' | 'repairedMs' | 'repaired'> = {
  damage: '',
  isFatal: false,
  isRecurring: false,
  failures: 0,
  failedMs: 0,
};

export const NO_RECORD: RepairRecord = {
  ...NO_DAMAGE,
  attemptsMs: [],
  repairedMs: 0,
  repaired: '',
};
