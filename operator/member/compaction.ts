// Finds out whether a member's history has ever been compacted, which its status does not say.
import type { EtcdClient } from '../../client/client.ts';
import { codeOf } from './error-code.ts';

/** The answer is a failed call in the member's metrics, so each connection gets it only once. */
const compacted: WeakSet<EtcdClient> = new WeakSet();

/** Reads a key at the first revision, from the member's own data. */
export async function isCompacted(client: EtcdClient, signal: AbortSignal): Promise<boolean> {
  if (compacted.has(client)) return true;
  try {
    await client.kv.get('health', { revision: 1, serializable: true, signal });
    return false;
  } catch (error) {
    if (codeOf(error) !== 'compacted') throw error;
    compacted.add(client);
    return true;
  }
}
