// Builds the options of node:tls for every program, so that all judge certificates as Go does.

import { isIP } from 'node:net';
import {
  type ConnectionOptions,
  createServer,
  type DetailedPeerCertificate,
  type PeerCertificate,
  type SecureContextOptions,
  type Server,
  type TlsOptions,
} from 'node:tls';
import {
  ANY_PURPOSE,
  chainProblem,
  hostProblem,
  isCaOnlyForOpenSsl,
} from './certificate-checks.ts';
import { derOf, readBundle, splitBundle } from './pem-bundle.ts';
import { defaultAuthorities, systemContext } from './system-cas.ts';

type Pem = string | Uint8Array;

/** Whom a caller trusts and what it presents. Without `ca` it trusts the system's CAs. */
export interface DialSettings {
  readonly ca?: Pem | undefined;
  readonly cert?: Pem | undefined;
  readonly key?: Pem | undefined;
  /** The name that the server's certificate must have, in place of the host. */
  readonly serverName?: string | undefined;
  readonly skipVerify?: boolean | undefined;
}

/** The code of an error from `serverCheck`. */
export const REFUSED_SERVER = 'ERR_TLS_CERT_REFUSED';

/** anyExtendedKeyUsage in DER. */
const ANY_PURPOSE_ID = Buffer.from('0604551d2500', 'hex');
/** OpenSSL's X509_CERT_AUX for "trusted for serverAuth and clientAuth". */
const TRUSTED_FOR_BOTH = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/** As in Go, every certificate of a CA file ends a chain, whether or not it is self-signed. */
export function trusting(ca: Pem): SecureContextOptions & { readonly ca: Buffer } {
  const blocks = splitBundle(Buffer.from(ca).toString())
    .filter((block) => !isCaOnlyForOpenSsl(derOf(block)))
    .map(withAnyPurpose);
  // Node takes an empty string, unlike an empty buffer, for "the default CAs".
  return { ca: Buffer.from(blocks.join('\n')), allowPartialTrustChain: true };
}

/** OpenSSL ignores anyExtendedKeyUsage, unless a mark of trust replaces the check of purposes. */
function withAnyPurpose(block: string): string {
  if (!derOf(block).includes(ANY_PURPOSE_ID)) return block;
  const [certificate] = readBundle(block);
  if (!certificate?.keyUsage?.includes(ANY_PURPOSE)) return block;
  const marked = Buffer.concat([certificate.raw, TRUSTED_FOR_BOTH]).toString('base64');
  const lines = marked.replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----`;
}

/** Options for `tls.connect` and `https.request`. `rules` has versions and cipher suites. */
export function dialOptions(
  { ca, cert, key, serverName, skipVerify }: DialSettings = {},
  rules: SecureContextOptions = {},
): ConnectionOptions & { readonly checkServerIdentity: ServerCheck } {
  const context = {
    ...rules,
    ...(ca === undefined ? {} : trusting(ca)),
    ...(cert === undefined ? {} : { cert: Buffer.from(cert) }),
    ...(key === undefined ? {} : { key: Buffer.from(key) }),
  };
  return {
    ...context,
    ...(ca === undefined && skipVerify !== true ? { secureContext: systemContext(context) } : {}),
    // An address is not allowed in the handshake, and Node throws for one.
    ...(serverName ? { servername: isIP(serverName) === 0 ? serverName : '' } : {}),
    rejectUnauthorized: skipVerify !== true,
    checkServerIdentity: serverCheck(ca, serverName),
  };
}

export type ServerCheck = (host: string, certificate: PeerCertificate) => Error | undefined;

/** Replaces Node's check of the host, which accepts a common name and parts of a label. */
function serverCheck(ca: Pem | undefined, serverName?: string): ServerCheck {
  let trusted = ca;
  return (host, certificate) => {
    trusted ??= defaultAuthorities().join('\n');
    const problem =
      hostProblem(serverName || host, certificate) ??
      // node:tls hands over the whole chain; its types know only the first link.
      chainProblem(certificate as DetailedPeerCertificate, 'server', trusted);
    if (problem === undefined) return undefined;
    return Object.assign(new Error(`x509: ${problem}`), { code: REFUSED_SERVER });
  };
}

/** `tls.createServer` for options that come from `trusting`. */
export function createTrustingServer(options: TlsOptions): Server {
  const server = createServer(options);
  allowPartialChains(server);
  return server;
}

/** Established connections keep their old context. */
export function replaceContext(server: Server, context: SecureContextOptions): void {
  server.setSecureContext(context);
  allowPartialChains(server);
}

/** A server of node:tls drops allowPartialTrustChain, and has no public way to its context. */
function allowPartialChains(server: Server): void {
  Reflect.get(server, '_sharedCreds')?.context.setAllowPartialTrustChain?.();
}
