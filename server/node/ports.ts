// Owns what the node asks of the member around it. Types only.

import type { EtcdError } from '../../lib/base/errors.ts';
import type { MembershipPort as MembershipCommands } from '../apply/applier.ts';
import type { Command } from '../apply/command.ts';
import type { ConfChange, ConfState, Snapshot } from '../raft/types.ts';

/** The membership, as the node needs it. */
export interface Membership extends MembershipCommands {
  /** Validates and records a change of the log; answers why it was refused, if it was. */
  applyConfChange(change: ConfChange): EtcdError | undefined;
  /** Why no member could apply a change or a command; undefined for one that can be read. */
  confChangeProblem(change: ConfChange): string | undefined;
  commandProblem(command: Command): string | undefined;
  /** Stores what is in force after a change. */
  recordConfState(confState: ConfState): void;
}

/** What a received snapshot needs done outside of raft. */
export interface SnapshotInstaller {
  /** Makes the snapshot's file and its record in the log durable. */
  save(snapshot: Snapshot, done: () => void): void;
  /** Replaces the store and everything read from it by the snapshot's database. */
  install(snapshot: Snapshot, done: () => void): void;
}
