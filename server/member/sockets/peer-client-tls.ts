// Chooses the certificates with which this member calls its peers.

import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { readPemFile } from '../../../lib/process/text-file.ts';
import { dialOptions } from '../../../lib/process/tls-options.ts';
import type { PeerTls } from '../../cluster/transport/types.ts';
import type { ServerConfig } from '../../config/config.ts';
import { withRules } from '../../listen/certificate-rules.ts';
import { parseRevokedSerials } from '../../listen/crl.ts';
import { contextRules } from '../../listen/tls-config.ts';
import { TlsMetrics } from '../../listen/tls-metrics.ts';

/**
 * TLS options for dialing peers. The files are read for each connection, to pick up renewed
 * certificates.
 */
export function peerClientTls(config: ServerConfig): PeerTls {
  const { peerTls, tlsMinVersion: minVersion, tlsMaxVersion: maxVersion, cipherSuites } = config;
  const { certFile, keyFile, clientKeyFile, trustedCaFile, crlFile } = peerTls;
  const cert = callingCertificate(config);
  const key = clientKeyFile === '' ? keyFile : clientKeyFile;
  const { srvDomain } = config.discovery;
  const rules = contextRules({ certFile, keyFile, minVersion, maxVersion, cipherSuites });
  return () => {
    const settings = {
      ...(cert === '' ? {} : { cert: readPemFile(cert), key: readPemFile(key) }),
      // Self-signed certificates cannot be verified. etcd: TLSInfo.ClientConfig.
      skipVerify: peerTls.auto,
      // With SRV discovery and public CAs, peers must have a certificate for the discovery domain.
      // etcd: server/embed/config.go PeerURLsMapAndToken.
      ...(trustedCaFile === '' ? { serverName: srvDomain } : { ca: readPemFile(trustedCaFile) }),
    };
    const options = dialOptions(settings, rules);
    const check = withRules(options.checkServerIdentity, peerTls, readRevoked(crlFile));
    return { ...options, checkServerIdentity: check };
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

/** etcd checks the CRL only for inbound connections. We also refuse to dial a revoked member. */
function readRevoked(crlFile: string): ReadonlySet<string> {
  return crlFile === '' ? NOTHING_REVOKED : parseRevokedSerials(readPemFile(crlFile));
}

const NOTHING_REVOKED: ReadonlySet<string> = new Set();
