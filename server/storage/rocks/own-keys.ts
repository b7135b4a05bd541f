// The keys of the store's own records in the meta column. They begin with byte 0.

/** The key of this folder's own record of sizes; no bucket has byte 0. */
export const STAT_KEY: Uint8Array = new Uint8Array([0]);

/** The key of the revision of a transaction that was written in part (partial-transactions.ts). */
export const UNFINISHED_KEY: Uint8Array = new Uint8Array([0, 2]);

/** The key of filler data that forces a flush; see generation.ts. */
export const BALLAST_KEY: Uint8Array = new Uint8Array([0, 1]);

/** The key of a page of the block directory: 0, 3, and its id in six bytes. */
export function directoryKey(id: number): Uint8Array {
  const key = Buffer.of(0, 3, 0, 0, 0, 0, 0, 0);
  key.writeUIntBE(id, 2, 6);
  return key;
}

/** The id of a directory page, or undefined for another key. */
export function directoryPageOf(key: Uint8Array): number | undefined {
  return key[0] === 0 && key[1] === 3 ? Buffer.from(key).readUIntBE(2, 6) : undefined;
}
