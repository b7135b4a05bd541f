// Decides whether a TLS listener requires client certificates.

/**
 * etcd: naming a CA is enough to make client certificates obligatory
 * (client/pkg/transport/listener.go).
 */
export function wantsClientCertificate(tls: {
  readonly clientCertAuth?: boolean;
  readonly trustedCaFile?: string;
}): boolean {
  return tls.clientCertAuth === true || (tls.trustedCaFile ?? '') !== '';
}
