// Checks that a verified certificate is not revoked and has an allowed name. Applies to both
// inbound and outbound connections. etcd: client/pkg/transport/listener.go.

import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls';
import { fitsHost } from '../../lib/process/certificate-checks.ts';
import type { ServerCheck } from '../../lib/process/tls-options.ts';
import type { Revocations } from './revocations.ts';

/** Empty or absent lists allow any name. */
export interface AllowedNames {
  readonly allowedCommonNames?: readonly string[];
  readonly allowedHostnames?: readonly string[];
}

/** etcd: the same text for servers. */
const NOT_ALLOWED = 'client certificate authentication failed';

/** Why the certificate is refused; undefined when it is fine. */
export function certificateProblem(
  certificate: DetailedPeerCertificate,
  names: AllowedNames,
  revocations: Revocations | undefined,
): string | undefined {
  const revoked = revocations?.problemOf(certificate);
  if (revoked !== undefined) return revoked;
  const { allowedCommonNames = [], allowedHostnames = [] } = names;
  const commonName = commonNameOf(certificate);
  if (allowedCommonNames.length > 0 && !allowedCommonNames.includes(commonName)) return NOT_ALLOWED;
  if (allowedHostnames.length === 0) return undefined;
  return allowedHostnames.some((name) => fitsHost(name, certificate)) ? undefined : NOT_ALLOWED;
}

/** The node:tls check for outbound connections: `usual`, then these rules. */
export function withRules(
  usual: ServerCheck,
  names: AllowedNames,
  revocations: Revocations | undefined,
): ServerCheck {
  return (host, certificate) => {
    const mismatch = usual(host, certificate);
    if (mismatch !== undefined) return mismatch;
    // node:tls hands over the whole chain; its types know only the first link.
    const problem = certificateProblem(certificate as DetailedPeerCertificate, names, revocations);
    return problem === undefined ? undefined : new Error(problem);
  };
}

/** The last one where a subject has several, as Go reads it; '' without any. */
export function commonNameOf({ subject }: PeerCertificate): string {
  // Despite the types, multiple names come as an array, and the subject may be missing.
  const names = (subject as { CN?: string | readonly string[] } | undefined)?.CN ?? '';
  return typeof names === 'string' ? names : (names.at(-1) ?? '');
}
