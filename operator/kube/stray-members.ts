// Releases EtcdMembers left by an earlier cluster of the same name. If that cluster's finalizer was
// removed manually while no operator ran, the garbage collector deletes its members, but no plan
// would ever remove their finalizers.

import { messageOf } from '../../lib/base/message-of.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EtcdMember } from '../api/etcd-member.ts';
import { MEMBER_FINALIZER } from '../api/names.ts';
import type { Named } from '../model/action.ts';
import { makeChange } from './changes.ts';
import { WRITE_TIMEOUT_MS } from './limits.ts';
import type { ObjectStore } from './object-store.ts';

export class StrayMembers {
  readonly #store: ObjectStore;
  /** UIDs of members that are being released. */
  readonly #underWay: Set<string> = new Set();

  constructor(store: ObjectStore) {
    this.#store = store;
  }

  /**
   * Returns immediately. Members that are not Terminating are left to the garbage collector, and
   * failures are retried in a later round.
   */
  release(cluster: EtcdCluster, strays: readonly EtcdMember[]): void {
    for (const { metadata } of strays) {
      const { name, uid = '', deletionTimestamp, finalizers = [] } = metadata;
      const isHeld = deletionTimestamp !== undefined && finalizers.includes(MEMBER_FINALIZER);
      if (!isHeld || this.#underWay.has(uid)) continue;
      this.#underWay.add(uid);
      void this.#releaseOne(cluster, { name, uid }).finally(() => this.#underWay.delete(uid));
    }
  }

  async #releaseOne(cluster: EtcdCluster, member: Named): Promise<void> {
    const { name, namespace = 'default', uid = '' } = cluster.metadata;
    const log = this.#store.log;
    const fields = { namespace, cluster: name, member: member.name };
    const writer = this.#store.writer(AbortSignal.timeout(WRITE_TIMEOUT_MS));
    try {
      // The cache may be stale. The member's cluster is gone only if this cluster is the live one.
      const current = await writer.read('EtcdCluster', { namespace, name, uid });
      if (current === undefined) return;
      await makeChange(writer, cluster, { kind: 'releaseMember', ...member });
      log('info', 'removed the finalizer of a member of an earlier cluster of this name', fields);
    } catch (error) {
      const problem = { ...fields, error: messageOf(error) };
      log('warn', 'failed to remove the finalizer of a member of an earlier cluster', problem);
    }
  }
}
