// Clusters with mutual TLS on both ports. One self-signed certificate serves as the CA, the members
// and the clients.

import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { type Cluster, withCluster } from './server-processes.ts';

const EC_KEY: readonly string[] = ['ec', '-pkeyopt', 'ec_paramgen_curve:P-256'];
/** What kubeadm makes. Its handshakes cost more. */
export const RSA_KEY: readonly string[] = ['rsa:2048'];

export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
}

/** For `Connection.open`. */
export async function identityOf({ cert, key }: TlsFiles): Promise<SecureContextOptions> {
  return { cert: await readFile(cert), key: await readFile(key) };
}

export async function withSecureCluster<T>(
  binary: string,
  memberCount: number,
  use: (cluster: Cluster, files: TlsFiles) => Promise<T>,
  moreFlags: readonly string[] = [],
  keyType: readonly string[] = EC_KEY,
): Promise<T> {
  const folder = await mkdtemp(path.join(tmpdir(), 'etcd-bench-tls-'));
  const [cert, key] = [path.join(folder, 'cert.pem'), path.join(folder, 'key.pem')];
  const request = [
    ...['req', '-x509', '-newkey', ...keyType, '-nodes'],
    ...['-subj', '/CN=bench', '-addext', 'subjectAltName=IP:127.0.0.1'],
    ...['-out', cert, '-keyout', key],
  ];
  const flags = ['--', '--peer-'].flatMap((port) => [
    ...[`${port}cert-file`, cert, `${port}key-file`, key],
    ...[`${port}trusted-ca-file`, cert, `${port}client-cert-auth`],
  ]);
  try {
    execFileSync('openssl', request, { stdio: 'pipe' });
    return await withCluster(binary, memberCount, (cluster) => use(cluster, { cert, key }), [
      ...flags,
      ...moreFlags,
    ]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
