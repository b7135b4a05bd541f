// Starts the console on a running member. Loaded only with --listen-console-urls.

import { cpuUsage, memoryUsage } from 'node:process';
import type { Logger } from '../../../lib/base/logger.ts';
import { SERVER_VERSION } from '../../../lib/base/version.ts';
import { PROCESS_SCHEDULER } from '../../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { formatId, type Member } from '../../cluster/member.ts';
import { urlTexts } from '../../config/endpoint-url.ts';
import type { Cluster, MemberRow } from '../../console/api.ts';
import { createConsoleHandler } from '../../console/handler.ts';
import { SAMPLE_INTERVAL_MS } from '../../console/limits.ts';
import { Monitor } from '../../console/monitor.ts';
import { askStatus } from '../../console/peer-status.ts';
import { createRoutes } from '../../console/routes.ts';
import { blockageOf } from '../../console/verdict.ts';
import { listen } from '../../listen/listen.ts';
import type { Listeners, ListenOptions } from '../../listen/types.ts';
import type { LeaseAccess } from '../../node/lease/lease-access.ts';
import { identityOfToken } from '../parts/call-access.ts';
import type { Parts } from '../parts/member-parts.ts';
import { ownStatus, type Reporting } from '../peers/own-status.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';
import { alarmName } from './maintenance.ts';
import { auditConsole } from './open-audit.ts';
import { createGateway, type Services } from './services.ts';

type Shown = Reporting & Parts<'membership' | 'raft'>;

export interface ConsoleParts {
  readonly member: Shown & Parts<'lessor' | 'auth' | 'access' | 'registry' | 'tokens'>;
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
  const { scanner, traffic, countClients } = await services.top.load();
  // A separate gateway, because the client port's may be disabled.
  const gateway = createGateway(services, config, true);
  gateway.serve();
  const hasLeader = (): boolean => member.node.leader !== 0n;
  const monitor = new Monitor({
    describeCluster: () => describeCluster(member, network),
    hasLeader,
    alarms: () =>
      member.alarms
        .list()
        .map((one) => ({ memberId: formatId(one.memberId), name: alarmName(one.alarm) })),
    metricsText: () => member.registry.print() + processUsage(),
  });
  const writeLimits = { txnOpsMax: config.maxTxnOps, requestBytesMax: config.maxRequestBytes };
  const memberName = config.name;
  const handler = createConsoleHandler({
    routes: createRoutes({
      reports: services.tenancy.reports,
      memberName,
      auth,
      lessor,
      leases,
      scanner,
      traffic,
      countClients,
      monitor,
      writeLimits,
    }),
    tenantOf: (user) => services.tenancy.admission.ofUser(user),
    clock: SYSTEM_CLOCK,
    signInState: () => ({ hasLeader: hasLeader() && blockageOf(monitor.health()) !== 'noQuorum' }),
    gateway: gateway.handle.bind(gateway),
    metrics: services.metricsHttp,
    auth,
    identityOf: (token) => identityOfToken(access, token),
    endToken: (token) => member.tokens.end?.(token),
    hostWhitelist: config.hostWhitelist,
    logger,
  });
  const http = auditConsole(member, services.auditor, handler);
  const handlers = { http, calls: services.grpc };
  const listeners = await listen(urlTexts(config.listenConsoleUrls), handlers, options);
  for (const url of listeners.urls) logger.info('serving the console', { url });
  monitor.sample();
  const stopSampling = PROCESS_SCHEDULER.every(SAMPLE_INTERVAL_MS, () => monitor.sample());
  return {
    urls: listeners.urls,
    get connectionCount() {
      return listeners.connectionCount;
    },
    flushNow: () => listeners.flushNow(),
    close: (graceMs) => {
      stopSampling();
      return listeners.close(graceMs);
    },
  };
}

/** The registry has these as of the last scrape, and a scrape also lists all open files. */
function processUsage(): string {
  const { user, system } = cpuUsage();
  const cpu = `process_cpu_seconds_total ${(user + system) / 1e6}\n`;
  return `${cpu}process_resident_memory_bytes ${memoryUsage.rss()}\n`;
}

async function describeCluster(member: Shown, { peerClient }: PeerNetwork): Promise<Cluster> {
  const { membership, node, raft, alarms } = member;
  const own = { version: SERVER_VERSION, ...ownStatus(member) };
  const describe = async ({ id, name, isLearner, ...urls }: Member): Promise<MemberRow> => ({
    id: formatId(id),
    name,
    role: isLearner ? 'learner' : id === node.leader ? 'leader' : 'follower',
    clientUrls: urls.clientUrls,
    alarms: alarms.list().flatMap((one) => (one.memberId === id ? alarmName(one.alarm) : [])),
    ...(id === membership.localId
      ? { status: own }
      : await askStatus(peerClient.connector, urls.peerUrls)),
  });
  return {
    id: formatId(membership.clusterId),
    term: node.term,
    commitIndex: raft.committed,
    members: await Promise.all(membership.members().map(describe)),
  };
}
