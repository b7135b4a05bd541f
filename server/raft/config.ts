// Raft's options, their defaults and their validation.

import { type Logger, SILENT_LOGGER } from '../../lib/base/logger.ts';
import { InvalidRaftStateError } from './errors.ts';
import { DEFAULT_MAX_UNCOMMITTED_BYTES } from './limits.ts';
import { type MemberId, NO_MEMBER } from './types.ts';

/**
 * Ticks without a leader before a member campaigns; with 100 ms ticks this is etcd's 1 s election
 * timeout.
 */
const DEFAULT_ELECTION_TICKS = 10;

/** Ticks between heartbeats. etcd: one tick is one heartbeat interval. */
const DEFAULT_HEARTBEAT_TICKS = 1;

/**
 * Entries in one append message. etcd: maxSizePerMsg; small enough that a lost message is cheap to
 * send again.
 */
const DEFAULT_MAX_SIZE_PER_MESSAGE_BYTES = 1024 * 1024;

/**
 * In-flight append messages per member. etcd: maxInflightMsgs; with 1 MiB each this fills any link.
 */
const DEFAULT_MAX_INFLIGHT_MESSAGES = 512;

/**
 * In-flight bytes per member. Bounds the send queue of a member that is connected but unresponsive.
 */
const DEFAULT_MAX_INFLIGHT_BYTES = 256 * 1024 * 1024;

/** All options, with defaults applied. */
export interface RaftConfig {
  readonly id: MemberId;
  /** A member campaigns after [electionTicks, 2 * electionTicks - 1] ticks without a leader. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Ask whether an election could be won before raising the term (thesis 9.6). */
  readonly preVote: boolean;
  /** Followers do not wait for a leader that refuses connections. Needs `preVote`. */
  readonly fastFailover: boolean;
  /**
   * A leader that a quorum does not answer steps down; followers of a live leader ignore candidates
   * (thesis 6.2).
   */
  readonly checkQuorum: boolean;
  readonly maxSizePerMessageBytes: number;
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
  readonly maxUncommittedBytes: number;
  /**
   * Sends fewer messages: a new commit index is piggybacked on later entries or held until
   * `sendCommit` (replication.ts), and is not acknowledged (follower.ts).
   */
  readonly savesMessages: boolean;
  /** A whole number in [0, limit); the only randomness raft has. */
  readonly random: (limit: number) => number;
  /** Logs only role and leader changes, never individual messages. */
  readonly logger: Logger;
}

/** Only `id` and `random` are required; the rest have etcd's defaults. */
export type RaftOptions = Pick<RaftConfig, 'id' | 'random'> & Partial<RaftConfig>;

function requirePositive(name: string, value: number): void {
  if (!Number.isSafeInteger(value) || value < 1) {
    throw new InvalidRaftStateError(`raft: ${name} must be a positive whole number, not ${value}`);
  }
}

/** Applies the defaults and validates the result. */
export function resolveConfig(options: RaftOptions): RaftConfig {
  const config: RaftConfig = {
    electionTicks: DEFAULT_ELECTION_TICKS,
    heartbeatTicks: DEFAULT_HEARTBEAT_TICKS,
    preVote: true,
    fastFailover: true,
    checkQuorum: true,
    maxSizePerMessageBytes: DEFAULT_MAX_SIZE_PER_MESSAGE_BYTES,
    maxInflightMessages: DEFAULT_MAX_INFLIGHT_MESSAGES,
    maxInflightBytes: DEFAULT_MAX_INFLIGHT_BYTES,
    maxUncommittedBytes: DEFAULT_MAX_UNCOMMITTED_BYTES,
    savesMessages: false,
    logger: SILENT_LOGGER,
    ...options,
  };
  if (config.id === NO_MEMBER) throw new InvalidRaftStateError('raft: member id 0 is reserved');
  requirePositive('electionTicks', config.electionTicks);
  requirePositive('heartbeatTicks', config.heartbeatTicks);
  requirePositive('maxSizePerMessageBytes', config.maxSizePerMessageBytes);
  requirePositive('maxInflightMessages', config.maxInflightMessages);
  requirePositive('maxInflightBytes', config.maxInflightBytes);
  requirePositive('maxUncommittedBytes', config.maxUncommittedBytes);
  if (config.electionTicks <= config.heartbeatTicks) {
    throw new InvalidRaftStateError(
      `raft: electionTicks (${config.electionTicks}) must exceed heartbeatTicks (${config.heartbeatTicks})`,
    );
  }
  return config;
}
