// Translates the client or peer TLS settings to listener options.

import type { ServerConfig, TlsConfig } from '../../config/config.ts';
import type { TlsOptions } from '../../listen/types.ts';

/** Returns no TLS options if there is no certificate. */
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
