// Refuses the first start of a restored directory that lacks members of the configured cluster. The
// directory wins over the flags, so machines that were each restored alone would run as separate,
// healthy clusters. Kubespray, OpenShift and the operator restore one member and name only that.

import type { Logger } from '../../../lib/base/logger.ts';
import { ClusterQuestionError, fetchMembers } from '../../cluster/transport/cluster-queries.ts';
import type { ServerConfig } from '../../config/config.ts';
import { urlTexts } from '../../config/endpoint-url.ts';
import { StartError } from '../../host/start-error.ts';
import type { HardState } from '../../raft/types.ts';
import { FOUNDING_QUESTION_MS } from '../parts/limits.ts';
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
 * that has joined, and any one of those may be restored alone. So only a running member counts. Of
 * two that start at once, one sees the other, because they ask when they listen. Throws StartError.
 */
export async function refuseSecondCluster(
  { config, storage, membership }: Parts<'config' | 'storage' | 'membership'>,
  logger: Logger,
): Promise<void> {
  if (!isUnstartedRestore(storage.snapshotIndex, storage.hardState)) return;
  if (config.forceNewCluster || membership.members().length !== 1) return;
  const own = urlTexts(config.initialAdvertisePeerUrls);
  const others = config.initialCluster.filter(
    ({ name, peerUrls }) =>
      name !== config.name && !peerUrls.some(({ text }) => own.includes(text)),
  );
  if (others.length === 0) return;
  const asker = createAsker(config, logger);
  const asked = others.map(({ name, peerUrls }) =>
    fetchMembers(asker, urlTexts(peerUrls), FOUNDING_QUESTION_MS).then(
      () => [name],
      (error: unknown) => {
        if (error instanceof ClusterQuestionError) return [];
        throw error;
      },
    ),
  );
  const running = (await Promise.all(asked).finally(() => asker.connector.close())).flat();
  if (running.length === 0) return;
  throw refusal(`the initial cluster has running members (${running.join(', ')})`, 1);
}

/** A restore writes a snapshot in term 1, and the first election begins term 2. */
function isUnstartedRestore(snapshotIndex: number, { term }: HardState): boolean {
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
