// Assembles the operator and handles its shutdown. SIGTERM lets running rounds finish, releases the
// Lease and exits. Losing the Lease cancels all actions immediately, since another operator may be
// active. The process then waits for the Lease again: a restart would have to fill its caches from
// an API server that is slow already.

import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { aborted } from 'node:util';
import { runBackupRound } from '../controller/backup-round.ts';
import { Controller } from '../controller/controller.ts';
import type { ControllerLog } from '../controller/ports.ts';
import { RoundLoop, type RunRound } from '../controller/round-loop.ts';
import { type Look, runUserRound } from '../controller/user-round.ts';
import { BackupObjects } from '../kube/backup-objects.ts';
import { CertManager } from '../kube/cert-manager.ts';
import { ClusterObjects } from '../kube/cluster-objects.ts';
import type { Connection } from '../kube/connection.ts';
import { EventRecorder } from '../kube/event-recorder.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { defaultPaths } from '../kube/kubeconfig-paths.ts';
import { LeaderElection } from '../kube/leader-election.ts';
import type { Log } from '../kube/log.ts';
import { LoginSecrets } from '../kube/login-secrets.ts';
import { ObjectStore } from '../kube/object-store.ts';
import { hasServiceAccount, podConnection } from '../kube/own-pod.ts';
import { pause } from '../kube/pause.ts';
import { Rest } from '../kube/rest.ts';
import { TlsSecrets } from '../kube/tls-secrets.ts';
import { UserObjects } from '../kube/user-objects.ts';
import { EtcdMembers } from '../member/etcd-members.ts';
import { findClusterDomain } from './cluster-domain.ts';
import type { OperatorConfig } from './flags.ts';
import { type Page, servePages } from './http-pages.ts';
import { OperatorMetrics } from './operator-metrics.ts';
import { SYSTEM_CLOCK } from './system-clock.ts';

/** Time for running rounds to finish: well under a Pod's 30 s grace period. */
const STOP_MS_MAX = 15_000;
/** How long events may take to be written at the end. */
const FLUSH_MS_MAX = 3_000;

const LEASE_NAME = 'etcd-ts-operator';
const OK: Page = { status: 200, text: 'ok\n' };

/** Resolves with the exit code when the operator has stopped. */
export async function runOperator(
  config: OperatorConfig,
  log: Log,
  stop: AbortSignal,
): Promise<number> {
  const metrics = new OperatorMetrics();
  const connection = await connect(config.kubeconfig);
  const { host } = connection.server;
  const api = new KubeApi(new Rest(connection, (...seen) => metrics.countRequest(host, ...seen)));
  const secrets = new TlsSecrets(api);
  const logins = new LoginSecrets(api);
  const members = new EtcdMembers(
    (secret) => secrets.materialOf(secret),
    (secret) => logins.passwordOf(secret),
  );
  const ended = new AbortController();
  const identity = `${hostname()}_${randomUUID()}`;
  const events = new EventRecorder(api, {
    log,
    instance: hostname(),
    signal: ended.signal,
    onRecord: ({ type, reason }) => metrics.countEvent(type, reason),
  });
  const store = new ObjectStore({
    api,
    namespace: config.watchNamespace,
    log,
    onChange: (namespace, name) => {
      controller.enqueue({ namespace, name });
      backups.enqueue({ namespace, name });
      users.enqueue({ namespace, name });
    },
  });
  const parts = { api, store, events, secrets, logins, members, metrics, log, config };
  const kube = buildKube(parts);
  const controller = buildController(parts, kube);
  const users = buildUsers(parts, kube);
  const backups = buildBackups(parts);
  const loops = [controller, backups, users];
  for (const loop of loops) loop.abort();
  const probes = await servePages(config.probeAddress, {
    '/healthz': () => OK,
    // A standby is ready too: its caches are synced, and it can take over immediately.
    '/readyz': () => (store.isSynced ? OK : { status: 503, text: 'not synced\n' }),
  });
  const figures = await servePages(config.metricsAddress, {
    '/metrics': () => ({
      status: 200,
      type: 'text/plain; version=0.0.4; charset=utf-8',
      text: metrics.text(controller.queue, store.caches.EtcdCluster.all(), Date.now(), {
        backups: store.caches.EtcdBackup.all(),
        schedules: store.caches.EtcdBackupSchedule.all(),
        users: store.caches.EtcdUser.all(),
      }),
    }),
  });
  const namespace = config.leaderElectionNamespace ?? connection.namespace ?? 'default';
  const election = new LeaderElection({ api, namespace, name: LEASE_NAME, identity, log });
  log('info', 'starting the operator', {
    server: connection.server.href,
    watchNamespace: config.watchNamespace ?? '(all)',
    identity,
  });
  try {
    // A stop request does not wait for an unavailable API server.
    await Promise.race([store.start(ended.signal), aborted(stop, stop)]);
    if (stop.aborted) return 0;
    log('info', 'caches synced', { clusters: store.caches.EtcdCluster.size });
    const act = (): void => {
      for (const loop of loops) loop.resume();
      const { EtcdCluster, EtcdBackup, EtcdBackupSchedule, EtcdUser } = store.caches;
      for (const key of EtcdCluster.clusters()) controller.enqueue(key);
      for (const key of EtcdBackup.clusters()) backups.enqueue(key);
      for (const key of EtcdBackupSchedule.clusters()) backups.enqueue(key);
      for (const key of EtcdUser.clusters()) users.enqueue(key);
    };
    const leading = { config, loops, election, events, metrics, log, stop, act };
    while (await lead(leading)) log('error', 'the lease was lost');
    return 0;
  } finally {
    ended.abort();
    members.close();
    probes?.close();
    figures?.close();
    connection.close();
  }
}

/** The library that reads kubeconfigs takes tens of megabytes, and a Pod usually has none. */
async function connect(kubeconfig: string | undefined): Promise<Connection> {
  const hasKubeconfig = kubeconfig !== undefined || defaultPaths().length > 0;
  if (!hasKubeconfig && hasServiceAccount()) return podConnection();
  const { openConnection } = await import('../kube/connection.ts');
  return openConnection(kubeconfig);
}

interface ControllerParts {
  readonly api: KubeApi;
  readonly store: ObjectStore;
  readonly events: EventRecorder;
  readonly secrets: TlsSecrets;
  readonly logins: LoginSecrets;
  readonly members: EtcdMembers;
  readonly metrics: OperatorMetrics;
  readonly log: Log;
  readonly config: OperatorConfig;
}

function buildKube(parts: ControllerParts): ClusterObjects {
  const { api, store, events, secrets, logins, config } = parts;
  const clusterDomain = config.clusterDomain ?? findClusterDomain();
  return new ClusterObjects({
    store,
    events,
    secrets,
    logins,
    clusterDomain,
    certManager: new CertManager(api),
    agentImage: config.agentImage,
  });
}

function buildController(parts: ControllerParts, kube: ClusterObjects): Controller {
  const { members, metrics, log, config } = parts;
  metrics.setWorkers(config.workers);
  return new Controller({
    kube,
    member: members,
    clock: SYSTEM_CLOCK,
    random: Math.random,
    concurrency: config.workers,
    maxConcurrentRolls: config.maxConcurrentRolls,
    log: loopLog(log),
    queueListener: metrics.queueListener,
    onRound: (key, result, durationMs) => {
      metrics.countRound(result.kind, durationMs);
      log('debug', 'round', { ...key, result: result.kind, durationMs });
    },
  });
}

function buildBackups(parts: ControllerParts): RoundLoop {
  const backups = new BackupObjects(parts.store, parts.events);
  const ports = { backups, clock: SYSTEM_CLOCK, agentImage: parts.config.agentImage };
  return sideLoop(parts, 'etcdbackup', (key, signals) => runBackupRound(ports, key, signals));
}

function buildUsers(parts: ControllerParts, kube: ClusterObjects): RoundLoop {
  const users = new UserObjects(parts);
  const looked = new Map<string, Look>();
  const ports = { users, kube, member: parts.members, clock: SYSTEM_CLOCK, looked };
  return sideLoop(parts, 'etcduser', (key, signals) => runUserRound(ports, key, signals));
}

/** Backups and users have loops of their own, so that they do not delay work on members. */
function sideLoop(
  { log, metrics }: ControllerParts,
  name: 'etcdbackup' | 'etcduser',
  run: RunRound,
): RoundLoop {
  return new RoundLoop(
    {
      clock: SYSTEM_CLOCK,
      random: Math.random,
      log: loopLog(log),
      onRound: (_, { kind }, durationMs) => metrics.countRound(kind, durationMs, name),
    },
    run,
  );
}

function loopLog(log: Log): ControllerLog {
  return {
    info: (message, fields) => log('info', message, fields),
    error: (message, fields) => log('error', message, fields),
  };
}

interface Leading {
  readonly config: OperatorConfig;
  readonly loops: readonly RoundLoop[];
  readonly election: LeaderElection;
  readonly events: EventRecorder;
  readonly metrics: OperatorMetrics;
  readonly log: Log;
  readonly stop: AbortSignal;
  /** Begins the rounds. */
  readonly act: () => void;
}

/** One term as the leader. Resolves with true if it ends because the Lease was lost. */
async function lead(parts: Leading): Promise<boolean> {
  const { config, loops, election, events, metrics, log, stop, act } = parts;
  if (config.leaderElect) await election.acquire(stop);
  if (stop.aborted) return false;
  log('info', 'starting the controllers');
  metrics.setLeader(true);
  act();
  // Keep renewing until all rounds have ended, and release the Lease only then.
  const renewing = new AbortController();
  const lost = config.leaderElect
    ? election.hold(renewing.signal)
    : aborted(renewing.signal, renewing).then(() => false);
  const isLost = await Promise.race([lost, aborted(stop, stop).then(() => false)]);
  metrics.setLeader(false);
  if (isLost) {
    for (const loop of loops) loop.abort();
    return true;
  }
  log('info', 'stopping');
  const ended = Promise.all(loops.map((loop) => loop.stop()));
  await Promise.race([ended, pause(STOP_MS_MAX, renewing.signal)]);
  await Promise.race([events.flush(), pause(FLUSH_MS_MAX, renewing.signal)]);
  renewing.abort();
  await lost;
  await election.release();
  log('info', 'stopped');
  return false;
}
