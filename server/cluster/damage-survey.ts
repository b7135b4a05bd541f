// Finds a damaged member's peers, and what they can do for it.

import { ConfChangeType, decodeConfChange, EntryType } from '../../lib/proto/gen/raft.ts';
import type { ConfState, Entry } from '../raft/types.ts';
import type { ClusterSurvey, PeerState } from '../repair/repair-plan.ts';
import { effectiveMemberIds } from './force-new.ts';
import { formatId, type Member, parseConfChangeContext } from './member.ts';
import { type PublishedStatus, readStatus } from './member-status.ts';
import { parseV2Store } from './v2-store-reader.ts';

/** Requests to a peer URL, which work before the member has started. */
export interface SurveyedPeers {
  members(url: string, clusterId: bigint): Promise<readonly Member[]>;
  status(url: string): Promise<Readonly<Record<string, unknown>>>;
}

/** A member's log, from its newest snapshot on. */
interface OwnLog {
  readonly snapshotData: Uint8Array;
  readonly confState: ConfState | undefined;
  readonly contents: {
    readonly entries: readonly Entry[];
    readonly metadata: { readonly nodeId: bigint };
  };
}

/** `peerUrls` may be outdated. The first peer to respond provides the current members. */
export async function surveyCluster(
  peers: SurveyedPeers,
  { nodeId, clusterId }: { readonly nodeId: bigint; readonly clusterId: bigint },
  peerUrls: readonly string[],
): Promise<ClusterSurvey> {
  const members = await Promise.any(peerUrls.map((url) => peers.members(url, clusterId))).catch(
    () => [],
  );
  const ask = async (peer: Member, url: string): Promise<Answer> => {
    await peers.members(url, clusterId);
    return { peer, url, status: readStatus(await peers.status(url)) };
  };
  const others = members.filter(({ id }) => id !== nodeId);
  const asked = others.map((peer) =>
    Promise.any(peer.peerUrls.map((url) => ask(peer, url))).catch(() => undefined),
  );
  const answers = (await Promise.all(asked)).filter((answer) => answer !== undefined);
  // A member that is behind may not have applied the alarm about itself.
  const corruptIds = answers.flatMap(({ status }) => status.corruptIds);
  const voters = members.filter(({ isLearner }) => !isLearner);
  return {
    voterCount: voters.length,
    isVoter: voters.some(({ id }) => id === nodeId),
    isRemoved: members.length > 0 && others.length === members.length,
    peers: answers.map((answer) => stateOf(answer, corruptIds)),
  };
}

interface Answer {
  readonly peer: Member;
  readonly url: string;
  readonly status: PublishedStatus;
}

function stateOf({ peer, url, status }: Answer, corruptIds: readonly unknown[]): PeerState {
  const { isHealthy, isLeader, appliedIndex = 0, storeBytes: sizeBytes } = status;
  return {
    id: peer.id,
    url,
    isVoter: !peer.isLearner,
    isHealthy: isHealthy !== false,
    // An alarm with the ID 0 does not know which member has diverged.
    isCorrupt: [peer.id, 0n].some((id) => corruptIds.includes(formatId(id))),
    store: isHealthy === undefined ? undefined : { appliedIndex, sizeBytes, isLeader },
  };
}

/** The peer URLs of the other members at the end of the log, for when the store cannot be read. */
export function peerUrlsOf(
  { snapshotData, confState, contents }: OwnLog,
  configured: readonly string[],
): string[] {
  const known = new Map(
    parseV2Store(snapshotData)?.members.map(({ id, peerUrls }) => [id, peerUrls]),
  );
  for (const { type, data } of contents.entries) {
    const change = type === EntryType.confChange ? decodeConfChange(data) : undefined;
    if (change === undefined || change.type === ConfChangeType.removeNode) continue;
    const { peerUrls } = parseConfChangeContext(change.context).member;
    known.set(change.nodeId, [...(known.get(change.nodeId) ?? []), ...peerUrls]);
  }
  const urls = effectiveMemberIds(confState, contents.entries)
    .filter((id) => id !== contents.metadata.nodeId)
    .flatMap((id) => known.get(id) ?? configured);
  return [...new Set(urls)];
}
