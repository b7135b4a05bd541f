// What a program learns from its Pod's service account, if it runs in a Pod.

import { existsSync, readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import type { Cluster } from '@kubernetes/client-node';
import { fingerprintOf, readBundle } from '../../lib/process/pem-bundle.ts';
import type { Connection } from './connection.ts';
import { keptAlive } from './kept-alive.ts';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

export function hasServiceAccount(): boolean {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
  return Boolean(host && port) && existsSync(`${ACCOUNT}/token`);
}

/** Reads the token and the CA for each request, since the kubelet replaces them. */
export function podConnection(account: string = ACCOUNT): Connection {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port } = process.env;
  const server = new URL(`https://${isIPv6(host) ? `[${host}]` : host}:${port}`);
  const agent = keptAlive(server);
  const read = (name: string): string => readFileSync(`${account}/${name}`, 'utf8').trim();
  return {
    server,
    namespace: textOf(`${account}/namespace`).trim() || undefined,
    requestOptions: async () => {
      const headers = { Authorization: `Bearer ${read('token')}` };
      return { agent, ca: read('ca.crt'), headers };
    },
    close: () => agent.destroy(),
  };
}

/** What kubectl uses where the context names no namespace. Undefined outside a Pod. */
export function podNamespace(): string | undefined {
  if (!hasServiceAccount()) return undefined;
  return process.env['POD_NAMESPACE'] || textOf(`${ACCOUNT}/namespace`).trim() || undefined;
}

/** True if the Pod and this cluster name an authority in common. */
export function sharesAuthority({ caFile, caData = '' }: Cluster): boolean {
  const own = readBundle(textOf(`${ACCOUNT}/ca.crt`)).map(fingerprintOf);
  const given = readBundle(caFile ? textOf(caFile) : Buffer.from(caData, 'base64').toString());
  return given.some((each) => own.includes(fingerprintOf(each)));
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // A Pod need not mount its account.
    return '';
  }
}
