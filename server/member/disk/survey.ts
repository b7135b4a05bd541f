// Finds a damaged member's peers, and what they can do for it.

import { ConfChangeType, decodeConfChange, EntryType } from '../../../lib/proto/gen/raft.ts';
import { effectiveMemberIds } from '../../cluster/force-new.ts';
import { formatId, type Member, parseConfChangeContext } from '../../cluster/member.ts';
import { parseV2Store } from '../../cluster/v2-store-reader.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { ClusterSurvey, PeerState } from '../../repair/repair-plan.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';
import type { FoundLog } from '../boot/raft-log.ts';
import type { RepairPeers } from './disk-ports.ts';

/** `peerUrls` may be outdated. The first peer to respond provides the current members. */
export async function surveyCluster(
  peers: RepairPeers,
  { nodeId, clusterId }: WalMetadata,
  peerUrls: readonly string[],
): Promise<ClusterSurvey> {
  const members = await Promise.any(peerUrls.map((url) => peers.members(url, clusterId))).catch(
    () => [],
  );
  const ask = async (peer: Member, url: string): Promise<Answer> => {
    await peers.members(url, clusterId);
    return { peer, url, status: await peers.status(url) };
  };
  const others = members.filter(({ id }) => id !== nodeId);
  const asked = others.map((peer) =>
    Promise.any(peer.peerUrls.map((url) => ask(peer, url))).catch(() => undefined),
  );
  const answers = (await Promise.all(asked)).filter((answer) => answer !== undefined);
  // A member that is behind may not have applied the alarm about itself.
  const corruptIds = answers.flatMap(({ status }) => status['corruptIds']);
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
  readonly status: Readonly<Record<string, unknown>>;
}

function stateOf({ peer, url, status }: Answer, corruptIds: readonly unknown[]): PeerState {
  const { isHealthy, isLeader, appliedIndex, sizeBytes } = status;
  const store = {
    appliedIndex: Number(appliedIndex),
    sizeBytes: Number(sizeBytes),
    isLeader: isLeader === true,
  };
  return {
    ...{ id: peer.id, url, isVoter: !peer.isLearner, isHealthy: isHealthy !== false },
    // An alarm with the ID 0 does not know which member has diverged.
    isCorrupt: [peer.id, 0n].some((id) => corruptIds.includes(formatId(id))),
    store: isHealthy === undefined ? undefined : store,
  };
}

/** The peer URLs of the other members at the end of the log, for when the store cannot be read. */
export function peerUrlsOf(
  { snapshotData, confState, contents }: FoundLog,
  config: Pick<ServerConfig, 'initialCluster'>,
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
  const configured = config.initialCluster.flatMap(({ peerUrls }) =>
    peerUrls.map(({ text }) => text),
  );
  const urls = effectiveMemberIds(confState, contents.entries)
    .filter((id) => id !== contents.metadata.nodeId)
    .flatMap((id) => known.get(id) ?? configured);
  return [...new Set(urls)];
}
