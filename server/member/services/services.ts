// Assembles a member's gRPC services, HTTP handler and metrics.

import { EtcdError, GrpcStatus } from '../../../lib/base/errors.ts';
import { shownArguments } from '../../../lib/base/safe-text.ts';
import { LongWork } from '../../../lib/process/long-work.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { createRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { featureStates } from '../../config/feature-gates.ts';
import { SCAN_SLICE_MS } from '../../console/limits.ts';
import { Gateway } from '../../http/gateway/gateway.ts';
import type { GatewayPorts } from '../../http/gateway/types.ts';
import { createHttpHandler, createMetricsHandler } from '../../http/handler.ts';
import type { HttpOptions, HttpPorts } from '../../http/ports.ts';
import { ProcessMetrics } from '../../http/process-metrics.ts';
import { errorResponse } from '../../http/responses.ts';
import type { HttpHandler } from '../../http/types.ts';
import type { ConnectionOptions } from '../../http2/types.ts';
import type { Logging } from '../../log/logging.ts';
import type { LeaseAccess } from '../../node/lease/lease-access.ts';
import { LeaseRights } from '../../node/lease/lease-rights.ts';
import { REQUEST_TIMEOUT_BASE_MS } from '../../node/limits.ts';
import { registerCounters, registerGauges } from '../../node/metrics.ts';
import { KvReader } from '../../node/read/kv-reader.ts';
import { SlowRequests } from '../../node/slow-requests.ts';
import type { Auditor } from '../../rpc/audit/auditor.ts';
import { createAuthService } from '../../rpc/auth-service.ts';
import { awaitTokens } from '../../rpc/await-tokens.ts';
import { createClusterService } from '../../rpc/cluster-service.ts';
import { createDiskService } from '../../rpc/disk-service.ts';
import { createGate } from '../../rpc/gate.ts';
import { GrpcServer, type GrpcServerOptions } from '../../rpc/grpc/grpc-server.ts';
import type { FinishObserver, ServiceTable } from '../../rpc/grpc/types.ts';
import { createHealthService, HealthState } from '../../rpc/health-service.ts';
import { createKvEncoders } from '../../rpc/kv-encoders.ts';
import { createKvService } from '../../rpc/kv-service.ts';
import { createLeaseService } from '../../rpc/lease-service.ts';
import { createElectionService } from '../../rpc/locks/election-service.ts';
import { LocalStore } from '../../rpc/locks/local-store.ts';
import { createLockService } from '../../rpc/locks/lock-service.ts';
import { Places } from '../../rpc/locks/places.ts';
import { createMaintenanceService } from '../../rpc/maintenance-service.ts';
import { RecentCalls } from '../../rpc/recent-calls.ts';
import type { RepeatedCalls } from '../../rpc/repeated-calls.ts';
import { RequestTraces } from '../../rpc/request-traces.ts';
import { ResponseHeaderWriter } from '../../rpc/response-header.ts';
import { createTenantService } from '../../rpc/tenants/tenant-service.ts';
import { createWatchService } from '../../rpc/watch-service.ts';
import type { Tracing } from '../../tracing/tracing.ts';
import type { DiskHealth } from '../components/disk-health.ts';
import { GRPC_OVERHEAD_BYTES } from '../components/limits.ts';
import { createPasswords } from '../parts/call-access.ts';
import { timeOf } from '../parts/member-host.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import { registerHealthMetrics } from './health-metrics.ts';
import { createLazyTop, type LazyTop } from './lazy-top.ts';
import { alarmName, createMaintenancePort } from './maintenance.ts';
import { auditV2, createAuditor, type OpenAudit } from './open-audit.ts';
import { createOutageHelp } from './outage-help.ts';
import { createTenancy, isRootRequest, poolLimitsOf, type Tenancy } from './tenancy.ts';
import { createV2Api } from './v2-api.ts';

export interface Services {
  readonly grpc: GrpcServer;
  readonly http: HttpHandler;
  /** For --listen-metrics-urls. */
  readonly metricsHttp: HttpHandler;
  readonly health: HealthState;
  readonly top: LazyTop;
  readonly tenancy: Tenancy;
  /** Undefined without --audit-log-path. */
  readonly auditor: Auditor | undefined;
  /** Starts serving clients: enables the gateway and lets readiness probes succeed. */
  serve(): void;
  /** Stops collecting process metrics. */
  close(): void;
}

export interface ServiceExtras {
  readonly tracing: Tracing | undefined;
  readonly audit: OpenAudit | undefined;
  readonly unsupportedMembers: () => readonly string[];
  readonly areWritesStuck: () => Promise<boolean>;
}

export function createServices(
  member: MemberParts,
  leases: LeaseAccess,
  logging: Logging,
  { tracing, audit, unsupportedMembers, areWritesStuck }: ServiceExtras,
): Services {
  const { storage, node, store, config, access, host, auth, lessor } = member;
  const { nodeId, clusterId } = storage.metadata;
  const time = timeOf(host);
  // etcd: the term of the last applied entry, not that of an election that may fail.
  const header = new ResponseHeaderWriter(clusterId, nodeId, () => node.appliedTerm);
  const { slowApplies, requests } = member.metrics;
  const slowLogger = logging.logger('node/slow-requests.ts');
  const slow = new SlowRequests(config.warningApplyDurationMs, slowLogger, slowApplies);
  const reader = new KvReader(store, time, requests, slow);
  const health = new HealthState();
  const recent = config.log.level === 'debug' ? new RecentCalls(SYSTEM_CLOCK) : undefined;
  const tenancy: Tenancy = createTenancy(
    member,
    () => grpc.memory,
    logging.logger('member/services/tenancy.ts'),
  );
  const auditor = audit && createAuditor(member, audit);
  const { repeated, redirects } = createOutageHelp(member);
  const grpc = createGrpcServer(member, logging, { tracing, recent, tenancy, repeated });
  const revision = (): number => store.revision;
  const register = (table: ServiceTable): ServiceTable => {
    const admitted = tenancy.admission.wrap(host.wrapService?.(table) ?? table);
    const served = awaitTokens(auditor?.wrap(admitted) ?? admitted, access);
    grpc.register(redirects?.wrap(served) ?? served);
    return served;
  };
  const shared = { proposer: node, access, header };
  const kv = register(
    createKvService({
      ...shared,
      reader,
      encoders: createKvEncoders(header),
      txnOpsMax: config.maxTxnOps,
      waitCompaction: (done) => node.background.waitCompactions(done),
      revision,
      chunkBytes: config.maxRequestBytes,
    }),
  );
  register(
    createWatchService({
      ...shared,
      hub: store.watchHub,
      openShare: tenancy.openShare,
      onCreate: (call, request, denial) => auditor?.onWatch(call, request, denial),
      stats: store.stats,
      fragmentBytes: config.maxRequestBytes + GRPC_OVERHEAD_BYTES,
      clock: member.host.clock,
      everyProgressInterval: (task) => everyProgressInterval(member, task),
    }),
  );
  const rights = new LeaseRights({ ...time, lessor, rules: access.rules });
  register(createLeaseService({ ...shared, leases, rights, revision, repeated }));
  const queues = { store: createLocalStore(member, leases, reader), places: new Places(), header };
  register(createLockService(queues));
  register(createElectionService(queues));
  const passwords = createPasswords(config);
  for (const table of adminServices(member, logging, { header, health, passwords, repeated }))
    register(table);
  const tenants = { settings: node.applier.tenants, reports: tenancy.reports, unsupportedMembers };
  register(createTenantService({ ...shared, ...time, ...tenants, passwords: auth }));
  const scans = new LongWork(time, SCAN_SLICE_MS);
  const top = createLazyTop({ ...time, scans, store, access, kv, grpc, auth, lessor });
  register(top.table);
  grpc.register(createHealthService(health));
  reportOutages(member.disk, health, grpc);
  registerMemberMetrics(member);
  registerHealthMetrics(member, grpc);
  const parts = { grpc, reader, passwords, recent, tenancy, auditor, areWritesStuck };
  const http = createHttp(member, logging, parts);
  return { grpc, top, health, tenancy, auditor, ...http };
}

function reportOutages(disk: DiskHealth, health: HealthState, grpc: GrpcServer): void {
  disk.onOutage((problem) => {
    health.set(problem === undefined);
    if (problem !== undefined) grpc.stopStreams(GrpcStatus.unavailable, problem);
  });
}

function adminServices(
  member: MemberParts,
  logging: Logging,
  {
    header,
    health,
    passwords,
    repeated,
  }: Pick<SharedParts, 'passwords'> & {
    header: ResponseHeaderWriter;
    health: HealthState;
    repeated: RepeatedCalls;
  },
): ServiceTable[] {
  const shared = { proposer: member.node, access: member.access, header };
  const port = createMaintenancePort(
    member,
    health,
    logging.logger('member/services/maintenance.ts'),
  );
  const logger = logging.logger('rpc/auth-service.ts');
  return [
    createMaintenanceService({ ...shared, port, scheduler: member.host.scheduler }),
    createDiskService(member.access, member.disk),
    createClusterService({ ...shared, cluster: member.changes }),
    createAuthService({
      ...shared,
      users: member.auth,
      tokens: member.tokens,
      passwords,
      logger,
      repeated,
    }),
  ];
}

/** Parts shared by the HTTP handlers and the gRPC services. */
interface SharedParts
  extends Pick<Services, 'tenancy' | 'auditor'>,
    Pick<ServiceExtras, 'areWritesStuck'> {
  readonly grpc: GrpcServer;
  readonly reader: KvReader;
  readonly passwords: ReturnType<typeof createPasswords>;
  readonly recent: RecentCalls | undefined;
}

function createHttp(
  member: MemberParts,
  logging: Logging,
  { grpc, reader, passwords, recent, tenancy, auditor, areWritesStuck }: SharedParts,
): Omit<Services, 'grpc' | 'health' | 'top' | 'tenancy' | 'auditor'> {
  const { config, registry } = member;
  const processMetrics = new ProcessMetrics(registry, featureStates(config.features));
  const gateway = config.enableGrpcGateway ? createGateway({ grpc, tenancy }, config) : undefined;
  const v2 = config.enableV2
    ? auditV2(auditor, createV2Api(member, passwords, logging))
    : undefined;
  let isServing = false;
  const httpPorts = createHttpPorts(member, reader, logging, {
    isServing: () => isServing,
    areWritesStuck,
    gateway,
    v2,
    recent,
    processMetrics,
  });
  return {
    http: createHttpHandler(httpPorts, httpOptions(config)),
    metricsHttp: createMetricsHandler(httpPorts),
    serve: () => {
      isServing = true;
      gateway?.serve();
    },
    close: () => processMetrics.close(),
  };
}

/** Creates the store that locks and elections use. */
function createLocalStore(
  { node, access, store, config, host }: MemberParts,
  leases: LeaseAccess,
  reader: KvReader,
): LocalStore {
  return new LocalStore({
    proposer: node,
    access,
    reader,
    hub: store.watchHub,
    stats: store.stats,
    scheduler: host.scheduler,
    nextLeaseId: () => leases.nextLeaseId(),
    txnOpsMax: config.maxTxnOps,
  });
}

/** etcd's default means that no limit was set, so the transport's own applies. */
const STREAMS_UNLIMITED = 0xffff_ffff;

function connectionOptions(concurrentStreamsMax: number): ConnectionOptions {
  return concurrentStreamsMax === STREAMS_UNLIMITED ? {} : { concurrentStreamsMax };
}

export function createGateway(
  { grpc, tenancy }: Pick<Services, 'grpc' | 'tenancy'>,
  config: MemberParts['config'],
  isConsole = false,
): Gateway {
  const limit = config.maxConcurrentStreams;
  const ports: GatewayPorts = {
    open: (request, caller) =>
      grpc.local.open(
        isConsole ? { ...request, peer: { ...request.peer, isConsole } } : request,
        caller,
      ),
    ownerOf: limit === STREAMS_UNLIMITED ? undefined : tenancy.ownerOf,
  };
  return new Gateway(ports, {
    concurrentCallsMax: limit === STREAMS_UNLIMITED ? Number.POSITIVE_INFINITY : limit,
    errorForm: config.grpcGatewayOldErrors ? 'old' : 'new',
  });
}

/** The observers of calls. Disabled ones are undefined. */
interface CallObservers {
  readonly repeated: RepeatedCalls;
  readonly tenancy: Tenancy;
  readonly tracing: Tracing | undefined;
  readonly recent: RecentCalls | undefined;
}

function createGrpcServer(
  member: MemberParts,
  logging: Logging,
  { tracing, recent, tenancy, repeated }: CallObservers,
): GrpcServer {
  const { config, node, membership, registry, host, disk } = member;
  const gate = createGate({
    hasLeader: () => node.leader !== 0n,
    isReopened: (call) => repeated.isReopened(call),
    isLearner: () => membership.isLocalLearner(),
    outage: () => disk.outage,
    learnerServesReads: config.learners.serveReads,
    registry,
  });
  host.scheduler.every(config.electionTimeoutMs, () => gate.checkLeader());
  disk.onOutage((problem) => problem && gate.stopWaiters(problem));
  return new GrpcServer({
    clock: SYSTEM_CLOCK,
    logger: logging.logger('rpc/grpc/grpc-server.ts'),
    registry,
    extensiveMetrics: config.metrics === 'extensive',
    messageBytesMax: config.maxRequestBytes + GRPC_OVERHEAD_BYTES,
    keepalive: {
      minTimeMs: config.grpcKeepaliveMinTimeMs,
      intervalMs: config.grpcKeepaliveIntervalMs,
      timeoutMs: config.grpcKeepaliveTimeoutMs,
      // etcd: embed/serve.go leaves a TLS port with HTTP to net/http, which has no rules for pings.
      exemptsTls: config.listenClientHttpUrls.length === 0,
    },
    memory: poolLimitsOf(config),
    requestTimeoutMs: REQUEST_TIMEOUT_BASE_MS + 2 * config.electionTimeoutMs,
    connection: connectionOptions(config.maxConcurrentStreams),
    openUpload: (call, refuse) => tenancy.admission.openUpload(call, refuse),
    tracer: createTracer(member, logging),
    slowCallMs: config.warningUnaryRequestDurationMs,
    interceptor:
      recent === undefined
        ? gate.interceptor
        : (call) => recent.onStarted(call) && gate.interceptor(call),
    ...finishObserver([tracing?.onFinished, recent?.onFinished]),
  });
}

function createTracer({ config, metrics, node }: MemberParts, logging: Logging): RequestTraces {
  const logger = logging.logger('rpc/request-traces.ts');
  const { warningApplyDurationMs } = config;
  const tracer = new RequestTraces(
    warningApplyDurationMs,
    metrics.entryTimes,
    SYSTEM_CLOCK,
    logger,
  );
  node.slow.onApplied = (apply) => tracer.traceApply(apply);
  return tracer;
}

/** Installs no hook without observers, so that calls pay nothing for it. */
function finishObserver(
  maybe: readonly (FinishObserver | undefined)[],
): Pick<GrpcServerOptions, 'onFinished'> {
  const observers = maybe.filter((one) => one !== undefined);
  const [first] = observers;
  if (first === undefined) return {};
  if (observers.length === 1) return { onFinished: first };
  return {
    onFinished: (call, status) => {
      for (const observe of observers) observe(call, status);
    },
  };
}

/** etcd: adds up to 10% jitter, so that watchers created together do not report together. */
function everyProgressInterval({ config, host }: MemberParts, task: () => void): () => void {
  const interval = config.watchProgressNotifyIntervalMs;
  return host.scheduler.every(interval + Math.random() * (interval / 10), task);
}

/** Parts of the HTTP handler, most of them optional. */
interface HttpParts extends Pick<ServiceExtras, 'areWritesStuck'> {
  readonly isServing: () => boolean;
  readonly processMetrics: ProcessMetrics;
  readonly gateway: Gateway | undefined;
  readonly v2: HttpPorts['v2'];
  readonly recent: RecentCalls | undefined;
}

function createHttpPorts(
  member: MemberParts,
  reader: KvReader,
  logging: Logging,
  { isServing, gateway, v2, recent, processMetrics, areWritesStuck }: HttpParts,
): HttpPorts {
  const { membership, alarms, node, registry, disk } = member;
  return {
    status: () => ({
      hasLeader: node.leader !== 0n,
      isLearner: membership.isLocalLearner(),
      alarms: alarms.list().map(({ alarm }) => alarmName(alarm)),
      clusterVersion: membership.clusterVersion,
      storageVersion: membership.clusterVersion,
    }),
    rangeCheck: (serializable, done) => {
      const problem = disk.probeProblem(serializable);
      if (problem !== undefined) done(new Error(problem));
      // A rollout may stop the next member on "ready", so clients must already be served.
      else if (serializable || isServing()) rangeCheck(node, reader, serializable, done);
      else done(new Error('not ready to serve client requests'));
    },
    areWritesStuck,
    isAuthEnabled: () => member.auth.isEnabled,
    isRoot: (request) => isRootRequest(member, request),
    debugVars: () => ({
      cmdline: shownArguments(process.argv),
      'raft.status': printable(member.raft.status()),
    }),
    recentCalls: recent?.page.bind(recent),
    metrics: registry,
    collectMetrics: () => processMetrics.collect(),
    logger: logging.logger('http/handler.ts'),
    gateway: gateway?.handle.bind(gateway),
    v2:
      v2 &&
      ((request, respond) =>
        disk.outage === undefined
          ? v2(request, respond)
          : respond(errorResponse(503, disk.problem ?? ''))),
  };
}

function httpOptions(config: MemberParts['config']): HttpOptions {
  const urls = [...config.advertiseClientUrls, ...config.listenClientUrls];
  return {
    cors: config.cors,
    hostWhitelist: config.hostWhitelist,
    ownNames: [...urls.map(({ host }) => host), ...config.hostWhitelist].map((name) =>
      name.toLowerCase(),
    ),
    enablePprof: config.enablePprof,
    clientCertAuth: config.clientTls.clientCertAuth,
  };
}

/** Reads one key as a health check. */
function rangeCheck(
  node: MemberParts['node'],
  reader: KvReader,
  serializable: boolean,
  done: (error: Error | undefined) => void,
): void {
  const read = (error: EtcdError | undefined): void => {
    if (error !== undefined) {
      done(error);
      return;
    }
    const request = createRangeRequest({ key: new Uint8Array(1), limit: 1, serializable });
    reader.range(request, (result) => done(result instanceof EtcdError ? result : undefined));
  };
  if (serializable) read(undefined);
  else node.readIndex({ onReadable: read });
}

/** BigInts as hex, for JSON. */
function printable(value: object): unknown {
  return JSON.parse(
    JSON.stringify(value, (_key, part: unknown) =>
      typeof part === 'bigint' ? part.toString(16) : part,
    ),
  );
}

function registerMemberMetrics(member: MemberParts): void {
  const { registry, node, store, storage, config } = member;
  const { stats } = store;
  const { backend } = storage;
  registry
    .gauge('etcd_server_id', 'This member.', {
      server_id: storage.metadata.nodeId.toString(16),
    })
    .set(1);
  registerGauges(registry, {
    etcd_server_has_leader: () => (node.leader === 0n ? 0 : 1),
    etcd_server_is_leader: () => (node.isLeader ? 1 : 0),
    etcd_server_proposals_committed_total: () => member.raft.committed,
    etcd_server_proposals_applied_total: () => node.appliedIndex,
    etcd_server_proposals_pending: () => node.pendingProposals,
    etcd_server_quota_backend_bytes: () => Math.max(config.quotaBackendBytes, 0),
    etcd_mvcc_db_total_size_in_bytes: () => backend.sizeBytes(),
    etcd_mvcc_db_total_size_in_use_in_bytes: () => backend.sizeInUseBytes(),
    etcd_mvcc_db_open_read_transactions: () => backend.openReadCount?.() ?? 0,
    etcd_debugging_auth_revision: () => member.auth.revision,
    etcd_debugging_mvcc_current_revision: () => store.revision,
    etcd_debugging_mvcc_compact_revision: () => store.compactRevision,
    etcd_debugging_mvcc_keys_total: () => store.index.liveCount,
    etcd_debugging_mvcc_watch_stream_total: () => stats.watchStreams,
    etcd_debugging_mvcc_watcher_total: () => stats.watchers,
    etcd_debugging_mvcc_slow_watcher_total: () => stats.slowWatchers,
    etcd_debugging_mvcc_pending_events_total: () => stats.pendingEvents,
    etcd_debugging_mvcc_total_put_size_in_bytes: () => stats.putBytes,
  });
  registerCounters(registry, {
    etcd_mvcc_put_total: () => stats.puts,
    etcd_mvcc_delete_total: () => stats.deletes,
    etcd_mvcc_range_total: () => stats.ranges,
    // Dashboards of etcd 3.4 ask for it by this name.
    etcd_debugging_mvcc_range_total: () => stats.ranges,
    etcd_mvcc_txn_total: () => stats.txns,
    etcd_debugging_mvcc_events_total: () => stats.events,
    etcd_debugging_mvcc_db_compaction_keys_total: () => stats.compactedRecords,
  });
}
