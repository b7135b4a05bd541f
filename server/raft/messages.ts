// Creates and classifies messages. All types share one object shape.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { type Entry, type MemberId, type Message, MessageType } from './types.ts';

/** A message being filled in. */
export type Draft = { -readonly [K in keyof Message]: Message[K] };

export const NO_ENTRIES: readonly Entry[] = [];

/** Sender, receiver and term of a message. */
export interface Envelope {
  readonly to: MemberId;
  readonly from: MemberId;
  readonly term: number;
}

/** A message of `type` with all other fields empty. */
export function newDraft(type: number, { to, from, term }: Envelope): Draft {
  return {
    type,
    to,
    from,
    term,
    logTerm: 0,
    index: 0,
    entries: NO_ENTRIES,
    commit: 0,
    snapshot: undefined,
    reject: false,
    rejectHint: 0,
    context: EMPTY_BYTES,
  };
}

/** Creates an entry whose term and index the leader will assign. */
export function unplacedEntry(type: number, data: Uint8Array): Entry {
  return { type, term: 0, index: 0, data };
}

/** Local-only types, which are ignored if received from the network. */
export function isLocalType(type: number): boolean {
  return (
    type === MessageType.hup ||
    type === MessageType.beat ||
    type === MessageType.unreachable ||
    type === MessageType.snapStatus ||
    type === MessageType.checkQuorum
  );
}

/** Response types, which are accepted only from members. */
export function isResponseType(type: number): boolean {
  return (
    type === MessageType.appResp ||
    type === MessageType.voteResp ||
    type === MessageType.heartbeatResp ||
    type === MessageType.readIndexResp ||
    type === MessageType.preVoteResp
  );
}

/** Requests forwarded to the leader. They carry no term. */
export function isForwardedType(type: number): boolean {
  return type === MessageType.prop || type === MessageType.readIndex;
}

/**
 * Types that must wait for fsync: responses that promise durable state, and vote requests, whose
 * description of the log must survive a crash.
 */
export function mustWait(type: number): boolean {
  return (
    type === MessageType.appResp ||
    type === MessageType.vote ||
    type === MessageType.voteResp ||
    type === MessageType.preVoteResp
  );
}
