// Tracks which members enforce quotas, from a header in their raft requests. While a quota exists,
// the log is withheld from the others, which would apply writes that it refuses. See ADR 18.

import type { IncomingHttpHeaders } from 'node:http';
import type { Logger } from '../../../lib/base/logger.ts';
import { formatId } from '../../cluster/member.ts';
import { hasFeature, senderOf } from '../../cluster/transport/peer-headers.ts';
import { type Message, MessageType } from '../../raft/types.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<'host' | 'membership' | 'raft' | 'node'>;

export class QuotaSupport {
  readonly #member: Member;
  readonly #logger: Logger;
  readonly #supports: Map<bigint, boolean> = new Map();
  readonly #warned: Set<bigint> = new Set();
  /** The first entry that may have removed the last quota; -1 if there never was one. */
  #removalIndex = -1;

  constructor(member: Member, logger: Logger) {
    this.#member = member;
    this.#logger = logger;
  }

  /** A member opens its streams to all others when it starts. */
  onRequest(headers: IncomingHttpHeaders): void {
    const id = senderOf(headers, this.#member.membership.clusterId);
    if (id === undefined) return;
    this.#supports.set(id, hasFeature(headers, 'quotas'));
  }

  unsupportedMembers(): string[] {
    const { membership } = this.#member;
    return membership
      .members()
      .filter(({ id }) => id !== membership.localId && this.#supports.get(id) !== true)
      .map(({ id, name }) => {
        const reason = this.#supports.has(id)
          ? 'runs Go etcd or an older etcd-ts'
          : 'has not connected';
        return `${name || formatId(id)} ${reason}`;
      });
  }

  /** The messages that may be sent. */
  filter(messages: readonly Message[]): readonly Message[] {
    const { node, raft } = this.#member;
    if (!node.applier.tenants.quotas.isEmpty) this.#removalIndex = node.appliedIndex + 1;
    // The log is truncated a moment after the last quota is removed.
    else if (raft.oldestIndex > this.#removalIndex) return messages;
    return messages.filter((message) => this.#maySend(message));
  }

  #maySend({ to, type }: Message): boolean {
    const supports = this.#supports.get(to);
    if (supports === true) return true;
    const { raft, host } = this.#member;
    if (type === MessageType.snap) host.scheduler.soon(() => raft.reportSnapshot(to, false));
    if (supports === false && !this.#warned.has(to)) {
      this.#warned.add(to);
      this.#logger.error(
        'not replicating to a member without quota support; upgrade it or remove all quotas',
        { 'remote-member-id': formatId(to) },
      );
    }
    return false;
  }
}
