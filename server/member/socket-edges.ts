// The edges of a real member: the peer transport, the services on their listeners, the audit log,
// traces, the archive and the console.

import { GrpcStatus } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { MIN_CLUSTER_VERSION, SERVER_VERSION } from '../../lib/base/version.ts';
import { clearTimeout, setTimeout } from '../../lib/process/real-timers.ts';
import { readStatus } from '../cluster/member-status.ts';
import { fetchHashKv } from '../cluster/transport/cluster-queries.ts';
import type { PeerConnector } from '../cluster/transport/peer-connector.ts';
import { membersAt, statusAt } from '../cluster/transport/repair-survey.ts';
import { createRepairTicket } from '../cluster/transport/repair-ticket.ts';
import { fetchStoreCopy } from '../cluster/transport/store-copy.ts';
import type { Listeners, ListenOptions } from '../listen/types.ts';
import { createAsker } from './boot/bootstrap.ts';
import { findMemoryBudget } from './components/memory-limit.ts';
import { finishReplacement } from './disk/finish-replacement.ts';
import { notePriority } from './duties/leadership-duties.ts';
import { leaseTtlSecondsMin } from './member.ts';
import type { RepairPeers } from './parts/disk-ports.ts';
import type { EdgeContext, MemberEdges, MemberLinks, PeerPorts } from './parts/member-edges.ts';
import type { MemberParts } from './parts/member-parts.ts';
import { FounderCheck } from './peers/founder-check.ts';
import { type KeptTokens, keepTokens } from './peers/kept-tokens.ts';
import { leaderLinks } from './peers/leader-links.ts';
import { openPeerListeners } from './peers/peer-listeners.ts';
import { createPeerNetwork, type PeerNetwork } from './peers/peer-network.ts';
import { QuotaSupport } from './peers/quota-support.ts';
import { RaiseSupport } from './peers/raise-support.ts';
import { areWritesStuck } from './peers/write-quorum.ts';
import { clientOptions, openClientListeners, probeDuring } from './services/client-listeners.ts';
import { openAudit } from './services/open-audit.ts';
import { openTracing } from './services/open-tracing.ts';
import { createServices, type ServiceExtras, type Services } from './services/services.ts';
import { warnOfBypasses } from './services/tenancy.ts';
import { logPeerCertificate } from './sockets/peer-client-tls.ts';

/**
 * How long a stopping member waits for calls in flight. etcd waits the request timeout; its tests
 * expect about a second.
 */
const CALLS_GRACE_MS = 5000;

/** The same for JSON renewals, whose error makes Patroni demote its primary. An election fits. */
const RENEWALS_GRACE_MS = 3000;

/** Hashing a member's whole data takes seconds; etcd allows the request timeout. */
const HASH_QUESTION_MS = 10_000;

const CALLER = 'member/socket-edges.ts';

export async function openSocketEdges(context: EdgeContext): Promise<MemberEdges> {
  const { config, logging, life } = context;
  const { auditBytes } = findMemoryBudget(config);
  const audit = await life.start({
    name: 'audit log',
    phase: 'records',
    start: () =>
      config.audit && openAudit(config.audit, logging.logger('log/audit-file.ts'), auditBytes),
    close: (opened) => opened?.file.close(),
  });
  const tracing = await life.start({
    name: 'tracing',
    phase: 'records',
    start: () => openTracing(config, logging),
    close: (opened) => opened?.stop(),
  });
  const { secret, ticketDigest } = createRepairTicket();
  return {
    repairPeers: repairPeers(() => createAsker(config, logging.logger(CALLER)).connector, secret),
    probeDuring: (repair, wait) => probeDuring(context, repair, ticketDigest, wait),
    // The archive's code is loaded only if one is configured.
    openRecentLog: async (storage) => {
      if (config.archive === undefined) return undefined;
      const { openRecentLog } = await import('./duties/log-archive.ts');
      return openRecentLog(config, storage, leaseTtlSecondsMin(config));
    },
    connect: (member, ports) => connect(context, member, ports, { audit, tracing }),
    beforeRestart: async () => await audit?.file.close(),
  };
}

/** Connects only when asked, since most members never need a repair. */
function repairPeers(createConnector: () => PeerConnector, ticket: string): RepairPeers {
  let opened: PeerConnector | undefined;
  const connector = (): PeerConnector => {
    opened ??= createConnector();
    return opened;
  };
  const identity = {
    localPeerUrls: [],
    serverVersion: SERVER_VERSION,
    minClusterVersion: MIN_CLUSTER_VERSION,
  };
  return {
    members: (url, clusterId) => membersAt(connector(), url, clusterId),
    status: (url) => statusAt(connector(), url),
    copy: (url, { nodeId: localId, clusterId }, takesFiles) =>
      fetchStoreCopy(connector(), url, { localId, clusterId, takesFiles, ...identity }, ticket),
    close: () => opened?.close(),
  };
}

function connect(
  context: EdgeContext,
  member: MemberParts,
  ports: PeerPorts,
  extras: Pick<ServiceExtras, 'audit' | 'tracing'>,
): MemberLinks {
  const { logging } = context;
  const support = new QuotaSupport(member, logging.logger(CALLER));
  const unsupportedMembers = (): string[] => support.unsupportedMembers();
  const services = createServices(member, ports.leases, logging, {
    ...extras,
    unsupportedMembers,
    areWritesStuck: () =>
      areWritesStuck(
        member,
        (id) => transport.activeSince(id) !== undefined,
        (url) => statusAt(transport.connector, url).then(readStatus),
      ),
  });
  const tokenLogger = logging.logger('identity/token-journal.ts');
  const connector = (): PeerConnector => transport.connector;
  const founders = new FounderCheck(
    member,
    connector,
    logging.logger('member/peers/founder-check.ts'),
  );
  const trusts = (id: bigint): boolean => founders.trusts(id);
  const tokens = keepTokens(member, { connector, trusts }, tokenLogger);
  const network: PeerNetwork = createPeerNetwork(
    member,
    founders.guard(ports),
    logging,
    tokens?.answer,
  );
  const { transport, peerClient } = network;
  const raise = new RaiseSupport(member);
  network.server.prependListener('request', ({ headers }) => {
    raise.onRequest(headers);
    support.onRequest(headers);
    notePriority(member, headers);
  });
  const { leases } = ports;
  const sockets = new MemberSockets(context, {
    member,
    services,
    network,
    leases,
    tokens,
    founders,
  });
  const { reaches } = member.host;
  const { clusterId } = member.membership;
  return {
    ...leaderLinks(member, network),
    urls: sockets.urls,
    send: (all) => {
      const messages = raise.filter(support.filter(founders.filter(all)));
      transport.send(reaches === undefined ? messages : messages.filter(({ to }) => reaches(to)));
    },
    flush: () => sockets.flush(),
    onLeaderChanged: ({ leader }) => {
      if (leader !== 0n) transport.renewals.abandon();
    },
    onChanged: network.onChanged,
    setSuspended: network.setSuspended,
    onRestored: network.onRestored,
    activeSinceMs: (id) => transport.activeSince(id),
    activePeers: () => transport.activePeers(),
    raiseVerdict: () => raise.verdict(),
    isRestored: () => founders.isRestored,
    askHash: ({ id, peerUrls }, revision) =>
      fetchHashKv(
        peerClient,
        { urls: trusts(id) ? peerUrls : [], timeoutMs: HASH_QUESTION_MS },
        { clusterId, revision },
      ),
    openPeers: () => sockets.openPeers(),
    openClients: (isRemoved) => sockets.openClients(isRemoved),
    serve: () => sockets.serve(),
  };
}

interface Served extends Pick<PeerPorts, 'leases'> {
  readonly member: MemberParts;
  readonly services: Services;
  readonly network: PeerNetwork;
  readonly tokens: KeptTokens | undefined;
  readonly founders: FounderCheck;
}

/** Declares the components that listen. */
class MemberSockets {
  readonly urls: { client: readonly string[]; peer: readonly string[] } = { client: [], peer: [] };
  readonly #context: EdgeContext;
  readonly #served: Served;
  readonly #servesHttp2: PromiseWithResolvers<void> = Promise.withResolvers();
  #listenOptions: ListenOptions | undefined = undefined;
  #clients: readonly Listeners[] = [];

  constructor(context: EdgeContext, served: Served) {
    this.#context = context;
    this.#served = served;
  }

  flush(): void {
    for (const listeners of this.#clients) listeners.flushNow();
  }

  async openPeers(): Promise<void> {
    const { config, logging, life } = this.#context;
    const { member, network, services, tokens, founders } = this.#served;
    await life.start({
      name: 'founder check',
      phase: 'duties',
      start: () => founders.start(),
      close: (cancel) => cancel(),
    });
    await life.start({
      name: 'tokens',
      phase: 'archive',
      start: () => tokens?.load(),
      stop: () => tokens?.stop(),
      halt: () => tokens?.halt(),
    });
    await life.onStop({ name: 'services', phase: 'clients', close: () => services.close() });
    logPeerCertificate(config, member.registry);
    const { urls } = await life.start({
      name: 'peer listeners',
      phase: 'peers',
      start: () => openPeerListeners(config, network, logging, member.registry),
      close: (listeners) => listeners.close(0),
    });
    this.urls.peer = urls;
    await life.start({
      name: 'transport',
      phase: 'peers',
      start: () => network.transport.start(),
      close: () => network.transport.stop(),
    });
  }

  async openClients(isRemoved: () => boolean): Promise<void> {
    const { member, services, founders } = this.#served;
    founders.save();
    const close = (open: readonly Listeners[], graceMs: number): Promise<unknown> =>
      Promise.all(open.map((listeners) => listeners.close(graceMs)));
    this.#clients = await this.#context.life.start({
      name: 'client listeners',
      phase: 'clients',
      start: () => openClientListeners(member.config, services, this.#options()),
      stop: async (open) => {
        services.health.set(false);
        this.#servesHttp2.resolve();
        const closed = close(open, CALLS_GRACE_MS);
        const stopped = [GrpcStatus.unavailable, 'etcdserver: server stopped'] as const;
        services.grpc.stopStreams(...stopped, { sparesRenewals: true });
        const timer = setTimeout(() => services.grpc.stopStreams(...stopped), RENEWALS_GRACE_MS);
        // Nothing answers a removed member's proposals and reads, so they fail now.
        if (isRemoved() && member.node.stalls.state === 'healthy') member.node.stop();
        await closed.finally(() => clearTimeout(timer));
      },
      halt: (open) => close(open, 0),
    });
    this.urls.client = this.#clients[0]?.urls ?? [];
  }

  async serve(): Promise<void> {
    const { config, logging, life } = this.#context;
    const { member, services, tokens } = this.#served;
    const logger = logging.logger(CALLER);
    tokens?.start();
    if (member.storage.files !== undefined) finishReplacement(member, logger);
    const [{ archive }, { recentLog }] = [config, member];
    if (archive !== undefined && recentLog !== undefined) {
      const { startArchive } = await import('./duties/log-archive.ts');
      await life.start({
        name: 'archive',
        phase: 'archive',
        start: () =>
          startArchive(member, archive, recentLog, logging.logger('archive/archiver.ts')),
        stop: (archiver) => archiver.stop(),
        halt: (archiver) => void archiver.stop(),
      });
    }
    if (config.listenConsoleUrls.length > 0) {
      const { openConsole } = await import('./services/open-console.ts');
      await life.start({
        name: 'console',
        phase: 'clients',
        start: () => openConsole(this.#served, this.#options(), logger),
        close: (listeners) => listeners.close(0),
      });
    }
    this.#servesHttp2.resolve();
    services.serve();
    warnOfBypasses(member, logger);
    announce(this.#clients, logger);
  }

  #options(): ListenOptions {
    const { member, services } = this.#served;
    this.#listenOptions ??= {
      ...clientOptions(this.#context),
      onAccepted: services.tenancy.connections.accept,
      registry: member.registry,
      servesHttp2: this.#servesHttp2.promise,
    };
    return this.#listenOptions;
  }
}

/** Logs the readiness lines that operators and scripts wait for. */
function announce(open: readonly Listeners[], logger: Logger): void {
  logger.info('ready to serve client requests');
  logger.info('grpc service status changed', { service: '', status: 'SERVING' });
  for (const url of open.flatMap(({ urls }) => urls)) {
    const secure = url.startsWith('https') || url.startsWith('unixs');
    logger.info(`serving client traffic ${secure ? 'securely' : 'insecurely'}`, {
      traffic: 'grpc+http',
      address: url.replace(/^[a-z]+:\/\//, ''),
    });
  }
}
