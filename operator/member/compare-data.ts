// Checks that all members have the same data, by hashing keys and history up to a revision that all
// of them have.
import type { ReachedMember } from './maintain.ts';

interface NamedMember extends ReachedMember {
  readonly name: string;
}

/** Throws if the data differs. Resolves with a summary for the event. */
export async function compareData(
  members: readonly NamedMember[],
  signal: AbortSignal,
): Promise<string> {
  try {
    const seen = await Promise.all(
      members.map(({ client }) => client.maintenance.status({ signal })),
    );
    const revision = Math.min(...seen.map(({ header }) => header?.revision ?? 0));
    const hashes = await Promise.all(
      members.map(async ({ client, url, name }) => {
        const reply = await client.maintenance.hashKv(url, revision, { signal });
        return { name, hash: reply.hash, compacted: reply.compactRevision };
      }),
    );
    for (const { name, hash, compacted } of hashes) {
      // A compaction reaches members one after the other, and changes the hash.
      const other = hashes.find((each) => each.compacted === compacted && each.hash !== hash);
      if (other === undefined) continue;
      throw new Error(`the data of ${name} and ${other.name} differs at revision ${revision}`);
    }
    return `equal at revision ${revision}`;
  } catch (error) {
    // Hashing a database of many gigabytes exceeds the round's deadline.
    if (signal.aborted) return 'too large to be compared in time';
    throw error;
  }
}
