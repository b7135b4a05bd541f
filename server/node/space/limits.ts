// The thresholds of plan-space.ts. A level is the free space of a disk in multiples of its reserve.

/** The level below which a member frees space, early enough to finish before it refuses writes. */
export const DISK_TIGHT_LEVEL = 1.5;
