// Checks every certificate file of a configuration before a member starts, also those that it uses
// only when it calls another member.
import { messageOf } from '../../../lib/base/message-of.ts';
import { ownerAdvice } from '../../../lib/process/files.ts';
import { readPemFile } from '../../../lib/process/text-file.ts';
import {
  checkAuthorities,
  checkKeyPair,
  type PemFile,
  sameSubjectProblem,
} from '../../../lib/process/tls-problems.ts';
import type { ServerConfig, TlsConfig } from '../../config/config.ts';
import { usesClientTls } from '../../config/config-security.ts';
import { ListenError } from '../../listen/listen-error.ts';

/** Throws for a file that cannot be used; returns warnings about certificates to reissue. */
export function checkCertificates(config: ServerConfig): readonly string[] {
  return [...new Set([...checkClientSide(config), ...checkSide(config.peerTls)])];
}

/** etcd: starts without reading the files if no listener needs them. */
function checkClientSide(config: ServerConfig): readonly string[] {
  try {
    return checkSide(config.clientTls);
  } catch (error) {
    if (usesClientTls(config)) throw error;
    return [`TLS is not in use, and its files are invalid: ${messageOf(error)}`];
  }
}

function checkSide(tls: TlsConfig): readonly string[] {
  const pairs = [
    [tls.certFile, tls.keyFile],
    [tls.clientCertFile, tls.clientKeyFile],
  ].filter((paths) => !paths.includes(''));
  if (tls.trustedCaFile !== '') checkAuthorities(read(tls.trustedCaFile));
  return pairs.flatMap(([certFile = '', keyFile = '']) => {
    const chain = read(certFile);
    checkKeyPair(chain, read(keyFile));
    return sameSubjectProblem(chain) ?? [];
  });
}

function read(path: string): PemFile {
  try {
    return { path, bytes: readPemFile(path) };
  } catch (cause) {
    const advice = ownerAdvice(cause, 'the TLS files');
    throw advice === '' ? cause : new ListenError(messageOf(cause) + advice, { cause });
  }
}
