// Validates other members' proposals before they are appended. A committed entry that cannot be
// applied stops every member on every start, because skipping it could hide corruption in one log;
// etcd panics for the same reason. Such proposals are rejected here, whereas etcd's leader panics
// or appends them.
//
// Every write sent to a follower passes through here, so the decoded command is cached until it is
// applied.

import type { Logger } from '../../../lib/base/logger.ts';
import { decodeConfChange } from '../../../lib/proto/gen/raft.ts';
import { DecodeError } from '../../../lib/proto/reader.ts';
import type { Applier } from '../../apply/applier.ts';
import { type Command, decodeCommand } from '../../apply/command.ts';
import { type Entry, EntryType, type Message } from '../../raft/types.ts';
import type { Membership } from '../ports.ts';

/** Cached commands of forwarded proposals: as many as a busy leader has in flight. */
export const FOREIGN_COMMANDS_MAX = 5000;
const FOREIGN_COMMANDS_BYTES_MAX = 16 * 1024 * 1024;

/** A command and its source buffer, which Raft passes through unchanged. */
interface Kept {
  readonly data: Uint8Array;
  readonly command: Command;
}

export class ForeignProposals {
  readonly #membership: Pick<Membership, 'confChangeProblem' | 'commandProblem'>;
  readonly #applier: Pick<Applier, 'knows'>;
  readonly #logger: Logger;
  /**
   * In the order of the log, from `#next` on. Not a Map, which would move every command that passes
   * through it into the old generation: see base/number-map.ts.
   */
  #kept: (Kept | undefined)[] = [];
  #next = 0;
  #keptBytes = 0;

  constructor(deps: {
    readonly membership: Pick<Membership, 'confChangeProblem' | 'commandProblem'>;
    readonly applier: Pick<Applier, 'knows'>;
    readonly logger: Logger;
  }) {
    this.#membership = deps.membership;
    this.#applier = deps.applier;
    this.#logger = deps.logger;
  }

  /** Commands decoded but not yet applied. */
  get keptCount(): number {
    return this.#kept.length - this.#next;
  }

  /**
   * A message with proposals, without those that no member could apply; undefined when nothing is
   * left.
   */
  usablePart(message: Message): Message | undefined {
    const entries = message.entries.filter((entry) => this.#isUsable(entry, message));
    if (entries.length === message.entries.length) return message;
    return entries.length === 0 ? undefined : { ...message, entries };
  }

  /**
   * Clears the cache, because commands that never commit would block the rest. Any that do commit
   * are decoded again.
   */
  forget(): void {
    this.#kept = [];
    this.#next = 0;
    this.#keptBytes = 0;
  }

  /** Returns a committed entry's command. Throws DecodeError. */
  take(data: Uint8Array): Command {
    const kept = this.#kept[this.#next];
    if (kept?.data !== data) return decodeCommand(data);
    this.#kept[this.#next++] = undefined;
    this.#keptBytes -= data.length;
    if (2 * this.#next >= this.#kept.length) {
      this.#kept = this.#kept.slice(this.#next);
      this.#next = 0;
    }
    return kept.command;
  }

  #isUsable(entry: Entry, { from }: Message): boolean {
    const problem = this.problemOf(entry);
    if (problem === undefined) return true;
    this.#logger.warn('refused a proposal that cannot be applied', {
      'remote-member-id': from.toString(16),
      error: problem,
    });
    return false;
  }

  /** Why no member could apply the entry, or undefined if it is valid. */
  problemOf({ type, data }: Entry): string | undefined {
    try {
      if (type === EntryType.confChange) {
        return this.#membership.confChangeProblem(decodeConfChange(data));
      }
      // Raft itself rejects other types, and an empty entry is a no-op.
      if (type !== EntryType.normal || data.length === 0) return undefined;
      const command = decodeCommand(data);
      if (!this.#applier.knows(command)) return 'a request that this version does not know';
      const problem = this.#membership.commandProblem(command);
      if (problem === undefined) this.#keep(data, command);
      return problem;
    } catch (error) {
      if (error instanceof DecodeError) return error.message;
      throw error;
    }
  }

  #keep(data: Uint8Array, command: Command): void {
    // This also evicts proposals that Raft has dropped.
    if (this.keptCount >= FOREIGN_COMMANDS_MAX || this.#keptBytes > FOREIGN_COMMANDS_BYTES_MAX) {
      this.forget();
    }
    this.#kept.push({ data, command });
    this.#keptBytes += data.length;
  }
}
