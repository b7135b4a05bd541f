// The client and metrics ports: of a running member, and of one that waits for a repair.

import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { EndpointUrl, ServerConfig } from '../../config/config.ts';
import { createMetricsHandler } from '../../http/handler.ts';
import { fileDescriptorLimit } from '../../http/proc-files.ts';
import { errorResponse } from '../../http/responses.ts';
import type { HttpHandler } from '../../http/types.ts';
import { IdleConnections } from '../../listen/idle-connections.ts';
import { HTTP_BODY_BYTES_MAX } from '../../listen/limits.ts';
import { listen } from '../../listen/listen.ts';
import type { Listeners, ListenHandlers, ListenOptions } from '../../listen/types.ts';
import type { RepairMachine } from '../../repair/repair-machine.ts';
import { DAMAGED, registerRepairMetrics } from '../components/disk-health.ts';
import type { EdgeContext } from '../parts/member-edges.ts';
import { repairStatusServer } from '../peers/own-status.ts';
import { openPeerListeners } from '../peers/peer-listeners.ts';
import { listenerSockets } from '../sockets/listener-sockets.ts';
import { listenerTls } from '../sockets/listener-tls.ts';

/** The listeners that get these options share one budget for idle connections. */
export function clientOptions({ config, logging }: EdgeContext): ListenOptions {
  // Base64 adds a third, and the names of JSON's fields some more.
  const httpBodyBytesMax = 2 * config.maxRequestBytes;
  return {
    ...(httpBodyBytesMax > HTTP_BODY_BYTES_MAX && { httpBodyBytesMax }),
    logger: logging.logger('listen/listen.ts'),
    clock: SYSTEM_CLOCK,
    endpoint: 'client',
    idle: new IdleConnections(fileDescriptorLimit()),
    ...listenerSockets(config),
    ...listenerTls(config, config.clientTls),
  };
}

/** The first one serves gRPC. If one cannot be opened, the others are closed again. */
export async function openClientListeners(
  config: ServerConfig,
  handlers: Pick<ListenHandlers, 'grpc'> & { http: HttpHandler; metricsHttp: HttpHandler },
  options: ListenOptions,
): Promise<Listeners[]> {
  const { grpc, http, metricsHttp } = handlers;
  const isSeparate = config.listenClientHttpUrls.length > 0;
  // Probes and scrapers do not count as clients.
  const { registry: _, onAccepted: __, ...others } = options;
  const wanted: [readonly EndpointUrl[], ListenHandlers, ListenOptions][] = [
    [config.listenClientUrls, { ...(grpc && { grpc }), ...(isSeparate ? {} : { http }) }, options],
    [config.listenClientHttpUrls, { http, calls: grpc }, options],
    [config.listenMetricsUrls, { http: metricsHttp }, others],
  ];
  const open: Listeners[] = [];
  try {
    for (const [i, [urls, ...rest]] of wanted.entries()) {
      const texts = urls.map(({ text }) => text);
      if (i === 0 || urls.length > 0) open.push(await listen(texts, ...rest));
    }
    return open;
  } catch (error) {
    await Promise.all(open.map((listeners) => listeners.close(0)));
    throw error;
  }
}

/** The member is alive, so that no supervisor interrupts the repair, and not ready. */
export async function probeDuring(
  context: EdgeContext,
  repair: RepairMachine,
  ticketDigest: string,
  wait: () => Promise<void>,
): Promise<void> {
  const metrics = new MetricRegistry();
  registerRepairMetrics(metrics, repair, () => true);
  const versions = { clusterVersion: undefined, storageVersion: undefined };
  const metricsHttp = createMetricsHandler({
    status: () => ({ hasLeader: true, isLearner: false, alarms: [], ...versions }),
    rangeCheck: (serializable, done) => done(serializable ? undefined : new Error(DAMAGED)),
    isAuthEnabled: () => false,
    isRoot: () => false,
    debugVars: () => ({}),
    metrics,
    recentCalls: undefined,
    gateway: undefined,
    v2: undefined,
    collectMetrics: () => '',
    logger: context.logging.logger('http/handler.ts'),
  });
  const http: HttpHandler = (request, respond) => {
    if (request.path.startsWith('/v')) respond(errorResponse(503, DAMAGED));
    else metricsHttp(request, respond);
  };
  // Without a handler for gRPC, its connections are closed and clients move on.
  const options = clientOptions(context);
  const open = await openClientListeners(context.config, { http, metricsHttp }, options);
  const server = repairStatusServer(context.config, repair, ticketDigest);
  try {
    open.push(await openPeerListeners(context.config, { server }, context.logging));
    await wait();
  } finally {
    await Promise.all(open.map((listeners) => listeners.close(0)));
    server.close();
  }
}
