// Queries the state of a damaged member's peers and plans its repair.

import { utf8Text } from '../../../lib/base/bytes.ts';
import { parseJson, readObject } from '../../../lib/base/json.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { freeBytesOf } from '../../../lib/process/disk-space.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { Member } from '../../cluster/member.ts';
import { fetchMembers } from '../../cluster/transport/cluster-questions.ts';
import { POST_ANSWER_BYTES_MAX } from '../../cluster/transport/limits.ts';
import { STATUS_PATH } from '../../cluster/transport/member-routes.ts';
import type { PeerConnector } from '../../cluster/transport/peer-connector.ts';
import { askPeer } from '../../cluster/transport/peer-question.ts';
import type { ServerConfig } from '../../config/config.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { readRepairRecord } from '../../storage/disk-records.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';
import { SURVEY_TIMEOUT_MS } from './limits.ts';
import { type PeerState, planRepair, type RepairFacts, type RepairPlan } from './repair-plan.ts';

/** `peerUrls` may be outdated. The first peer to respond provides the current members. */
export async function surveyRepair(
  config: ServerConfig,
  connector: PeerConnector,
  self: WalMetadata,
  peerUrls: readonly string[],
): Promise<{ readonly plan: RepairPlan; readonly peers: readonly PeerState[] }> {
  const paths = dataPaths(config.dataDir, config.walDir);
  const members = await Promise.any(peerUrls.map((url) => membersAt(connector, url, self))).catch(
    () => [],
  );
  const others = members.filter(({ id }) => id !== self.nodeId);
  const answers = others.map((peer) =>
    Promise.any(peer.peerUrls.map((url) => askState(connector, peer, url, self))).catch(
      () => undefined,
    ),
  );
  const survey = {
    voterCount: members.filter(({ isLearner }) => !isLearner).length,
    isRemoved: members.length > 0 && others.length === members.length,
    peers: (await Promise.all(answers)).filter((peer) => peer !== undefined),
  };
  const plan = planRepair(repairFacts(config, peerUrls), survey, await freeBytesOf(paths.rocks));
  return { plan, peers: survey.peers };
}

export function repairFacts(config: ServerConfig, peerUrls: readonly string[]): RepairFacts {
  const { attemptsMs } = readRepairRecord(dataPaths(config.dataDir, config.walDir));
  return {
    mode: config.disk.repair,
    hasPeers: peerUrls.length > 0,
    attemptsMs,
    nowMs: SYSTEM_CLOCK.wallMs(),
  };
}

async function membersAt(
  connector: PeerConnector,
  url: string,
  self: WalMetadata,
): Promise<readonly Member[]> {
  const found = await fetchMembers({ connector, logger: SILENT_LOGGER }, [url], SURVEY_TIMEOUT_MS);
  if (found.clusterId !== self.clusterId) throw new Error(`${url} belongs to another cluster`);
  return found.members;
}

async function askState(
  connector: PeerConnector,
  peer: Member,
  url: string,
  self: WalMetadata,
): Promise<PeerState> {
  await membersAt(connector, url, self);
  const { status, body } = await askPeer(connector, {
    url,
    path: STATUS_PATH,
    method: 'GET',
    timeoutMs: SURVEY_TIMEOUT_MS,
    answerBytesMax: POST_ANSWER_BYTES_MAX,
  });
  const { isHealthy, isLeader, appliedIndex, sizeBytes } = readObject(
    status === 200 ? parseJson(utf8Text(body)) : {},
  );
  const store = {
    appliedIndex: Number(appliedIndex),
    sizeBytes: Number(sizeBytes),
    isLeader: isLeader === true,
  };
  return {
    ...{ id: peer.id, url, isVoter: !peer.isLearner, isHealthy: isHealthy !== false },
    store: isHealthy === undefined ? undefined : store,
  };
}
