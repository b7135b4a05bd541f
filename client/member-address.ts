// Compares member URLs, for programs that use only this library.
import { addressOf } from '../lib/base/address.ts';

/** Normalizes a member's URL. Two URLs refer to the same member if their results are equal. */
export function memberAddress(url: string): string {
  return addressOf(url);
}
