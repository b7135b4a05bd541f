// The peer port: where it listens, and with which certificates.

import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ServerConfig } from '../../config/config.ts';
import { listen } from '../../listen/listen.ts';
import type { Listeners } from '../../listen/types.ts';
import type { Logging } from '../../log/logging.ts';
import { listenerSockets } from '../sockets/listener-sockets.ts';
import { listenerTls } from '../sockets/listener-tls.ts';
import type { PeerNetwork } from './peer-network.ts';

export function openPeerListeners(
  config: ServerConfig,
  network: Pick<PeerNetwork, 'server'> & Partial<Pick<PeerNetwork, 'serveRenewals'>>,
  logging: Pick<Logging, 'logger'>,
  registry?: MetricRegistry,
): Promise<Listeners> {
  const { tls } = listenerTls(config, config.peerTls);
  const verifyClientSan = !config.peerTls.skipClientSanVerification;
  return listen(
    config.listenPeerUrls.map((url) => url.text),
    {
      nodeHttp: network.server,
      ...(network.serveRenewals && { http1First: network.serveRenewals }),
    },
    {
      logger: logging.logger('listen/listen.ts'),
      clock: SYSTEM_CLOCK,
      endpoint: 'peer',
      ...(registry === undefined ? {} : { registry }),
      ...listenerSockets(config),
      ...(tls === undefined ? {} : { tls: { ...tls, verifyClientSan } }),
    },
  );
}
