// Translates OpenSSL handshake errors to Go's wording, which operators and etcd's tests expect.

import { messageOf } from '../../lib/base/message-of.ts';

/** The chain check's verdicts, node's authorizationError. */
const VERDICTS: Readonly<Record<string, string>> = {
  UNABLE_TO_GET_ISSUER_CERT: 'x509: certificate signed by unknown authority',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'x509: certificate signed by unknown authority',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'x509: certificate signed by unknown authority',
  SELF_SIGNED_CERT_IN_CHAIN: 'x509: certificate signed by unknown authority',
  DEPTH_ZERO_SELF_SIGNED_CERT:
    'x509: certificate signed by unknown authority (it is self-signed, or has the subject of its CA and no authority key identifier)',
  CERT_HAS_EXPIRED: 'x509: certificate has expired or is not yet valid',
  CERT_NOT_YET_VALID: 'x509: certificate has expired or is not yet valid',
  INVALID_PURPOSE:
    'x509: certificate specifies an incompatible key usage (OpenSSL needs clientAuth by name, digitalSignature among the key usages, and no nsCertType for servers)',
};

/** Codes of errors during the handshake. */
const CODES: Readonly<Record<string, string>> = {
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: "tls: client didn't provide a certificate",
  ERR_SSL_HTTP_REQUEST: 'tls: first record does not look like a TLS handshake',
  ERR_SSL_WRONG_VERSION_NUMBER: 'tls: first record does not look like a TLS handshake',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'tls: first record does not look like a TLS handshake',
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'tls: client offered only unsupported versions',
  ERR_SSL_NO_SHARED_CIPHER: 'tls: no cipher suite supported by both client and server',
  ERR_SSL_NO_APPLICATION_PROTOCOL: 'tls: client requested unsupported application protocols',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: 'remote error: tls: unknown certificate authority',
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: 'remote error: tls: bad certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN: 'remote error: tls: unknown certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: 'remote error: tls: expired certificate',
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION: 'remote error: tls: protocol version not supported',
  ERR_TLS_HANDSHAKE_TIMEOUT: 'i/o timeout',
  ERR_TLS_RENEGOTIATION_DISABLED: 'tls: renegotiation is not allowed',
  ECONNRESET: 'EOF',
};

/** Describes a failed handshake, preferring the more specific chain verification error. */
export function explainHandshakeError(error: Error, verdict: unknown): string {
  if (verdict !== undefined && verdict !== null) {
    const name = messageOf(verdict);
    return `tls: failed to verify certificate: ${lookUp(VERDICTS, name) ?? name}`;
  }
  const code = 'code' in error ? String(error.code) : '';
  return lookUp(CODES, code) ?? error.message;
}

function lookUp(table: Readonly<Record<string, string>>, name: string): string | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}
