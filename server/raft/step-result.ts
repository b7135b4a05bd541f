// The result of `step`: accepted, or ignored with a reason. Bad network input never throws; the
// node counts and logs it.

export type IgnoredReason =
  /** A local-only or unknown type. */
  | 'badType'
  /** Wrong recipient or invalid sender. */
  | 'badAddress'
  /** Inconsistent numbers, entries or snapshot. */
  | 'malformed'
  /** A response from a sender outside the configuration. */
  | 'unknownMember'
  /** From an earlier term. */
  | 'oldTerm'
  /** A vote request while this member has a live leader. */
  | 'leaderAlive'
  /** The current role does not handle this type. */
  | 'notForThisRole'
  /** A request for the leader, when there is none or it cannot accept the request. */
  | 'dropped'
  /** The leader refers to entries that this log lacks: durable state was lost. */
  | 'beyondLog'
  /** A snapshot that is stale or does not include this member. */
  | 'unusableSnapshot';

export type StepResult =
  { readonly kind: 'taken' } | { readonly kind: 'ignored'; readonly reason: IgnoredReason };

export const TAKEN: StepResult = { kind: 'taken' };

export function ignored(reason: IgnoredReason): StepResult {
  return { kind: 'ignored', reason };
}
