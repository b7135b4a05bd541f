// Tracks which members can apply the raise of a restored cluster's revision, from a header in their
// raft requests. The others would stop on that entry, so they get a snapshot instead. See ADR 29.

import type { IncomingHttpHeaders } from 'node:http';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { hasPayload } from '../../apply/command.ts';
import { hasFeature, senderOf } from '../../cluster/transport/peer-headers.ts';
import { type Entry, EntryType, type Message, MessageType } from '../../raft/types.ts';
import type { RaiseVerdict } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<'host' | 'config' | 'membership' | 'raft'>;

export class RaiseSupport {
  readonly #member: Member;
  readonly #supports: Map<bigint, boolean> = new Map();

  constructor(member: Member) {
    this.#member = member;
  }

  /** A member opens its streams to all others when it starts. */
  onRequest(headers: IncomingHttpHeaders): void {
    const id = senderOf(headers, this.#member.membership.clusterId);
    // Release 0.8.0 would apply the entry without its auth revision.
    const feature = this.#member.config.authToken.kind === 'jwt' ? 'auth-raise' : 'raise';
    if (id !== undefined) this.#supports.set(id, hasFeature(headers, feature));
  }

  verdict(): RaiseVerdict {
    const { voters } = this.#member.raft.confState();
    const known = voters.map((id) => this.#supports.get(id));
    if (known.includes(false)) return 'skip';
    const count = 1 + known.filter((supports) => supports === true).length;
    return 2 * count > voters.length ? 'propose' : 'wait';
  }

  /** The messages that may be sent. It reads the entries, so it also holds after a restart. */
  filter(messages: readonly Message[]): readonly Message[] {
    return messages.filter(({ to, type, entries }) => {
      // The entries of a request for a read index hold its context.
      const hasLog = type === MessageType.app || type === MessageType.prop;
      if (!hasLog || this.#supports.get(to) === true) return true;
      const raise = entries.find(isRaise);
      if (raise === undefined) return true;
      this.#member.host.scheduler.soon(() => this.#cutLog(raise.index));
      return false;
    });
  }

  /** Raft sends the entry again and again, so a call comes after it is applied. */
  #cutLog(index: number): void {
    const { raft } = this.#member;
    if (index >= raft.firstIndex && index <= raft.status().applied) raft.compact(index);
  }
}

function isRaise({ type, data }: Entry): boolean {
  return type === EntryType.normal && hasPayload(data, PayloadField.revisionRaise);
}
