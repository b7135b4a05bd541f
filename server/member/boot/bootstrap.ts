// Bootstraps a member with an empty disk: it forms a new cluster with others, or joins a running
// one. etcd: server/etcdserver/bootstrap.go bootstrapNewClusterNoWAL,
// bootstrapExistingClusterNoWAL.

import { lookup } from 'node:dns/promises';
import type { Logger } from '../../../lib/base/logger.ts';
import { MIN_CLUSTER_VERSION, SERVER_VERSION } from '../../../lib/base/version.ts';
import {
  BootstrapError,
  bootstrapLog,
  type InitialCluster,
  initialCluster,
} from '../../cluster/bootstrap.ts';
import type { Member } from '../../cluster/member.ts';
import { formatId, isStarted } from '../../cluster/member.ts';
import { hasPublished } from '../../cluster/restored-founders.ts';
import {
  type Asker,
  ClusterQuestionError,
  fetchAllVersions,
  fetchDowngradeEnabled,
  fetchMembers,
} from '../../cluster/transport/cluster-queries.ts';
import {
  checkCompatibility,
  JoinError,
  validateAgainst,
} from '../../cluster/transport/join-check.ts';
import { PeerConnector } from '../../cluster/transport/peer-connector.ts';
import type { ServerConfig } from '../../config/config.ts';
import { ConfigError } from '../../config/config-error.ts';
import { verifyBootstrap, verifyJoinExisting } from '../../config/initial-cluster.ts';
import { StartError } from '../../host/start-error.ts';
import { type ReplacementRecord, readReplacement } from '../../storage/disk-records.ts';
import { FOUNDING_QUESTION_MS } from '../components/limits.ts';
import type { FoundCluster } from '../parts/storage-options.ts';
import { findLocalAddress } from '../sockets/local-address.ts';
import { peerClientTls } from '../sockets/peer-client-tls.ts';
import { withDiscoveredMembers } from './discovered-members.ts';

/** Throws StartError when the configuration or the running cluster allows no such member. */
export async function foundCluster(given: ServerConfig, logger: Logger): Promise<FoundCluster> {
  try {
    const replacement = readReplacement(given.dataDir);
    if (replacement !== undefined) return await replacedMember(given, replacement, logger);
    const config = await withDiscoveredMembers(given, logger);
    return config.initialClusterState === 'new'
      ? await newCluster(config, logger)
      : await existingCluster(config, logger);
  } catch (cause) {
    if (cause instanceof BootstrapError || cause instanceof ConfigError) {
      throw new StartError(cause.message, { cause });
    }
    if (cause instanceof JoinError) {
      throw new StartError(`error validating peerURLs or versions: ${cause.message}`, { cause });
    }
    if (cause instanceof ClusterQuestionError) {
      throw new StartError(`cannot fetch cluster info from peer urls: ${cause.message}`, { cause });
    }
    throw cause;
  }
}

/** Checks the initial cluster of a member with an empty disk. It asks no other member. */
export async function verifiedCluster(config: ServerConfig): Promise<InitialCluster> {
  const resolve = async (host: string): Promise<string[]> =>
    (await lookup(host, { all: true })).map(({ address }) => address);
  if (config.initialClusterState === 'new') await verifyBootstrap(config, resolve);
  else verifyJoinExisting(config);
  return configuredCluster(config);
}

async function newCluster(config: ServerConfig, logger: Logger): Promise<FoundCluster> {
  const cluster = await verifiedCluster(config);
  const memberId = ownMember(config, cluster.members).id;
  const others = cluster.members.filter(({ id }) => id !== memberId);
  if (others.length > 0) await refuseSecondStart(config, memberId, others, logger);
  const { clusterId, members } = cluster;
  return { memberId, clusterId, log: bootstrapLog(members), others: [] };
}

/** A member that lost its disk must not bootstrap again, because it has forgotten its votes. */
async function refuseSecondStart(
  config: ServerConfig,
  memberId: bigint,
  others: readonly Member[],
  logger: Logger,
): Promise<void> {
  const peerClient = createAsker(config, logger);
  try {
    const urls = others.flatMap((member) => member.peerUrls).sort();
    const remote = await fetchMembers(peerClient, urls, FOUNDING_QUESTION_MS);
    const known = remote.members.find(({ id }) => id === memberId);
    if (known !== undefined && hasPublished(known)) {
      throw new StartError(`member ${memberId.toString(16)} has already been bootstrapped`);
    }
  } catch (error) {
    // No response is expected if the peers have not started yet.
    if (!(error instanceof ClusterQuestionError)) throw error;
  } finally {
    peerClient.connector.close();
  }
}

async function existingCluster(config: ServerConfig, logger: Logger): Promise<FoundCluster> {
  const configured = (await verifiedCluster(config)).members;
  const self = ownMember(config, configured);
  const remoteUrls = configured
    .filter((member) => member !== self)
    .flatMap((member) => member.peerUrls)
    .sort();
  const peerClient = createAsker(config, logger);
  try {
    const remote = await fetchMembers(peerClient, remoteUrls);
    const members = await validateAgainst(configured, remote.members);
    const memberId = ownMember(config, members).id;
    const others = members.filter(({ id }) => id !== memberId);
    await checkVersions(peerClient, others, logger);
    return { memberId, clusterId: remote.clusterId, log: undefined, others };
  } finally {
    peerClient.connector.close();
  }
}

/** Joins as the learner that `etcdctl member replace` has added, whatever the flags say. */
async function replacedMember(
  config: ServerConfig,
  record: ReplacementRecord,
  logger: Logger,
): Promise<FoundCluster> {
  const peerClient = createAsker(config, logger);
  const { clusterId, members } = await fetchMembers(peerClient, record.otherPeerUrls).finally(() =>
    peerClient.connector.close(),
  );
  const self = members.find(({ id }) => formatId(id) === record.newId);
  // A member that has already started may have acknowledged entries that were lost with its log.
  if (formatId(clusterId) !== record.clusterId || self?.isLearner !== true || isStarted(self)) {
    throw new StartError(
      'the replacement of this member is incomplete: run etcdctl member replace again',
    );
  }
  return {
    memberId: self.id,
    clusterId,
    log: undefined,
    others: members.filter((one) => one !== self),
  };
}

async function checkVersions(
  peerClient: Asker,
  others: readonly Member[],
  logger: Logger,
): Promise<void> {
  const versions = await fetchAllVersions(peerClient, others);
  const reachable = others.filter(({ id }) => versions.get(id) !== undefined);
  checkCompatibility({
    versions,
    downgradeEnabled: await fetchDowngradeEnabled(peerClient, reachable),
    serverVersion: SERVER_VERSION,
    minClusterVersion: MIN_CLUSTER_VERSION,
    logger,
  });
}

function configuredCluster(config: ServerConfig): InitialCluster {
  const members = config.initialCluster.map(({ name, peerUrls }) => ({
    name,
    peerUrls: peerUrls.map((url) => url.text),
  }));
  return initialCluster(members, config.initialClusterToken);
}

function ownMember(config: ServerConfig, members: readonly Member[]): Member {
  const self = members.find((member) => member.name === config.name);
  if (self === undefined) throw new StartError(`couldn't find local name "${config.name}"`);
  return self;
}

export function createAsker(config: ServerConfig, logger: Logger): Asker {
  const connector = new PeerConnector(peerClientTls(config), findLocalAddress(config, logger));
  return { connector, logger };
}
