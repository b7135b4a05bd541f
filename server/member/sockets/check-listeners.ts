// Detects unavailable addresses and unreadable certificates before a member touches its disk or the
// network. A member that fails later has already joined its cluster and counts towards the quorum.
// etcd binds its listeners first for the same reason (server/embed/etcd.go).

import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { EndpointUrl, ServerConfig, TlsConfig } from '../../config/config.ts';
import { listen } from '../../listen/listen.ts';
import type { Listeners } from '../../listen/types.ts';
import { listenerSockets } from './listener-sockets.ts';
import { listenerTls } from './listener-tls.ts';

/** Opens every listener and closes it again. Throws ListenError. */
export async function checkListeners(config: ServerConfig): Promise<void> {
  const { clientTls, peerTls } = config;
  const clientUrls = [
    ...config.listenClientUrls,
    ...config.listenClientHttpUrls,
    ...config.listenMetricsUrls,
    ...config.listenConsoleUrls,
  ];
  // Open them all at once, to detect conflicts between them.
  const peers = await open(config, config.listenPeerUrls, { tls: peerTls, endpoint: 'peer' });
  try {
    const clients = await open(config, clientUrls, { tls: clientTls, endpoint: 'client' });
    await clients.close(0);
  } finally {
    await peers.close(0);
  }
}

interface Side {
  readonly tls: TlsConfig;
  readonly endpoint: 'peer' | 'client';
}

function open(
  config: ServerConfig,
  urls: readonly EndpointUrl[],
  { tls, endpoint }: Side,
): Promise<Listeners> {
  // Self-signed certificates do not exist yet, so test the address without TLS.
  const isSelfMade = tls.auto && tls.certFile === '';
  const texts = urls.map(({ text }) => (isSelfMade ? text.replace(/^(http|unix)s:/, '$1:') : text));
  const options = {
    logger: SILENT_LOGGER,
    clock: SYSTEM_CLOCK,
    endpoint,
    ...listenerSockets(config),
    ...listenerTls(config, tls),
  };
  return listen(texts, {}, options);
}
