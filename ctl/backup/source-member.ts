// Chooses the member to take a snapshot from. It prefers the most up-to-date follower, because the
// leader needs its disk and network for writes.
import type { EtcdClient } from '../../client/client.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { atEndpoint } from '../endpoints.ts';
import type { ClientSettings } from '../global-flags.ts';
import { ANSWER_TIMEOUT_MS } from './limits.ts';

export interface MemberAnswer {
  readonly endpoint: string;
  readonly memberId: bigint;
  /** 0 while it knows of no leader. */
  readonly leaderId: bigint;
  readonly isLearner: boolean;
  readonly isCorrupt: boolean;
  readonly appliedIndex: number;
  readonly sizeBytes: number;
}

/** Undefined when no voter is healthy. */
export function chooseMember(answers: readonly MemberAnswer[]): MemberAnswer | undefined {
  const usable = answers.filter(
    ({ leaderId, isLearner, isCorrupt }) => leaderId !== 0n && !isLearner && !isCorrupt,
  );
  const isLeader = ({ memberId, leaderId }: MemberAnswer): boolean => memberId === leaderId;
  return usable.sort(
    (a, b) => Number(isLeader(a)) - Number(isLeader(b)) || b.appliedIndex - a.appliedIndex,
  )[0];
}

/** Throws ExitError when there is none to take a snapshot from. */
export async function findMember(
  settings: ClientSettings,
  endpoints: readonly string[],
): Promise<MemberAnswer> {
  const problems: string[] = [];
  const asked = endpoints.map((endpoint) =>
    atEndpoint(settings, endpoint, (client) => ask(client, endpoint)).catch((error: unknown) => {
      problems.push(`${endpoint}: ${messageOf(error)}`);
      return [];
    }),
  );
  const chosen = chooseMember((await Promise.all(asked)).flat());
  if (chosen !== undefined) return chosen;
  const why = problems.length === 0 ? 'none has a leader' : problems.join('; ');
  throw new ExitError(Exit.badConnection, `no healthy member to take a snapshot from (${why})`);
}

async function ask(client: EtcdClient, endpoint: string): Promise<readonly MemberAnswer[]> {
  const timeout = { timeoutMs: ANSWER_TIMEOUT_MS };
  const status = await client.maintenance.status({ endpoint, ...timeout });
  return [
    {
      endpoint,
      memberId: status.header?.memberId ?? 0n,
      leaderId: status.leader,
      isLearner: status.isLearner,
      isCorrupt: status.errors.some((text) => text.includes('CORRUPT')),
      appliedIndex: status.raftAppliedIndex,
      sizeBytes: status.dbSize,
    },
  ];
}
