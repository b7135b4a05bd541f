// Checks every certificate file of a configuration before a member starts, also those that it uses
// only when it calls another member.
import { wantsClientCertificate } from '../../../lib/base/client-certificates.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import type { Role } from '../../../lib/process/certificate-checks.ts';
import { ownerAdvice } from '../../../lib/process/files.ts';
import { readPemFile } from '../../../lib/process/text-file.ts';
import {
  checkAuthorities,
  checkKeyPair,
  commonNameProblem,
  ignoredAuthorities,
  type PemFile,
  sameSubjectProblem,
} from '../../../lib/process/tls-problems.ts';
import type { EndpointUrl, ServerConfig, TlsConfig } from '../../config/config.ts';
import { usesClientTls } from '../../config/config-security.ts';
import { ListenError } from '../../listen/listen-error.ts';
import { refusalOf } from './trial-handshake.ts';

/** Throws for a file that cannot be used; returns warnings about certificates to reissue. */
export async function checkCertificates(config: ServerConfig): Promise<readonly string[]> {
  const { peerTls, initialAdvertisePeerUrls } = config;
  const ofClients = await checkClientSide(config);
  const roles: Role[] = wantsClientCertificate(peerTls) ? ['server', 'client'] : ['server'];
  const ofPeers = await checkSide(peerTls, initialAdvertisePeerUrls, roles);
  return [...new Set([...missingCaFile(config), ...ofClients, ...ofPeers])];
}

/** A member that refuses all clients would look healthy. A lone one needs no peers yet. */
function missingCaFile({ clientTls, peerTls }: ServerConfig): readonly string[] {
  const lacksFile = (tls: TlsConfig): boolean => tls.clientCertAuth && tls.trustedCaFile === '';
  const problem = (prefix: string, side: string): string =>
    `${prefix}client-cert-auth without a CA file refuses every ${side} over TLS: name their CA in ${prefix}trusted-ca-file, or remove the flag`;
  if (lacksFile(clientTls)) throw new ListenError(problem('--', 'client'));
  return lacksFile(peerTls) ? [problem('--peer-', 'peer')] : [];
}

/** etcd: starts without reading the files if no listener needs them. */
async function checkClientSide(config: ServerConfig): Promise<readonly string[]> {
  try {
    return await checkSide(config.clientTls, config.advertiseClientUrls, ['server']);
  } catch (error) {
    if (usesClientTls(config)) throw error;
    return [`TLS is not in use, and its files are invalid: ${messageOf(error)}`];
  }
}

async function checkSide(
  tls: TlsConfig,
  urls: readonly EndpointUrl[],
  roles: readonly Role[],
): Promise<readonly string[]> {
  const ca = tls.trustedCaFile === '' ? undefined : read(tls.trustedCaFile);
  if (ca !== undefined) checkAuthorities(ca, tls.crlFile);
  const problems: (string | undefined)[] = ca === undefined ? [] : [...ignoredAuthorities(ca)];
  const served = [tls.certFile, tls.keyFile];
  const pairs = {
    server: served,
    client: tls.clientCertFile === '' ? served : [tls.clientCertFile, tls.clientKeyFile],
  };
  for (const role of ['server', 'client'] as const) {
    const [certFile = '', keyFile = ''] = pairs[role];
    if (certFile === '' || keyFile === '') continue;
    const [chain, key] = [read(certFile), read(keyFile)];
    checkKeyPair(chain, key);
    problems.push(sameSubjectProblem(chain));
    if (role === 'server') problems.push(...urls.map(({ host }) => commonNameProblem(chain, host)));
    if (!roles.includes(role)) continue;
    const refusal = await refusalOf({ cert: chain.bytes, key: key.bytes, ca: ca?.bytes }, role);
    problems.push(
      refusal &&
        `etcd-ts refuses ${certFile} as a ${role}'s certificate, so reissue it: ${refusal}`,
    );
  }
  return problems.filter((problem) => problem !== undefined);
}

function read(path: string): PemFile {
  try {
    return { path, bytes: readPemFile(path) };
  } catch (cause) {
    const advice = ownerAdvice(cause, 'the TLS files');
    throw advice === '' ? cause : new ListenError(messageOf(cause) + advice, { cause });
  }
}
