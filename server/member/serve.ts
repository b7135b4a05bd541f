// Runs a member from start to shutdown: storage, node, listeners, readiness, stop. The host handles
// process-wide concerns. etcd: server/embed/etcd.go.

import { GrpcStatus } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { MetricRegistry } from '../../lib/base/metrics.ts';
import type { Cancel } from '../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import type { Archiver } from '../archive/archiver.ts';
import { fetchHashKv } from '../cluster/transport/cluster-questions.ts';
import type { EndpointUrl, ServerConfig } from '../config/config.ts';
import { listen } from '../listen/listen.ts';
import type { Listeners, ListenOptions } from '../listen/types.ts';
import type { Logging } from '../log/logging.ts';
import type { LeaseAccess } from '../node/lease-access.ts';
import type { Tracing } from '../tracing/tracing.ts';
import { applyRootPassword } from './boot/root-password.ts';
import { startV2Expiry } from './boot/v2-content.ts';
import type { DamageKeeper } from './disk/damage-keeper.ts';
import { finishReplacement } from './disk/finish-replacement.ts';
import { CorruptionChecks } from './duties/corruption-checks.ts';
import { startElectionAdvance } from './duties/election-advance.ts';
import { startLearnerDuties } from './duties/learner-duties.ts';
import { notePriority, startPriorityDuties } from './duties/priority-duties.ts';
import { createMember, electionTicks, type MemberHooks } from './member.ts';
import {
  CALLS_GRACE_MS,
  HAND_OVER_POLL_MS,
  HASH_QUESTION_MS,
  REMOVED_GRACE_MS,
  REMOVED_LEADER_MS_MAX,
  REMOVED_LOOK_MS,
} from './parts/limits.ts';
import type { MemberHost } from './parts/member-host.ts';
import type { MemberParts } from './parts/member-parts.ts';
import { findMemoryBudget } from './parts/memory-limit.ts';
import { handOver, leaderLeases, othersVersions, promoteAtLeader } from './peers/leader-links.ts';
import { openPeerListeners } from './peers/peer-listeners.ts';
import { createPeerNetwork, type PeerNetwork } from './peers/peer-network.ts';
import { QuotaSupport } from './peers/quota-support.ts';
import { type OpenAudit, openAudit } from './services/open-audit.ts';
import { openTracing } from './services/open-tracing.ts';
import { createLeaseAccess, createServices, type Services } from './services/services.ts';
import { warnOfBypasses } from './services/tenancy.ts';
import { listenerSockets } from './sockets/listener-sockets.ts';
import { listenerTls } from './sockets/listener-tls.ts';
import { logPeerCertificate, peerClientTls } from './sockets/peer-client-tls.ts';

const CALLER = 'member/serve.ts';

/** Holds a member's open resources, which are closed in reverse order. */
export class RunningServer {
  readonly #config: ServerConfig;
  readonly #logging: Logging;
  readonly #logger: Logger;
  readonly #host: MemberHost;
  readonly #open: Listeners[] = [];
  /** Starts serving clients. */
  #serve: () => void = () => undefined;
  #member: MemberParts | undefined = undefined;
  #tracing: Tracing | undefined = undefined;
  #services: Services | undefined = undefined;
  #audit: OpenAudit | undefined = undefined;
  #quotaSupport: QuotaSupport | undefined = undefined;
  #network: PeerNetwork | undefined = undefined;
  #consoleListeners: Listeners | undefined = undefined;
  #peerListeners: Listeners | undefined = undefined;
  #stopping: Promise<void> | undefined = undefined;
  #closingLog: Promise<void> | undefined = undefined;
  #isRemoved = false;
  /** The remaining members know that this member was removed. */
  #isRemovalKnown = false;
  #checks: CorruptionChecks | undefined = undefined;
  #learnerDuties: Cancel | undefined = undefined;
  #priorityDuties: Cancel | undefined = undefined;
  #electionAdvance: Cancel | undefined = undefined;
  #v2Expiry: Cancel | undefined = undefined;
  #archiver: Archiver | undefined = undefined;
  #damageKeeper: DamageKeeper | undefined = undefined;

  constructor(config: ServerConfig, logging: Logging, host: MemberHost) {
    this.#config = config;
    this.#logging = logging;
    this.#logger = logging.logger(CALLER);
    this.#host = host;
  }

  /** Where gRPC clients are served; a port 0 is replaced by the real one. */
  get clientUrls(): readonly string[] {
    return this.#open[0]?.urls ?? [];
  }

  get peerUrls(): readonly string[] {
    return this.#peerListeners?.urls ?? [];
  }

  /** Resolves once the member serves, which takes a quorum; rejects when it cannot start. */
  async start(): Promise<void> {
    const config = this.#config;
    this.#audit =
      config.audit &&
      openAudit(
        config.audit,
        this.#logging.logger('log/audit-file.ts'),
        findMemoryBudget(config).auditBytes,
      );
    this.#tracing = await openTracing(config, this.#logging);
    const member = await createMember(config, this.#logging, this.#hooks());
    this.#member = member;
    const leases = createLeaseAccess(
      member,
      leaderLeases(member, () => this.#network),
    );
    const support = new QuotaSupport(member, this.#logger);
    this.#quotaSupport = support;
    this.#services = createServices(member, leases, this.#logging, {
      tracing: this.#tracing,
      audit: this.#audit,
      unsupportedMembers: () => support.unsupportedMembers(),
    });
    this.#network = this.#createNetwork(member, leases);
    this.#host.onBuilt?.(member);
    try {
      const { registry } = member;
      logPeerCertificate(config, registry);
      this.#peerListeners = await openPeerListeners(config, this.#network, this.#logging, registry);
      this.#network.transport.start();
      await this.#watchDisk(member, this.#network);
      this.#checks = createChecks(member, this.#network, this.#logging);
      await this.#checks.checkBeforeServing();
      const servesHttp2 = new Promise<void>((resolve) => {
        this.#serve = resolve;
      });
      // Listen early, so that liveness probes succeed during a long log replay.
      const options = listenOptions(member, this.#services, this.#logging, servesHttp2);
      await openListeners(config, this.#services, options, this.#open);
      member.node.start();
      this.#host.onListening?.();
      this.#startElectionAdvance(member, this.#network);
      this.#learnerDuties = startLearnerDuties(
        member,
        this.#network.transport,
        this.#logging.logger('member/duties/learner-duties.ts'),
      );
      this.#v2Expiry = startV2Expiry(member);
      await new Promise<void>((resolve) => member.duties.start(resolve));
      this.#checks.start();
      await this.#checks.whenRecovered();
      await applyRootPassword(member, this.#logger);
      this.#priorityDuties = startPriorityDuties(member);
      member.indexKeeper.start();
      if (member.storage.files !== undefined) finishReplacement(member, this.#logger);
      member.storage.upgrade?.().catch((error: unknown) => this.#fail(error));
      this.#archiver = await this.#startArchive(member);
      if (config.listenConsoleUrls.length > 0) {
        const { openConsole } = await import('./services/open-console.ts');
        const parts = { member, leases, services: this.#services, network: this.#network };
        this.#consoleListeners = await openConsole(parts, options, this.#logger);
      }
      this.#serve();
      this.#services.serve();
    } catch (error) {
      await this.stop();
      throw error;
    }
    warnOfBypasses(member, this.#logger);
    announce(this.#open, this.#logger);
  }

  #createNetwork(member: MemberParts, leases: LeaseAccess): PeerNetwork {
    const network = createPeerNetwork(member, leases, this.#logging, {
      tls: peerClientTls(this.#config),
      onRemoved: (isTold) => this.#onRemoved(isTold),
    });
    network.server.prependListener('request', ({ headers }) => {
      this.#quotaSupport?.onRequest(headers);
      notePriority(member, headers);
    });
    return network;
  }

  /** Loads the disk code only for members with a data directory. */
  async #watchDisk(member: MemberParts, { asker }: PeerNetwork): Promise<void> {
    const { files } = member.storage;
    if (files === undefined) return;
    const { scheduler, restart } = this.#host;
    scheduler.every(this.#config.heartbeatIntervalMs, () => {
      const error = member.disk.tick();
      if (error !== undefined) this.#fail(error);
    });
    const loaded = await import('./disk/damage-keeper.ts');
    this.#damageKeeper = new loaded.DamageKeeper({
      ...{ member, files, asker },
      logger: this.#logging.logger('member/disk/damage-keeper.ts'),
      restart:
        restart &&
        (async (): Promise<void> => {
          await this.#audit?.file.close();
          restart();
        }),
    });
    await this.#damageKeeper.start();
  }

  /** Loads the archive code only if an archive is configured. */
  async #startArchive(member: MemberParts): Promise<Archiver | undefined> {
    const { config, recentLog } = member;
    if (config.archive === undefined || recentLog === undefined) return undefined;
    const { startArchive } = await import('./duties/log-archive.ts');
    const logger = this.#logging.logger('archive/archiver.ts');
    return await startArchive(member, config.archive, recentLog, logger);
  }

  #startElectionAdvance({ config, book, node }: MemberParts, { transport }: PeerNetwork): void {
    // A single member becomes leader immediately.
    if (book.members().length === 1) return;
    this.#electionAdvance = startElectionAdvance({
      isEnabled: config.initialElectionTickAdvance,
      electionTicks: electionTicks(config),
      activePeers: () => transport.activePeers(),
      hasLeader: () => node.leader !== 0n,
      advanceTicks: (ticks) => node.advanceTicks(ticks),
      scheduler: this.#host.scheduler,
      logger: this.#logging.logger('member/duties/election-advance.ts'),
    });
  }

  /** Hands leadership over, lets calls in flight end, then closes node, log and store. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /**
   * Stops abruptly, like a killed process, with no further responses or commits. For a host that
   * keeps running and has already stopped the scheduler.
   */
  async halt(): Promise<void> {
    const member = this.#member;
    if (member === undefined) return;
    const closed = [...this.#open, this.#peerListeners, this.#consoleListeners].map((listeners) =>
      listeners?.close(0),
    );
    this.#network?.transport.stop();
    member.duties.stop();
    member.node.halt();
    this.#damageKeeper?.stop();
    this.#services?.close();
    void this.#archiver?.stop();
    await Promise.all([
      ...closed,
      member.exports.stop(),
      this.#tracing?.stop(),
      this.#audit?.file.close(),
    ]);
    await this.#closeLog(member);
    await member.storage.backend.close();
  }

  /** Idempotent, because a halt may interrupt a stop. */
  #closeLog({ storage }: MemberParts): Promise<void> {
    this.#closingLog ??= new Promise((resolve) => storage.wal.close(resolve));
    return this.#closingLog;
  }

  async #stop(): Promise<void> {
    const member = this.#member;
    if (member === undefined) return await this.#audit?.file.close();
    const fields = { name: this.#config.name, 'data-dir': this.#config.dataDir };
    this.#logger.info('closing etcd server', fields);
    this.#host.onStopping?.();
    this.#priorityDuties?.();
    this.#damageKeeper?.stop();
    const startMs = SYSTEM_CLOCK.monotonicMs();
    // Stop exports first. They compete for CPU and disk, and their calls end below anyway.
    const exportsEnded = member.exports.stop();
    if (!this.#isRemoved) await handOver(member, this.#network, this.#logger);
    this.#learnerDuties?.();
    this.#electionAdvance?.();
    this.#v2Expiry?.();
    this.#checks?.stop();
    member.duties.stop();
    this.#services?.health.set(false);
    this.#serve();
    await this.#consoleListeners?.close(0);
    const closed = this.#open.map((listeners) => listeners.close(CALLS_GRACE_MS));
    this.#services?.grpc.stopStreams(GrpcStatus.unavailable, 'etcdserver: server stopped');
    // Nothing answers a removed member's proposals and reads, so they fail now.
    if (this.#isRemoved && member.node.stalls.state === 'healthy') member.node.stop();
    await Promise.all(closed);
    this.#services?.close();
    await this.#archiver?.stop();
    const traced = this.#tracing?.stop();
    // Closing the log would block on a stalled disk, with no ticks left to detect it.
    while (member.node.stalls.state !== 'healthy') {
      await new Promise<void>((resolve) => this.#host.scheduler.after(HAND_OVER_POLL_MS, resolve));
    }
    member.node.stop();
    member.watchPump.stop();
    this.#network?.transport.stop();
    await this.#peerListeners?.close(0);
    await exportsEnded;
    await this.#closeLog(member);
    await member.indexKeeper.stop(startMs);
    await member.storage.backend.close();
    await traced;
    await this.#audit?.file.close();
    this.#logger.info('closed etcd server', fields);
  }

  #hooks(): MemberHooks {
    const { reaches } = this.#host;
    return {
      host: this.#host,
      registry: new MetricRegistry(),
      flush: () => {
        for (const listeners of this.#open) listeners.flushNow();
      },
      onFatal: (error) => this.#fail(error),
      onLeaderChanged: (state) => {
        if (state.leader !== 0n) this.#network?.transport.renewals.abandon();
        const member = this.#member;
        if (state.role === 'leader')
          this.#host.scheduler.soon(() => member?.duties.monitorVersion());
      },
      network: {
        send: (all) => {
          const messages = this.#quotaSupport?.filter(all) ?? all;
          this.#network?.transport.send(
            reaches === undefined ? messages : messages.filter(({ to }) => reaches(to)),
          );
        },
        onChanged: (outcome) => this.#network?.onChanged(outcome),
        onRestored: () => this.#onRestored(),
        activeSinceMs: (id) => this.#network?.transport.activeSince(id),
        promoteAtLeader: (id, authorization, done) =>
          promoteAtLeader(this.#member, this.#network, { id, authorization }, done),
        othersVersions: (done) => othersVersions(this.#member, this.#network, done),
      },
    };
  }

  /** The disk failed, or an invariant broke: nothing in memory may be acknowledged any more. */
  #fail(error: unknown): void {
    this.#logger.fatal('etcd server cannot continue', { error });
    this.#host.onFatal(error);
  }

  #onRestored(): void {
    this.#network?.onRestored();
    const { book, duties } = this.#member ?? {};
    if (book?.member(book.localId)?.name === this.#config.name) duties?.confirmPublished();
  }

  #onRemoved(isTold: boolean): void {
    if (isTold) this.#isRemovalKnown = true;
    if (this.#isRemoved) return;
    this.#isRemoved = true;
    this.#logger.error('server error', {
      error: 'the member has been permanently removed from the cluster',
    });
    this.#logger.warn('data-dir used by this member must be removed');
    this.#stopRemoved(0);
  }

  /**
   * A removed member cannot serve its clients, so it stops once a remaining member has rejected it,
   * which proves that the removal is known. A leader waits longer for that, since the survivor of a
   * two-member cluster would otherwise wait for its vote forever.
   */
  #stopRemoved(waitedMs: number): void {
    this.#host.scheduler.after(REMOVED_LOOK_MS, () => {
      const node = this.#member?.node;
      const limitMs = node?.isLeader ? REMOVED_LEADER_MS_MAX : REMOVED_GRACE_MS;
      // The rejection can arrive before this member has applied the removal that it was asked for.
      const owesAnswer = (node?.pendingConfChanges ?? 0) > 0;
      if ((owesAnswer || !this.#isRemovalKnown) && waitedMs < limitMs) {
        this.#stopRemoved(waitedMs + REMOVED_LOOK_MS);
        return;
      }
      this.stop().then(
        () => this.#host.onRemoved(),
        (error: unknown) => this.#fail(error),
      );
    });
  }
}

function createChecks(
  member: MemberParts,
  { asker }: PeerNetwork,
  logging: Logging,
): CorruptionChecks {
  const { clusterId } = member.book;
  return new CorruptionChecks({
    member,
    settings: member.config,
    askHash: ({ peerUrls }, revision) =>
      fetchHashKv(asker, { urls: peerUrls, timeoutMs: HASH_QUESTION_MS }, { clusterId, revision }),
    clock: SYSTEM_CLOCK,
    scheduler: member.host.scheduler,
    logger: logging.logger('member/duties/corruption-checks.ts'),
  });
}

function listenOptions(
  member: MemberParts,
  { tenancy }: Services,
  logging: Logging,
  servesHttp2: Promise<void>,
): ListenOptions {
  const { config, registry } = member;
  return {
    onAccepted: tenancy.connections.accept,
    logger: logging.logger('listen/listen.ts'),
    clock: SYSTEM_CLOCK,
    registry,
    servesHttp2,
    endpoint: 'client',
    ...listenerSockets(config),
    ...listenerTls(config, config.clientTls),
  };
}

async function openListeners(
  config: ServerConfig,
  services: Services,
  options: ListenOptions,
  open: Listeners[],
): Promise<void> {
  const separateHttp = config.listenClientHttpUrls.length > 0;
  const { grpc, http, metricsHttp } = services;
  open.push(
    await listen(
      textsOf(config.listenClientUrls),
      separateHttp ? { grpc } : { grpc, http },
      options,
    ),
  );
  if (separateHttp) {
    open.push(await listen(textsOf(config.listenClientHttpUrls), { http }, options));
  }
  if (config.listenMetricsUrls.length > 0) {
    const handlers = { http: metricsHttp };
    // Probes and scrapers do not count as clients.
    const { registry: _, onAccepted: __, ...others } = options;
    open.push(await listen(textsOf(config.listenMetricsUrls), handlers, others));
  }
}

function textsOf(urls: readonly EndpointUrl[]): string[] {
  return urls.map((url) => url.text);
}

/** Logs the readiness lines that operators and scripts wait for. */
function announce(open: readonly Listeners[], logger: Logger): void {
  logger.info('ready to serve client requests');
  for (const listeners of open) {
    for (const url of listeners.urls) {
      const secure = url.startsWith('https') || url.startsWith('unixs');
      logger.info(`serving client traffic ${secure ? 'securely' : 'insecurely'}`, {
        traffic: 'grpc+http',
        address: url.replace(/^[a-z]+:\/\//, ''),
      });
    }
  }
}
