// The connection to the API server: address, certificates and credentials, from a kubeconfig or a
// Pod's service account. Credentials are fetched for each request, since tokens are renewed at run
// time.

import { readFile } from 'node:fs/promises';
import type { RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';
import { must } from '../../lib/base/assert.ts';
import { proxyAgent, proxyUrlOf } from './api-proxy.ts';
import { type Json, recordAt, textAt } from './decode.ts';
import { keptAlive } from './kept-alive.ts';
import { chooseTarget, type Target } from './kubeconfig.ts';
import { readKubeconfigs } from './kubeconfig-files.ts';
import { hasServiceAccount, podConnection, sharesAuthority } from './own-pod.ts';
import { type Credential, needsSignIn, SignIn } from './sign-in.ts';

export interface Connection {
  readonly server: URL;
  /** The namespace that the configuration or the service account names. */
  readonly namespace: string | undefined;
  /** The transport options and credentials for a request. */
  readonly requestOptions: () => Promise<RequestOptions>;
  /** Credentials may wait for a person, so timeouts begin after them. */
  readonly isAttended?: boolean;
  /** Called when the server refuses the credentials. */
  readonly onUnauthorized?: () => void;
  readonly close: () => void;
}

/** A connection to where the kubeconfig or the service account leads. */
export interface ConfiguredConnection extends Connection {
  /** Undefined for a Pod's service account. */
  readonly context: string | undefined;
  /** True if a program gives the credentials, which may prompt. */
  readonly signsIn: boolean;
  /** True in a Pod of the same Kubernetes cluster, if their authorities show that. */
  readonly isToOwnCluster: () => boolean;
}

export interface ConnectionChoice {
  /** Default: the current one. */
  readonly context?: string | undefined;
  readonly isAttended?: boolean;
}

/** Throws if no configuration is found. */
export function openConnection(
  kubeconfig?: string,
  { context: contextName, isAttended = false }: ConnectionChoice = {},
): ConfiguredConnection {
  const target = chooseTarget(readKubeconfigs(kubeconfig), contextName);
  if (target === undefined) {
    if (kubeconfig !== undefined || !hasServiceAccount()) {
      throw new Error('no kubeconfig names a current context');
    }
    return { ...podConnection(), context: undefined, signsIn: false, isToOwnCluster: () => true };
  }
  const { context, namespace, user } = target;
  const server = new URL(String(target.cluster['server']));
  const config = new KubeConfig();
  config.loadFromString(libraryText(target, server));
  const cluster = must(config.getCurrentCluster() ?? undefined, 'a context has its cluster');
  const agent = keptAlive(server);
  const kubectlFlags = [
    ...(kubeconfig ? [`--kubeconfig=${kubeconfig}`] : []),
    `--context=${context}`,
  ];
  const readUser = (): Json => chooseTarget(readKubeconfigs(kubeconfig), context)?.user ?? {};
  const signsIn = needsSignIn(user);
  const signIn = new SignIn({ target, isAttended, kubectlFlags, readUser });
  return {
    ...{ server, context, namespace, isAttended, signsIn },
    isToOwnCluster: () => sharesAuthority(cluster),
    requestOptions: async () => {
      const { token, cert, key } = signsIn ? await signIn.credential() : NO_CREDENTIAL;
      const options: RequestOptions = {
        cert,
        key,
        headers: token ? { Authorization: `Bearer ${token}` } : {},
      };
      // A KubeConfig keeps its agent, which would gather the changes of each request.
      const fresh = new KubeConfig();
      fresh.loadFromOptions(config);
      await fresh.applyToHTTPSOptions(options);
      options.headers = { ...options.headers, ...(await moreHeaders(user)) };
      // Our agent keeps its connections. The library's is only for a proxy.
      return { ...options, agent: cluster.proxyUrl === undefined ? agent : proxyAgent(options) };
    },
    onUnauthorized: () => signIn.forget(),
    close: () => {
      signIn.close();
      agent.destroy();
    },
  };
}

const NO_CREDENTIAL: Partial<Credential> = {};

/** The library merges files and signs in otherwise than kubectl, so it gets only what it must. */
function libraryText(target: Target, server: URL): string {
  const name = 'chosen';
  const cluster = {
    ...target.cluster,
    server: server.href,
    'proxy-url': proxyUrlOf(server, textAt(target.cluster, 'proxy-url'), process.env),
    // The library speaks plain HTTP only with this field.
    ...(server.protocol === 'http:' && { 'insecure-skip-tls-verify': true }),
  };
  const user = { password: '', ...target.user, exec: undefined, 'auth-provider': undefined };
  return JSON.stringify({
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster }],
    users: [{ name, user }],
  });
}

/** For the fields of a user that kubectl reads and the library does not. */
async function moreHeaders(user: Json): Promise<Record<string, string | string[]>> {
  const [tokenFile, uid, groups] = [textAt(user, 'tokenFile'), user['as-uid'], user['as-groups']];
  const headers: Record<string, string | string[]> = {};
  if (tokenFile) {
    const token = await readToken(tokenFile).catch((error: unknown) => {
      if (!['token', 'client-key', 'client-key-data'].some((key) => user[key])) throw error;
    });
    if (token) headers['Authorization'] = `Bearer ${token}`;
  }
  // Node.js writes a header as Latin-1, and the API server reads UTF-8.
  const encoded = (text: unknown): string => Buffer.from(String(text)).toString('latin1');
  if (user['as']) headers['Impersonate-User'] = encoded(user['as']);
  if (uid) headers['Impersonate-Uid'] = encoded(uid);
  if (Array.isArray(groups)) headers['Impersonate-Group'] = groups.map(encoded);
  for (const [key, values] of Object.entries(recordAt(user, 'as-user-extra'))) {
    const escaped = encodeURIComponent(key).replace(/[()]/g, (sign) =>
      sign === '(' ? '%28' : '%29',
    );
    if (Array.isArray(values)) headers[`Impersonate-Extra-${escaped}`] = values.map(encoded);
  }
  return headers;
}

async function readToken(path: string): Promise<string> {
  const token = (await readFile(path, 'utf8')).trim();
  if (token !== '') return token;
  throw new Error(`read empty token from file "${path}": fill it, or remove tokenFile`);
}
