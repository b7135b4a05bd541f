// Implements `etcd grpc-proxy start`: validates flags and creates the client and listeners. etcd:
// server/etcdmain/grpc_proxy.go.

import { EtcdClient } from '../../client/client.ts';
import type { TlsOptions } from '../../client/tls.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { TIMER_MS_MAX } from '../../lib/process/limits.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { splitHostPort } from '../config/endpoint-url.ts';
import type { FlagValues } from '../config/flag-values.ts';
import { stopOnSignal } from '../host/signals.ts';
import { listen } from '../listen/listen.ts';
import type { Listeners, ListenHandlers, TlsOptions as ServingTls } from '../listen/types.ts';
import type { GrpcServerOptions } from '../rpc/grpc/grpc-server.ts';
import { CommandFailure, type ProxyCommand, type ProxyContext } from './command.ts';
import { discoverEndpoints } from './discovered-endpoints.ts';
import { createGrpcProxy } from './grpc/grpc-proxy.ts';
import { GRPC_PROXY_FLAGS } from './grpc-proxy-flags.ts';
import { tlsTowardsClients, tlsTowardsMembers } from './grpc-proxy-tls.ts';
import { CALLS_GRACE_MS } from './limits.ts';

export const GRPC_PROXY: ProxyCommand = {
  name: 'grpc-proxy',
  about: 'Forwards gRPC calls to a cluster, with a cache for reads and shared watches.',
  flags: GRPC_PROXY_FLAGS,
  isDebug: (values) => values.isOn('debug'),
  start: startGrpcProxy,
};

async function startGrpcProxy({ values, logging }: ProxyContext): Promise<void> {
  const logger = logging.logger('proxy/grpc-proxy-command.ts');
  checkResolver(values);
  const address = values.text('listen-addr');
  const { host } = splitHostPort(address) ?? {};
  if (host === undefined)
    throw new CommandFailure(`listen tcp: address ${address}: missing port in address`);
  const servingTls = await tlsTowardsClients(values, host, logger);
  const tls = tlsTowardsMembers(values, logger);
  const client = createClient(values, await endpointsOf(values, logger), tls);
  const { grpc, http, registration, leasing } = createGrpcProxy({
    client,
    tls,
    advertised: values.text('advertise-client-url'),
    resolver: {
      prefix: values.text('resolver-prefix'),
      ttlSeconds: values.count('resolver-ttl'),
    },
    namespace: values.text('namespace'),
    serializableOrdering: values.isOn('experimental-serializable-ordering'),
    leasingPrefix: values.text('experimental-leasing-prefix'),
    enablePprof: values.isOn('enable-pprof'),
    server: serverOptions(values),
    logging,
  });
  const open = (url: string, handlers: ListenHandlers): Promise<Listeners> =>
    openListener(url, handlers, servingTls, logging.logger('listen/listen.ts'));
  const scheme = servingTls === undefined ? 'http' : 'https';
  // Go listens on all addresses when there is none before the port.
  const url = `${scheme}://${host === '' ? `0.0.0.0${address}` : address}`;
  const listeners = [await open(url, { grpc, http })];
  logger.info('listening for gRPC proxy client requests', { address });
  const metricsUrl = values.text('metrics-addr');
  if (metricsUrl !== '') {
    listeners.push(await open(metricsUrl, { http }));
    logger.info('gRPC proxy listening for metrics', { address: metricsUrl });
  }
  registration?.start();
  leasing?.start();
  syncEndpoints(client, values.durationMs('endpoints-auto-sync-interval'), logger);
  stopOnSignal(logger, async () => {
    // Deregister first, so that clients discover other proxies.
    await registration?.stop();
    await Promise.all(listeners.map((listener) => listener.close(CALLS_GRACE_MS)));
    await leasing?.stop();
    client.close();
  });
  logger.info('started gRPC proxy', { address });
}

function checkResolver(values: FlagValues): void {
  const [prefix, ttl] = [values.text('resolver-prefix'), values.count('resolver-ttl')];
  if (prefix !== '' && ttl < 1) throw new CommandFailure(`invalid resolver-ttl ${ttl}`);
  if (prefix === '' && ttl > 0) throw new CommandFailure('invalid resolver-prefix ""');
  if (prefix !== '' && values.text('advertise-client-url') === '') {
    throw new CommandFailure('invalid advertise-client-url ""');
  }
}

async function endpointsOf(values: FlagValues, logger: Logger): Promise<readonly string[]> {
  const discovered = await discoverEndpoints(values, values.text('cacert'), logger);
  return discovered.length > 0 ? discovered.map(({ url }) => url) : values.list('endpoints');
}

function createClient(
  values: FlagValues,
  endpoints: readonly string[],
  tls: TlsOptions | undefined,
): EtcdClient {
  const keepAliveTimeMs = values.durationMs('dial-keepalive-time');
  const keepAliveTimeoutMs = values.durationMs('dial-keepalive-timeout');
  const [sendBytesMax, receiveBytesMax] = [
    values.count('max-send-bytes'),
    values.count('max-recv-bytes'),
  ];
  return new EtcdClient({
    endpoints,
    ...(tls === undefined ? {} : { tls }),
    ...(keepAliveTimeMs > 0 ? { keepAliveTimeMs } : {}),
    ...(keepAliveTimeoutMs > 0 ? { keepAliveTimeoutMs } : {}),
    keepAliveWithoutCalls: values.isOn('permit-without-stream'),
    ...(sendBytesMax > 0 ? { sendBytesMax } : {}),
    ...(receiveBytesMax > 0 ? { receiveBytesMax } : {}),
  });
}

function serverOptions(
  values: FlagValues,
): Pick<GrpcServerOptions, 'connection' | 'keepalive' | 'messageBytesMax'> {
  const streams = values.count('max-concurrent-streams');
  const [minTimeMs, intervalMs, timeoutMs] = [
    values.durationMs('grpc-keepalive-min-time'),
    values.durationMs('grpc-keepalive-interval'),
    values.durationMs('grpc-keepalive-timeout'),
  ];
  return {
    connection: streams === STREAMS_UNLIMITED ? {} : { concurrentStreamsMax: streams },
    keepalive: { minTimeMs, intervalMs, timeoutMs },
  };
}

/** The flag's default, which selects the transport's own limit. */
const STREAMS_UNLIMITED = 0xffff_ffff;

async function openListener(
  url: string,
  handlers: ListenHandlers,
  tls: ServingTls | undefined,
  logger: Logger,
): Promise<Listeners> {
  try {
    const secure = tls === undefined ? {} : { tls };
    return await listen([url], handlers, { logger, clock: SYSTEM_CLOCK, ...secure });
  } catch (cause) {
    throw new CommandFailure(messageOf(cause), 'stderr', { cause });
  }
}

/** Periodically refreshes the endpoints from the member list, if an interval is set. */
function syncEndpoints(client: EtcdClient, intervalMs: number, logger: Logger): void {
  if (intervalMs <= 0) return;
  setInterval(
    async () => {
      const before = client.endpoints.join();
      try {
        const endpoints = await client.syncEndpoints();
        if (endpoints.join() !== before) logger.info('endpoints of the cluster', { endpoints });
      } catch (error) {
        logger.warn('failed to list members', { error: messageOf(error) });
      }
    },
    Math.min(intervalMs, TIMER_MS_MAX),
  );
}
