// Translates the TLS settings of one side, clients or peers, to what a listener takes.

import type { ServerConfig, TlsConfig } from '../../config/config.ts';
import type { TlsOptions } from '../../listen/types.ts';

/** What a listener is given of one side's settings; nothing without a certificate. */
export function listenerTls(config: ServerConfig, tls: TlsConfig): { tls?: TlsOptions } {
  if (tls.certFile === '') return {};
  return {
    tls: {
      certFile: tls.certFile,
      keyFile: tls.keyFile,
      ...(tls.trustedCaFile === '' ? {} : { trustedCaFile: tls.trustedCaFile }),
      ...(tls.crlFile === '' ? {} : { crlFile: tls.crlFile }),
      clientCertAuth: tls.clientCertAuth,
      minVersion: config.tlsMinVersion,
      maxVersion: config.tlsMaxVersion,
      cipherSuites: config.cipherSuites,
      allowedCommonNames: tls.allowedCommonNames,
      allowedHostnames: tls.allowedHostnames,
    },
  };
}
