// The connection to the API server: address, certificates and credentials, from a kubeconfig or a
// Pod's service account. Credentials are fetched for each request, since tokens are renewed at run
// time.

import { readFile } from 'node:fs/promises';
import { Agent as HttpAgent, type RequestOptions as HttpOptions } from 'node:http';
import type { RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';
import { must } from '../../lib/base/assert.ts';
import { allowQuickHandshakes } from '../../lib/process/quick-handshake.ts';
import { type Json, textAt } from './decode.ts';
import { keptAlive, verifying } from './kept-alive.ts';
import { chooseTarget, type Target } from './kubeconfig.ts';
import { readKubeconfigs } from './kubeconfig-files.ts';
import { hasServiceAccount, podConnection, sharesAuthority } from './own-pod.ts';

export interface Connection {
  readonly server: URL;
  /** The namespace that the configuration or the service account names. */
  readonly namespace: string | undefined;
  /** The transport options and credentials for a request. */
  readonly requestOptions: () => Promise<RequestOptions>;
  readonly close: () => void;
}

/** A connection to where the kubeconfig or the service account leads. */
export interface ConfiguredConnection extends Connection {
  /** Undefined for a Pod's service account. */
  readonly context: string | undefined;
  /** True in a Pod of the same Kubernetes cluster, if their authorities show that. */
  readonly isToOwnCluster: () => boolean;
}

/** Throws if no configuration is found. Uses the current context by default. */
export function openConnection(kubeconfig?: string, contextName?: string): ConfiguredConnection {
  const target = chooseTarget(readKubeconfigs(kubeconfig), contextName);
  if (target === undefined) {
    if (kubeconfig !== undefined || !hasServiceAccount()) {
      throw new Error('no kubeconfig names a current context');
    }
    return { ...podConnection(), context: undefined, isToOwnCluster: () => true };
  }
  const config = new KubeConfig();
  config.loadFromString(libraryText(target));
  const cluster = must(config.getCurrentCluster() ?? undefined, 'a context has its cluster');
  const server = new URL(cluster.server);
  const agent = keptAlive(server);
  return {
    server,
    context: target.context,
    namespace: config.getContextObject(config.getCurrentContext())?.namespace,
    isToOwnCluster: () => sharesAuthority(cluster),
    requestOptions: async () => {
      const given: RequestOptions = { headers: {} };
      await config.applyToHTTPSOptions(given);
      given.headers = { ...given.headers, ...(await moreHeaders(target.user)) };
      // The library creates an agent for each request. Use ours instead, unless a proxy is needed.
      if (cluster.proxyUrl === undefined) return { ...given, agent };
      if (given.agent instanceof HttpAgent) allowQuickHandshakes(given.agent);
      Object.assign(Object(given.agent).options, verifying(given));
      return given;
    },
    close: () => agent.destroy(),
  };
}

/** The library merges files in another way than kubectl, so it gets only the chosen entries. */
function libraryText({ cluster, user, namespace }: Target): string {
  const name = 'chosen';
  return JSON.stringify({
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    clusters: [{ name, cluster }],
    users: [{ name, user }],
  });
}

/** For the fields of a user that kubectl reads and the library does not. */
async function moreHeaders(user: Json): Promise<Record<string, string | string[]>> {
  const [tokenFile, uid, groups] = [textAt(user, 'tokenFile'), user['as-uid'], user['as-groups']];
  const headers: Record<string, string | string[]> = {};
  if (tokenFile) {
    const token = await readFile(tokenFile, 'utf8').catch((error: unknown) => {
      if (!['token', 'exec', 'client-key', 'client-key-data'].some((key) => user[key])) throw error;
    });
    if (token?.trim()) headers['Authorization'] = `Bearer ${token.trim()}`;
  }
  // Node.js writes a header as Latin-1, and the API server reads UTF-8.
  const encoded = (text: unknown): string => Buffer.from(String(text)).toString('latin1');
  if (user['as']) headers['Impersonate-User'] = encoded(user['as']);
  if (user['as'] && uid) headers['Impersonate-Uid'] = encoded(uid);
  if (user['as'] && Array.isArray(groups)) headers['Impersonate-Group'] = groups.map(encoded);
  return headers;
}

/** A server without TLS and credentials: `kubectl proxy`, or a test. */
export function plainConnection(url: string): Connection {
  const server = new URL(url);
  const agent = keptAlive(server);
  const options: HttpOptions = { headers: {}, agent };
  return {
    server,
    namespace: undefined,
    requestOptions: async () => options,
    close: () => agent.destroy(),
  };
}
