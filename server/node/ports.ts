// Interfaces that the node requires from the enclosing member. Types only.

import type { EtcdError } from '../../lib/base/errors.ts';
import type { MembershipPort as MembershipCommands } from '../apply/applier.ts';
import type { Command } from '../apply/command.ts';
import type { ConfChange, ConfState, Snapshot } from '../raft/types.ts';

/** The membership, as the node needs it. */
export interface Membership extends MembershipCommands {
  /** Validates and records a committed change. Returns the error if it is refused. */
  applyConfChange(change: ConfChange): EtcdError | undefined;
  /** Why no member could apply a change or command; undefined if it is well formed. */
  confChangeProblem(change: ConfChange): string | undefined;
  commandProblem(command: Command): string | undefined;
  /** Stores the configuration after a change. */
  recordConfState(confState: ConfState): void;
}

/** Handles a received snapshot outside of Raft. */
export interface SnapshotInstaller {
  /** Makes the snapshot's file and its record in the log durable. */
  save(snapshot: Snapshot, done: () => void): void;
  /** Replaces the store and everything read from it by the snapshot's database. */
  install(snapshot: Snapshot, done: () => void): void;
}
