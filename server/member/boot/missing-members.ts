// Refuses the first start of a restored directory that lacks members of the configured cluster. The
// directory wins over the flags, so machines that were each restored alone would run as separate,
// healthy clusters. Kubespray, OpenShift and the operator restore one member and name only that.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Member } from '../../cluster/member.ts';
import { placeInSource, SOURCE_MEMBERS_KEY } from '../../cluster/source-members.ts';
import {
  type Asker,
  ClusterQuestionError,
  fetchMembers,
} from '../../cluster/transport/cluster-queries.ts';
import type { ServerConfig } from '../../config/config.ts';
import { urlTexts } from '../../config/endpoint-url.ts';
import { StartError } from '../../host/start-error.ts';
import type { HardState } from '../../raft/types.ts';
import { FOUNDING_QUESTION_MS } from '../components/limits.ts';
import type { Parts } from '../parts/member-parts.ts';
import { createAsker } from './bootstrap.ts';
import { withDiscoveredMembers } from './discovered-members.ts';
import type { FoundLog } from './raft-log.ts';

/** Throws StartError. */
export async function refuseMissingMembers(
  given: ServerConfig,
  { start, confState, contents }: FoundLog,
  logger: Logger,
): Promise<void> {
  if (!isUnstartedRestore(start.index, contents.hardState) || confState === undefined) return;
  if (given.forceNewCluster || given.initialClusterState !== 'new') return;
  const count = confState.voters.length;
  // A discovery service cannot be asked without registering.
  if (given.discovery.endpoints.length > 0) {
    if (count === 1) throw refusal('--discovery-token stands for several members', count);
    return;
  }
  const { initialCluster } = count === 1 ? await withDiscoveredMembers(given, logger) : given;
  if (initialCluster.length <= count) return;
  const names = initialCluster.map(({ name }) => name).join(', ');
  throw refusal(`the initial cluster has the members ${names}`, count);
}

/**
 * With --initial-cluster-state=existing the list may be outdated: kubeadm leaves it on every node
 * that has joined, and any one of those may be restored alone. So only a running member counts. Its
 * lists also lack the nodes that joined later, which the source knows. Of two that start at once,
 * one sees the other, because they ask when they listen. Throws StartError.
 */
export async function refuseSecondCluster(
  { config, storage, store, membership }: Parts<'config' | 'storage' | 'store' | 'membership'>,
  logger: Logger,
): Promise<void> {
  if (!isUnstartedRestore(storage.snapshotIndex, storage.hardState)) return;
  if (config.forceNewCluster || membership.members().length !== 1) return;
  const own = urlTexts(config.initialAdvertisePeerUrls);
  const listed = config.initialCluster
    .map(({ name, peerUrls }) => ({ name, peerUrls: urlTexts(peerUrls) }))
    .filter(
      ({ name, peerUrls }) => name !== config.name && !peerUrls.some((url) => own.includes(url)),
    );
  const source = placeInSource(store.backend.get('meta', SOURCE_MEMBERS_KEY), own);
  if (listed.length === 0 && source === undefined) return;
  const asker = createAsker(config, logger);
  const [running, apart] = await Promise.all([
    answering(asker, listed),
    // What is left of the source itself still lists this machine. It is no second restore.
    answering(asker, source?.others ?? [], source?.id),
  ]).finally(() => asker.connector.close());
  if (running.length > 0) {
    throw refusal(`the initial cluster has running members (${running.join(', ')})`, 1);
  }
  if (apart.length === 0) return;
  throw new StartError(
    `other members of the backup (${apart.join(', ')}) already run without this one, and the data ` +
      'directory was restored as a cluster of 1, which would run apart from them; either restore ' +
      'again on every machine with --name, --initial-cluster and --initial-advertise-peer-urls, or ' +
      'empty this directory and join them with etcdctl member add, or stop them',
  );
}

/** The names of the peers that run, unless their cluster has the member `exceptWithId`. */
async function answering(
  asker: Asker,
  peers: readonly Pick<Member, 'name' | 'peerUrls'>[],
  exceptWithId?: bigint,
): Promise<string[]> {
  const asked = peers.map(({ name, peerUrls }) =>
    fetchMembers(asker, peerUrls, FOUNDING_QUESTION_MS).then(
      ({ members }) => (members.some(({ id }) => id === exceptWithId) ? [] : [name]),
      (error: unknown) => {
        if (error instanceof ClusterQuestionError) return [];
        throw error;
      },
    ),
  );
  return (await Promise.all(asked)).flat();
}

/** A restore writes a snapshot in term 1, and the first election begins term 2. */
export function isUnstartedRestore(snapshotIndex: number, { term }: HardState): boolean {
  return snapshotIndex > 0 && term === 1;
}

function refusal(configured: string, count: number): StartError {
  return new StartError(
    `${configured}, but the data directory was restored as a cluster of ${count}, which would run ` +
      'apart from them; either restore again on every machine with --name, --initial-cluster and ' +
      '--initial-advertise-peer-urls, or name only the restored members in the --initial-cluster of ' +
      'this start, and add the others with etcdctl member add',
  );
}
