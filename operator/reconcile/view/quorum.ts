// The quorum arithmetic that guards every action on a member.
//
// The current voters must commit a removal, and the remaining voters must keep a quorum. With v
// voters of which h are healthy, removing x needs h >= quorum(v) (x included, if it is healthy) and
// h' >= quorum(v - 1), where h' counts the healthy voters without x. Example: of 3 with one down,
// removing the failed voter is safe (2 >= 2, 2 >= 2), removing a healthy one is not (2 >= 2, but 1
// < 2).

export function quorumOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

export interface VoterCounts {
  readonly voters: number;
  readonly healthy: number;
}

/** Whether a voter can be removed from the member list. The last one never can. */
export function canRemoveVoter(
  { voters, healthy }: VoterCounts,
  isVictimHealthy: boolean,
): boolean {
  const staying = healthy - (isVictimHealthy ? 1 : 0);
  return voters > 1 && healthy >= quorumOf(voters) && staying >= quorumOf(voters - 1);
}

/** The smallest cluster that keeps its quorum while one voter is stopped. */
export const VOTERS_TO_HIDE_A_STOP = 3;

/**
 * Whether a voter may be stopped briefly. With one or two voters any stop loses the quorum. It is
 * still allowed when all are healthy, because the user requested the change and downtime is
 * unavoidable.
 */
export function canStopVoter({ voters, healthy }: VoterCounts): boolean {
  return voters <= 2 ? healthy === voters : healthy - 1 >= quorumOf(voters);
}
