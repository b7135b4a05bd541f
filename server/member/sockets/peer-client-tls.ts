// Chooses the certificates with which this member calls its peers.

import type { TLSSocket } from 'node:tls';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { readPemFile } from '../../../lib/process/text-file.ts';
import { dialOptions } from '../../../lib/process/tls-options.ts';
import type { PeerTls } from '../../cluster/transport/types.ts';
import type { ServerConfig } from '../../config/config.ts';
import { withRules } from '../../listen/certificate-rules.ts';
import { readCertificate } from '../../listen/client-certificate.ts';
import { Revocations } from '../../listen/revocations.ts';
import { contextRules } from '../../listen/tls-config.ts';
import { TlsMetrics } from '../../listen/tls-metrics.ts';

/**
 * TLS options for dialing peers. The files are read for each connection, to pick up renewed
 * certificates.
 */
export function peerClientTls(config: ServerConfig, logger: Logger = SILENT_LOGGER): PeerTls {
  const { peerTls, tlsMinVersion: minVersion, tlsMaxVersion: maxVersion, cipherSuites } = config;
  const { certFile, keyFile, clientKeyFile, trustedCaFile, crlFile } = peerTls;
  const cert = callingCertificate(config);
  const key = clientKeyFile === '' ? keyFile : clientKeyFile;
  const { srvDomain } = config.discovery;
  const rules = contextRules({ certFile, keyFile, minVersion, maxVersion, cipherSuites });
  let revocations: Revocations | undefined;
  // etcd checks the list only for inbound connections. Raft's messages arrive on outbound ones.
  const onSecure = (socket: TLSSocket): void => {
    if (revocations === undefined) return;
    const certificate = readCertificate(socket);
    if (certificate !== undefined) revocations.watch(socket, certificate);
  };
  return () => {
    if (crlFile !== '') revocations ??= new Revocations(crlFile, SYSTEM_CLOCK, logger);
    const settings = {
      ...(cert === '' ? {} : { cert: readPemFile(cert), key: readPemFile(key) }),
      // Self-signed certificates cannot be verified. etcd: TLSInfo.ClientConfig.
      skipVerify: peerTls.auto,
      // With SRV discovery and public CAs, peers must have a certificate for the discovery domain.
      // etcd: server/embed/config.go PeerURLsMapAndToken.
      ...(trustedCaFile === '' ? { serverName: srvDomain } : { ca: readPemFile(trustedCaFile) }),
    };
    const options = dialOptions(settings, rules);
    const check = withRules(options.checkServerIdentity, peerTls, revocations);
    return { ...options, checkServerIdentity: check, onSecure };
  };
}

/** Shows in the metrics which certificate the next call to a peer is made with. */
export function logPeerCertificate(config: ServerConfig, registry: MetricRegistry): void {
  const file = callingCertificate(config);
  if (file === '') return;
  const metrics = new TlsMetrics(registry, 'peer', SYSTEM_CLOCK);
  registry.beforePrint(() => {
    try {
      metrics.load('client', readPemFile(file));
    } catch {
      // The next connection attempt reports the error.
    }
  });
}

function callingCertificate({ peerTls }: ServerConfig): string {
  return peerTls.clientCertFile === '' ? peerTls.certFile : peerTls.clientCertFile;
}
