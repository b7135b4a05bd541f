// Starts the console on a running member. Loaded only with --listen-console-urls.

import type { Logger } from '../../../lib/base/logger.ts';
import { SERVER_VERSION } from '../../../lib/base/version.ts';
import { formatId, type Member } from '../../cluster/member.ts';
import { urlTexts } from '../../config/endpoint-url.ts';
import type { Cluster, MemberRow } from '../../console/api.ts';
import { createConsoleHandler } from '../../console/handler.ts';
import { askStatus } from '../../console/peer-status.ts';
import { createRoutes } from '../../console/routes.ts';
import { listen } from '../../listen/listen.ts';
import type { Listeners, ListenOptions } from '../../listen/types.ts';
import type { LeaseAccess } from '../../node/lease-access.ts';
import { identityOfToken } from '../parts/call-access.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';
import { alarmName } from './maintenance.ts';
import { auditConsole } from './open-audit.ts';
import { createGateway, type Services } from './services.ts';

export interface ConsoleParts {
  readonly member: MemberParts;
  readonly services: Services;
  readonly network: PeerNetwork;
  readonly leases: LeaseAccess;
}

/** `options` are those of the client port, so that its rules for certificates hold here too. */
export async function openConsole(
  { member, services, network, leases }: ConsoleParts,
  { registry: _, ...options }: ListenOptions,
  logger: Logger,
): Promise<Listeners> {
  const { config, auth, lessor, access } = member;
  const { scanner, traffic } = await services.top.load();
  // One of its own: the client port's may be off.
  const gateway = createGateway(services, config, true);
  gateway.serve();
  // Viewers share one round of questions to the other members.
  let round: Promise<Cluster> | undefined;
  const cluster = (): Promise<Cluster> => {
    round ??= describeCluster(member, network).finally(() => {
      round = undefined;
    });
    return round;
  };
  const memberName = config.name;
  const handler = createConsoleHandler({
    routes: createRoutes({ memberName, auth, lessor, leases, scanner, traffic, cluster }),
    gateway: gateway.handle.bind(gateway),
    metrics: services.metricsHttp,
    auth,
    identityOf: (token) => identityOfToken(access, token),
    hostWhitelist: config.hostWhitelist,
    logger,
  });
  const http = auditConsole(member, services.auditor, handler);
  const listeners = await listen(urlTexts(config.listenConsoleUrls), { http }, options);
  for (const url of listeners.urls) logger.info('serving the console', { url });
  return listeners;
}

async function describeCluster(
  { book, node, raft, alarms, storage }: MemberParts,
  { asker }: PeerNetwork,
): Promise<Cluster> {
  const own = {
    version: SERVER_VERSION,
    appliedIndex: node.appliedIndex,
    sizeBytes: storage.backend.sizeBytes(),
  };
  const describe = async ({ id, name, isLearner, ...urls }: Member): Promise<MemberRow> => ({
    id: formatId(id),
    name,
    role: isLearner ? 'learner' : id === node.leader ? 'leader' : 'follower',
    clientUrls: urls.clientUrls,
    alarms: alarms.list().flatMap((one) => (one.memberId === id ? alarmName(one.alarm) : [])),
    status: id === book.localId ? own : await askStatus(asker.connector, urls.peerUrls),
  });
  return {
    id: formatId(book.clusterId),
    term: node.term,
    commitIndex: raft.committed,
    members: await Promise.all(book.members().map(describe)),
  };
}
