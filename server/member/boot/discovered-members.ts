// Completes the configuration of a new member whose --initial-cluster is left to discovery: by the
// SRV records of a domain, or by registering in a running etcd cluster. A member that has data does
// not ask: its log knows the members.
import { addressOf } from '../../../lib/base/address.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { initialCluster } from '../../cluster/bootstrap.ts';
import type { InitialMember, ServerConfig } from '../../config/config.ts';
import { urlTexts } from '../../config/endpoint-url.ts';
import {
  initialClusterOf,
  parseInitialCluster,
  printInitialCluster,
} from '../../config/initial-cluster.ts';
import { DiscoveryError } from '../../discovery/discovery-error.ts';
import { StartError } from '../../host/start-error.ts';

/** Adds the discovered members to the configuration, if discovery is enabled. Throws StartError. */
export async function withDiscoveredMembers(
  config: ServerConfig,
  logger: Logger,
): Promise<ServerConfig> {
  const { srvDomain, endpoints } = config.discovery;
  if (endpoints.length > 0) return await registered(config, logger);
  if (srvDomain === '') return config;
  const { findSrvMembers } = await import('../../discovery/srv-members.ts');
  const service = { domain: srvDomain, serviceName: config.discovery.srvServiceName };
  const own = { name: config.name, advertisedPeerUrls: config.initialAdvertisePeerUrls };
  try {
    return withMembers(config, await findSrvMembers(service, own, logger));
  } catch (cause) {
    if (!(cause instanceof DiscoveryError)) throw cause;
    throw new StartError(`error setting up initial cluster: ${cause.message}`, { cause });
  }
}

async function registered(config: ServerConfig, logger: Logger): Promise<ServerConfig> {
  const { token } = config.discovery;
  const own = initialClusterOf(config.name, config.initialAdvertisePeerUrls);
  const alone = { ...withMembers(config, own), initialClusterToken: token };
  // A member joining a running cluster does not register, and fails later for lack of peers.
  if (config.initialClusterState === 'existing') return alone;
  const peerUrls = urlTexts(config.initialAdvertisePeerUrls);
  const [self] = initialCluster([{ name: config.name, peerUrls }], token).members;
  logger.info('Bootstrapping cluster using v3 discovery.');
  // Loaded lazily because it imports the client library.
  const { joinRegistry } = await import('../../discovery/join-registry.ts');
  let cluster: string;
  try {
    cluster = await joinRegistry(config.discovery, self?.id ?? 0n, own, logger);
  } catch (cause) {
    if (!(cause instanceof DiscoveryError)) throw cause;
    throw new StartError(`failed to join discovery cluster (${cause.message})`, { cause });
  }
  const found = withMembers(alone, cluster);
  refuseDuplicateUrls(found.initialCluster);
  return found;
}

function withMembers(config: ServerConfig, text: string): ServerConfig {
  return { ...config, initialCluster: parseInitialCluster(text), initialClusterText: text };
}

function refuseDuplicateUrls(members: readonly InitialMember[]): void {
  const addresses = members.flatMap(({ peerUrls }) => peerUrls.map((url) => addressOf(url.text)));
  if (new Set(addresses).size === addresses.length) return;
  throw new StartError(`discovery cluster ${printInitialCluster(members)} has duplicate url`);
}
