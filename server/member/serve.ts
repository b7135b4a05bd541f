// Runs a member from start to shutdown, as a list of components. The host supplies time, storage
// and sockets, and handles process-wide concerns. etcd: server/embed/etcd.go.

import { must } from '../../lib/base/assert.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { type Cancel, wait } from '../../lib/process/scheduler.ts';
import type { ServerConfig } from '../config/config.ts';
import type { Logging } from '../log/logging.ts';
import { resetPassword } from '../node/duties/password-reset.ts';
import { createNodeMetrics } from '../node/metrics.ts';
import { RepairMachine } from '../repair/repair-machine.ts';
import { refuseSecondCluster } from './boot/missing-members.ts';
import { raiseRevision } from './boot/raise-revision.ts';
import { applyRootPassword } from './boot/root-password.ts';
import { startV2Expiry } from './boot/v2-content.ts';
import { Lifecycle, type Phase } from './components/lifecycle.ts';
import { HAND_OVER_POLL_MS } from './components/limits.ts';
import { DiskKeeper } from './disk/disk-keeper.ts';
import { CorruptionChecks } from './duties/corruption-checks.ts';
import { startElectionAdvance } from './duties/election-advance.ts';
import { HandOver } from './duties/leadership-duties.ts';
import { startLearnerDuties } from './duties/learner-duties.ts';
import { startMemoryDuties } from './duties/memory-duties.ts';
import { startSpaceDuties } from './duties/space-duties.ts';
import { createMember, electionTicks, openMemberStorage } from './member.ts';
import { openMemberTokens } from './parts/call-access.ts';
import type { MemberEdges, MemberLinks, NetworkHooks } from './parts/member-edges.ts';
import type { MemberHost } from './parts/member-host.ts';
import type { MemberParts } from './parts/member-parts.ts';
import { outlastRemoval } from './peers/leaving.ts';
import { createPeerPorts } from './peers/peer-ports.ts';
import { createPeerSurvey, type PeerSurvey } from './peers/peer-survey.ts';
import { createLeaseAccess } from './services/member-leases.ts';

/** A member with its network. */
interface Built {
  readonly member: MemberParts;
  readonly links: MemberLinks;
  readonly survey: PeerSurvey;
  readonly handOver: HandOver;
  readonly onRemoved: () => void;
  readonly onFatal: (error: unknown) => void;
}

/** Background work, by name in the order of starting. What it returns is called at a stop. */
type Duties = Readonly<Record<string, (built: Built, logging: Logging) => Cancel | undefined>>;

/** They start right after Raft. */
const MEMBER_DUTIES: Duties = {
  'election advance': advanceElection,
  learners: ({ member, links }, logging) =>
    startLearnerDuties(
      member,
      links.activeSinceMs,
      logging.logger('member/duties/learner-duties.ts'),
    ),
  space: ({ member, ...hooks }, logging) =>
    startSpaceDuties(member, { ...hooks, logger: logging.logger('member/duties/space-duties.ts') }),
  memory: ({ member }, logging) =>
    startMemoryDuties(member, logging.logger('member/duties/memory-duties.ts')),
  'v2 expiry': ({ member }) => startV2Expiry(member),
};

/** They start once there is a quorum, and are the first to stop. */
const UPKEEP_DUTIES: Duties = {
  priority: ({ member: { host, config, node, disk } }) =>
    host.scheduler.every(config.electionTimeoutMs, () => {
      node.leadership.followPriority(disk.fitness === 'fit');
      node.wake();
    }),
  'index keeper': ({ member }) => void member.indexKeeper.start(),
  'store upgrade': ({ member, onFatal }) => void member.storage.upgrade?.().catch(onFatal),
};

export class RunningServer {
  readonly #config: ServerConfig;
  readonly #logging: Logging;
  readonly #logger: Logger;
  readonly #host: MemberHost;
  readonly #life: Lifecycle;
  readonly #repair: RepairMachine;
  /** Undefined for a member in memory. */
  #keeper: DiskKeeper | undefined = undefined;
  #built: Built | undefined = undefined;
  /** `known`: the remaining members know of it. */
  #removal: 'none' | 'applied' | 'known' = 'none';
  #stoppingSinceMs = 0;
  /** Set while a failed start can still give the directory back to Go etcd. */
  #undoTakeover: (() => void) | undefined = undefined;

  constructor(config: ServerConfig, logging: Logging, host: MemberHost) {
    this.#config = config;
    this.#logging = logging;
    this.#logger = logging.logger('member/serve.ts');
    this.#host = host;
    this.#life = new Lifecycle(host.onStep);
    // A second start with --force-new-cluster would remove the members that have joined since.
    const mayCopy = !config.forceNewCluster;
    const canRestart = mayCopy && host.restart !== undefined;
    this.#repair = new RepairMachine({ mode: config.disk.repair, canRestart, mayCopy }, host.clock);
  }

  /** Where gRPC clients are served; a port 0 is replaced by the real one. */
  get clientUrls(): readonly string[] {
    return this.#built?.links.urls.client ?? [];
  }

  get peerUrls(): readonly string[] {
    return this.#built?.links.urls.peer ?? [];
  }

  /** Resolves once the member serves, which takes a quorum; rejects when it cannot start. */
  async start(): Promise<void> {
    try {
      const context = { config: this.#config, logging: this.#logging, life: this.#life };
      const built = await this.#build(await this.#host.openEdges(context));
      await this.#join(built);
      await this.#serve(built);
    } catch (error) {
      this.onCrash(error);
      // Storage that has failed may fail again when it is closed.
      await this.stop().then(this.#undoTakeover).catch(nothing);
      throw error;
    }
  }

  /** Hands leadership over, lets calls in flight end, then closes node, log and store. */
  stop(): Promise<void> {
    this.#stoppingSinceMs ||= this.#host.clock.monotonicMs();
    return this.#life.stop();
  }

  /**
   * Stops abruptly, like a killed process, with no further responses or commits. For a host that
   * keeps running and has already stopped the scheduler.
   */
  halt(): Promise<void> {
    return this.#life.halt();
  }

  /** To be called with an error that ends the member. If it shows damage, a repair follows. */
  onCrash(error: unknown): void {
    this.#keeper?.onCrash(error);
  }

  /** Opens the storage, and builds the member on it. */
  async #build(edges: MemberEdges): Promise<Built> {
    const [config, logging, host, life] = [this.#config, this.#logging, this.#host, this.#life];
    const base = { config, host, repair: this.#repair, registry: host.registry };
    const metrics = createNodeMetrics(host.registry);
    const tokens = openMemberTokens(config, host, logging.logger('identity/open-tokens.ts'));
    const onFatal = (error: unknown): void => this.#fail(error);
    const keeper = await this.#startKeeper(edges);
    const recover = async (): Promise<void> =>
      await keeper?.recover((waiting) => edges.probeDuring(this.#repair, waiting));
    const storage = await life.start({
      name: 'store',
      phase: 'store',
      start: () => openMemberStorage({ ...base, metrics }, logging, { recover, onFatal }),
      close: ({ backend }) => backend.close(),
    });
    this.#undoTakeover = storage.undoTakeover;
    let closing: Promise<void> | undefined;
    const closeLog = (): Promise<void> => {
      closing ??= new Promise((resolve) => storage.wal.close(resolve));
      return closing;
    };
    await life.onStop({ name: 'log', phase: 'log', close: closeLog });
    const parts = { ...base, metrics, tokens, storage };
    const hooks = { network: this.#network(), onFatal, openRecentLog: edges.openRecentLog };
    const member = await life.start({
      name: 'node',
      phase: 'node',
      start: () => createMember(parts, logging, hooks),
      stop: stopNode,
      halt: ({ node }) => node.halt(),
    });
    const leases = createLeaseAccess(member, () => links.leader);
    const isConnected = (id: bigint): boolean => links.activeSinceMs(id) !== undefined;
    const portLogger = logging.logger('member/peers/peer-ports.ts');
    const ports = createPeerPorts(member, leases, isConnected, portLogger);
    const onRemoved = (): void => this.#onRemoved('known');
    const links: MemberLinks = edges.connect(member, { ...ports, leases, onRemoved });
    const survey = createPeerSurvey(member, edges.repairPeers);
    await life.onStop({ name: 'survey', phase: 'peers', close: () => edges.repairPeers.close() });
    const handOver = new HandOver(member, { survey, activeSinceMs: links.activeSinceMs });
    member.node.stalls.onLeaderTick = (reason): void => handOver.tick(reason);
    this.#built = { member, links, survey, handOver, onRemoved, onFatal };
    await this.#declareStop(this.#built);
    host.onBuilt?.(member);
    return this.#built;
  }

  async #startKeeper({ repairPeers, beforeRestart }: MemberEdges): Promise<DiskKeeper | undefined> {
    const directory = this.#host.openDirectory?.(this.#config);
    if (directory === undefined) return undefined;
    const deps = {
      config: this.#config,
      host: this.#host,
      machine: this.#repair,
      directory,
      peers: repairPeers,
      beforeRestart: async () =>
        await this.#built?.handOver.beforeStop(this.#logger).then(beforeRestart),
      logger: this.#logging.logger('member/disk/disk-keeper.ts'),
      onFatal: (error: unknown) => this.#fail(error),
    };
    this.#keeper = await this.#life.start({
      name: 'disk keeper',
      phase: 'upkeep',
      start: () => new DiskKeeper(deps),
      close: (keeper) => keeper.stop(),
    });
    return this.#keeper;
  }

  /** The components that exist with the member, and only have something to do when it stops. */
  async #declareStop({ member, handOver }: Built): Promise<void> {
    const { config, exports, indexKeeper } = member;
    const [life, logger] = [this.#life, this.#logger];
    const fields = { name: config.name, 'data-dir': config.dataDir };
    const atStop = (name: string, phase: Phase, stop: () => unknown): Promise<void> =>
      life.onStop({ name, phase, stop });
    await atStop('index checkpoint', 'store', () => indexKeeper.stop(this.#stoppingSinceMs));
    await life.onStop({ name: 'exports', phase: 'log', close: () => exports.stop() });
    await atStop('leadership', 'leadership', async () => {
      if (this.#removal === 'none') await handOver.beforeStop(logger);
    });
    await atStop('last line', 'done', () => logger.info('closed etcd server', fields));
    await atStop('first line', 'upkeep', () => {
      logger.info('closing etcd server', fields);
      this.#host.onStopping?.();
      // They compete for processor and disk, and their calls are about to end anyway.
      void exports.stop();
    });
  }

  /** Takes the member's place in the cluster. */
  async #join(built: Built): Promise<void> {
    const { member, links } = built;
    const { config, host, disk, duties } = member;
    const [life, logging] = [this.#life, this.#logging];
    await links.openPeers();
    await refuseSecondCluster(member, logging.logger('member/boot/missing-members.ts'));
    if (this.#keeper !== undefined) {
      // It never stops, so that a stop that waits for a hung disk still ends by the timeout.
      host.scheduler.every(config.heartbeatIntervalMs, () => {
        const error = disk.tick();
        if (error !== undefined) this.#fail(error);
      });
      await life.start({
        name: 'scrubber',
        phase: 'upkeep',
        start: () => this.#keeper?.watch(member),
      });
    }
    const checks = await life.start({
      name: 'corruption checks',
      phase: 'duties',
      start: () => {
        const logger = logging.logger('member/duties/corruption-checks.ts');
        return new CorruptionChecks({ ...host, member, settings: config, ...links, logger });
      },
      stop: (started) => started.stop(),
    });
    await checks.checkBeforeServing();
    // Listen early, so that liveness probes succeed during a long log replay.
    await links.openClients(() => this.#removal !== 'none');
    this.#undoTakeover = undefined;
    await life.start({ name: 'raft', phase: 'node', start: () => startNode(member) });
    host.onListening?.();
    await this.#startAll(MEMBER_DUTIES, 'duties', built);
    const published = Promise.withResolvers<void>();
    // A member that has stepped back cannot reach a quorum, but must still serve its status.
    disk.onOutage(() => disk.space === 'out' && published.resolve());
    const raiseLogger = logging.logger('member/boot/raise-revision.ts');
    await life.start({
      name: 'cluster duties',
      phase: 'duties',
      start: () => raiseRevision(member, links, raiseLogger, () => duties.start(published.resolve)),
      close: (cancel) => {
        cancel();
        duties.stop();
      },
    });
    await published.promise;
    await life.start({ name: 'periodic checks', phase: 'duties', start: () => checks.start() });
    await checks.whenRecovered();
  }

  /** Starts what needs a quorum. */
  async #serve(built: Built): Promise<void> {
    const { member, links } = built;
    await applyRootPassword(member, this.#logger);
    await resetPassword({ ...member, clock: member.host.clock, logger: this.#logger }, () =>
      member.host.openDirectory?.(member.config).takePasswordRequest?.(),
    );
    await this.#startAll(UPKEEP_DUTIES, 'upkeep', built);
    await links.serve();
    this.#repair.served();
  }

  async #startAll(duties: Duties, phase: Phase, built: Built): Promise<void> {
    for (const [name, begin] of Object.entries(duties)) {
      const start = (): Cancel | undefined => begin(built, this.#logging);
      await this.#life.start({ name, phase, start, stop: (cancel) => cancel?.() });
    }
  }

  /** The member is built before its links, and calls none of these until it starts. */
  #network(): NetworkHooks {
    const built = (): Built => must(this.#built, 'the member is built');
    return {
      send: (messages) => built().links.send(messages),
      flush: () => built().links.flush(),
      activeSinceMs: (id) => built().links.activeSinceMs(id),
      promoteAtLeader: (...request) => built().links.promoteAtLeader(...request),
      othersVersions: (done) => built().links.othersVersions(done),
      onLeaderChanged: (state) => {
        const { member, links } = built();
        links.onLeaderChanged(state);
        if (state.role === 'leader')
          member.host.scheduler.soon(() => member.duties.monitorVersion());
      },
      onChanged: (outcome) => {
        const { member, links } = built();
        links.onChanged(outcome);
        if (outcome.kind === 'removed' && outcome.id === member.membership.localId)
          this.#onRemoved('applied');
      },
      onRestored: () => {
        const { member, links } = built();
        links.onRestored();
        const { membership, duties } = member;
        if (membership.member(membership.localId)?.name === this.#config.name)
          duties.confirmPublished();
      },
    };
  }

  /** The disk failed, or an invariant broke: nothing in memory may be acknowledged any more. */
  #fail(error: unknown): void {
    this.#logger.fatal('etcd server cannot continue', { error });
    this.onCrash(error);
    this.#host.onFatal(error);
  }

  #onRemoved(how: 'applied' | 'known'): void {
    const before = this.#removal;
    if (before !== 'known') this.#removal = how;
    if (before !== 'none') return;
    this.#logger.error('server error', {
      error: 'the member has been permanently removed from the cluster',
    });
    this.#logger.warn('data-dir used by this member must be removed');
    outlastRemoval(must(this.#built, 'the member is built').member, () => this.#removal === 'known')
      .then(() => this.stop())
      .then(this.#host.onRemoved, (error: unknown) => this.#fail(error));
  }
}

function advanceElection({ member, links }: Built, logging: Logging): Cancel | undefined {
  const { config, membership, node, host } = member;
  // A single member becomes leader immediately.
  if (membership.members().length === 1) return undefined;
  return startElectionAdvance({
    isEnabled: config.initialElectionTickAdvance,
    electionTicks: electionTicks(config),
    activePeers: () => links.activePeers(),
    hasLeader: () => node.leader !== 0n,
    advanceTicks: (ticks) => node.advanceTicks(ticks),
    scheduler: host.scheduler,
    logger: logging.logger('member/duties/election-advance.ts'),
  });
}

function startNode({ node }: MemberParts): void {
  try {
    node.start();
  } catch (error) {
    // A stop would commit the part of an entry that was applied.
    node.halt();
    throw error;
  }
}

async function stopNode({ node, catchUp, host }: MemberParts): Promise<void> {
  // Closing the log would block on a stalled disk, with no ticks left to detect it.
  while (node.stalls.state !== 'healthy') await wait(host.scheduler, HAND_OVER_POLL_MS);
  node.stop();
  catchUp.stop();
}

const nothing = (): void => undefined;
