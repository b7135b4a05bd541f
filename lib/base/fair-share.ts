// Divides slots or bytes that cannot be taken back, such as watchers, among their owners.

/** A user, or an address before login. Undefined while authentication is off. */
export type Owner = string | undefined;

/** All users with the root role. */
export const ROOT_OWNER = 'root';

/** The fraction by which root may exceed the limit. */
const ROOT_RESERVE = 1 / 8;

/** All connections from one IP address have one owner. */
export function addressOwner(remoteAddress: string): string {
  const portAt = remoteAddress.lastIndexOf(':');
  return `address ${portAt < 0 ? remoteAddress : remoteAddress.slice(0, portAt)}`;
}

/**
 * An owner may grow while it holds less than what is free. One owner then gets half, n busy owners
 * settle at 1/(n+1) each, and the rest is free for a newcomer.
 */
export class FairShare {
  readonly #limit: number;
  readonly #held: Map<Owner, number> = new Map();
  #total = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get total(): number {
    return this.#total;
  }

  fits(owner: Owner, amount = 1): boolean {
    const free = this.#limit - this.#total;
    if (owner === ROOT_OWNER) return amount <= free + Math.ceil(this.#limit * ROOT_RESERVE);
    return amount <= free && (owner === undefined || (this.#held.get(owner) ?? 0) < free);
  }

  /** Returns false, and takes nothing, if the owner has used up its share. */
  take(owner: Owner, amount = 1): boolean {
    if (!this.fits(owner, amount)) return false;
    this.add(owner, amount);
    return true;
  }

  release(owner: Owner, amount = 1): void {
    this.add(owner, -amount);
  }

  /** Counts a change without checking it. */
  add(owner: Owner, amount: number): void {
    this.#total += amount;
    if (owner !== undefined) addCount(this.#held, owner, amount);
  }
}

/** Changes the count of a key. The map keeps no zeros. */
export function addCount<Key>(counts: Map<Key, number>, key: Key, amount: number): void {
  const count = (counts.get(key) ?? 0) + amount;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
