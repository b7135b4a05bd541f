// Assembles the gRPC proxy: its services and HTTP routes share one cluster client. etcd:
// server/etcdmain/grpc_proxy.go newGRPCProxyServer.
import { setTimeout as wait } from 'node:timers/promises';
import type { EtcdClient } from '../../../client/client.ts';
import { KeySpace } from '../../../client/key-space.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { ProcessMetrics } from '../../http/process-metrics.ts';
import type { HttpHandler } from '../../http/types.ts';
import type { Logging } from '../../log/logging.ts';
import { GrpcServer, type GrpcServerOptions } from '../../rpc/grpc/grpc-server.ts';
import { createHealthService, HealthState } from '../../rpc/health-service.ts';
import { Accounts } from './accounts.ts';
import { createPassedOn } from './forwarded-methods.ts';
import { createProxyHttp } from './http.ts';
import { createKvProxy } from './kv-service.ts';
import { LeaderProbe } from './leader-probe.ts';
import { Leasing } from './leasing.ts';
import { createMemberList } from './member-list.ts';
import { createProxyMetrics } from './metrics.ts';
import { OrderedReads } from './ordered-reads.ts';
import { RangeCache } from './range-cache.ts';
import { ReadTurns } from './read-turns.ts';
import { Registration } from './registration.ts';
import { Upstream } from './upstream.ts';
import { WatchGroups } from './watch-groups.ts';
import { createWatchProxy } from './watch-service.ts';

/** etcd: the same size as grpcproxy/cache. */
const CACHE_ENTRIES_MAX = 2048;

/** Responses can be large, and a proxy shares its machine with applications. */
const CACHE_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Maximum age of a cached response, and thus the delay before writes that bypass the proxy are
 * visible. Long enough to serve many readers, but shorter than an election, during which a member
 * lags as much.
 */
const CACHE_AGE_MS_MAX = 1_000;

export interface GrpcProxyOptions {
  readonly client: EtcdClient;
  /** For connections to members. */
  readonly tls: TlsOptions | undefined;
  /** If empty, MemberList returns the cluster's real members. */
  readonly advertised: string;
  /** An empty prefix disables registration. */
  readonly resolver: { readonly prefix: string; readonly ttlSeconds: number };
  /** Empty: clients see all keys. */
  readonly namespace: string;
  readonly serializableOrdering: boolean;
  /** An empty prefix disables leasing. */
  readonly leasingPrefix: string;
  readonly enablePprof: boolean;
  readonly server: Pick<GrpcServerOptions, 'connection' | 'keepalive' | 'messageBytesMax'>;
  readonly logging: Logging;
}

export interface GrpcProxy {
  readonly grpc: GrpcServer;
  readonly http: HttpHandler;
  readonly registration: Registration | undefined;
  readonly leasing: Leasing | undefined;
}

export function createGrpcProxy(options: GrpcProxyOptions): GrpcProxy {
  const { client, advertised, logging, namespace, tls } = options;
  const registry = new MetricRegistry();
  const metrics = createProxyMetrics(registry);
  const keySpace = namespace === '' ? undefined : new KeySpace(utf8Bytes(namespace));
  const upstream = new Upstream(client.caller, SYSTEM_CLOCK);
  const grpc = new GrpcServer({
    ...options.server,
    clock: SYSTEM_CLOCK,
    logger: logging.logger('rpc/grpc/grpc-server.ts'),
    registry,
  });
  const registration = createRegistration(options);
  const leasing = createLeasing(options, upstream);
  grpc.register(
    createKvProxy({
      upstream,
      clock: SYSTEM_CLOCK,
      metrics,
      keySpace,
      cache: new RangeCache({
        entriesMax: CACHE_ENTRIES_MAX,
        bytesMax: CACHE_BYTES_MAX,
        ageMsMax: CACHE_AGE_MS_MAX,
      }),
      turns: new ReadTurns(),
      ordered: options.serializableOrdering ? new OrderedReads(upstream) : undefined,
      leasing,
    }),
  );
  const leader = new LeaderProbe({ caller: client.caller, clock: SYSTEM_CLOCK, wait });
  const groups = new WatchGroups({ client, metrics, keySpace, leader, wait });
  grpc.register(
    createWatchProxy({ groups, leader, accounts: new Accounts(client.caller), keySpace }),
  );
  grpc.register(createPassedOn(upstream, keySpace));
  grpc.register(createMemberList(upstream, advertised, () => registration?.entries ?? []));
  grpc.register(createHealthService(new HealthState()));
  const processMetrics = new ProcessMetrics(registry, []);
  const http = createProxyHttp({
    client,
    tls,
    registry,
    collectMetrics: () => processMetrics.collect(),
    enablePprof: options.enablePprof,
    logger: logging.logger('proxy/grpc/http.ts'),
  });
  return { grpc, http, registration, leasing };
}

function createRegistration(options: GrpcProxyOptions): Registration | undefined {
  const { client, advertised, resolver, namespace, logging } = options;
  if (resolver.prefix === '') return undefined;
  return new Registration({
    client,
    prefix: `${namespace}${resolver.prefix}`,
    address: advertised,
    ttlSeconds: resolver.ttlSeconds,
    logger: logging.logger('proxy/grpc/registration.ts'),
  });
}

function createLeasing(options: GrpcProxyOptions, upstream: Upstream): Leasing | undefined {
  const { client, leasingPrefix, namespace, logging } = options;
  if (leasingPrefix === '') return undefined;
  return new Leasing({
    client,
    upstream,
    clock: SYSTEM_CLOCK,
    logger: logging.logger('proxy/grpc/leasing.ts'),
    namespace: utf8Bytes(namespace),
    prefix: utf8Bytes(leasingPrefix),
  });
}
