// Computes how far a nearly full database grows: to twice its quota, on volumes of twice that size,
// and never beyond the limit. Volumes grow first, because a quota larger than its volume does not
// prevent a full disk.
import { GROWTH_FACTOR, SHRINK_ROOM_FRACTION } from './limits.ts';

export interface Room {
  readonly quotaBytes: number;
  /** The desired volume size. */
  readonly sizeBytes: number;
  /** The capacity of the smallest volume. */
  readonly volumeBytes: number;
  readonly limitBytes: number;
}

export type GrowthStep =
  | { readonly kind: 'quota' | 'volumes'; readonly bytes: number }
  /** A requested volume expansion has not finished. */
  | { readonly kind: 'waiting' }
  | { readonly kind: 'limit' };

export function nextGrowth({ quotaBytes, sizeBytes, volumeBytes, limitBytes }: Room): GrowthStep {
  const most = Math.floor(limitBytes * SHRINK_ROOM_FRACTION);
  const bytes = Math.min(quotaBytes * GROWTH_FACTOR, most);
  if (bytes <= quotaBytes) return { kind: 'limit' };
  const needed = bytes / SHRINK_ROOM_FRACTION;
  if (volumeBytes >= needed) return { kind: 'quota', bytes };
  return sizeBytes >= needed ? { kind: 'waiting' } : { kind: 'volumes', bytes: needed };
}
