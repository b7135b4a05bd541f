// Owns comparing URLs of members for programs that know a cluster through this library alone.
import { addressOf } from '../lib/base/address.ts';

/**
 * The address that a member's URL denotes: two URLs are of the same member when theirs are equal.
 */
export function memberAddress(url: string): string {
  return addressOf(url);
}
