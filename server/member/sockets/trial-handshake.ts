// Finds out whether etcd-ts accepts a member's own certificate, by a handshake in memory. OpenSSL
// refuses some certificates that Go accepts, and which ones depends on its version.
import { duplexPair } from 'node:stream';
import { connect, type DetailedPeerCertificate, type SecureContextOptions } from 'node:tls';
import { messageOf } from '../../../lib/base/message-of.ts';
import { chainProblem, type Role } from '../../../lib/process/certificate-checks.ts';
import { readBundle, splitBundle } from '../../../lib/process/pem-bundle.ts';
import { createTrustingServer, trusting } from '../../../lib/process/tls-options.ts';

export interface Trial {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer | undefined;
}

const UNKNOWN_ISSUER = /^(UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|DEPTH_ZERO_SELF|SELF_SIGNED)/;
const MISSED_ISSUER = /^(UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED|CERT_SIGNATURE_FAILURE)/;

const RENEWED_CA =
  'its CA is in the CA file, but OpenSSL does not find it: the CA was renewed with another key ' +
  'identifier or serial number, or another CA has the same name. Certificates of clients and peers ' +
  'may be refused too; keeping the old CA in the file also helps after a renewal';

const ADVICE: Readonly<Record<string, string>> = {
  INVALID_PURPOSE:
    'OpenSSL needs serverAuth or clientAuth by name, also in intermediate CAs ' +
    '(anyExtendedKeyUsage is not enough), digitalSignature among the key usages, and no ' +
    'nsCertType for another role',
  UNSPECIFIED: "a key is too short, or a CA's name constraints exclude a name or the common name",
  CERT_HAS_EXPIRED: 'it or its CA has expired',
  CERT_NOT_YET_VALID: 'it or its CA is not valid yet',
};

/** Why the certificate would be refused in this role; undefined if nothing is known against it. */
export async function refusalOf(trial: Trial, role: Role): Promise<string | undefined> {
  // The other side may trust a CA that this member's file lacks. The chain's end stands in for it.
  const end = { ca: splitBundle(trial.cert.toString()).slice(-1), allowPartialTrustChain: true };
  for (const trust of trial.ca === undefined ? [end] : [trusting(trial.ca), end]) {
    const verdict = await judge(trial, trust, role).catch((error) =>
      messageOf(error.reason ?? error),
    );
    if (verdict === undefined) break;
    if (MISSED_ISSUER.test(verdict) && isSignedByTrusted(trial)) return RENEWED_CA;
    if (!UNKNOWN_ISSUER.test(verdict)) return ADVICE[verdict] ?? verdict;
  }
  return undefined;
}

/** Go finds an issuer by name and key. OpenSSL also compares identifiers, and tries only one. */
function isSignedByTrusted({ cert, ca }: Trial): boolean {
  const trusted = readBundle(String(ca ?? '')).filter((each) => each.ca);
  return readBundle(cert.toString()).some((own) =>
    trusted.some(({ subject, publicKey }) => subject === own.issuer && own.verify(publicKey)),
  );
}

function judge(
  { cert, key }: Trial,
  trust: SecureContextOptions,
  role: Role,
): Promise<string | undefined> {
  const options = { cert, key, ...trust, rejectUnauthorized: false };
  const [near, far] = duplexPair();
  return new Promise<string | undefined>((resolve, reject) => {
    const server = createTrustingServer({ ...options, requestCert: true });
    const client = connect({ ...options, socket: near, checkServerIdentity: () => undefined });
    // The server has the cause, of which the client gets only an alert.
    client.on('error', () => far.destroy());
    server.on('tlsClientError', reject).on('secureConnection', (accepted) => {
      accepted.on('error', reject);
      const judging = role === 'server' ? client : accepted;
      const leaf: DetailedPeerCertificate = judging.getPeerCertificate(true);
      const { authorized, authorizationError } = judging;
      resolve(
        authorized ? chainProblem(leaf, role, String(trust.ca)) : messageOf(authorizationError),
      );
    });
    server.emit('connection', far);
  }).finally(() => {
    near.destroy();
    far.destroy();
  });
}
