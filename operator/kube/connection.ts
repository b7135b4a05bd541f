// The connection to the API server: address, certificates and credentials, from a kubeconfig or a
// Pod's service account. Credentials are fetched for each request, since tokens are renewed at run
// time.

import { Agent as HttpAgent, type RequestOptions as HttpOptions } from 'node:http';
import { Agent, type RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';
import { allowQuickHandshakes } from '../../lib/process/quick-handshake.ts';
import { withSystemCas } from '../../lib/process/system-cas.ts';
import { SOCKETS_MAX, TCP_KEEP_ALIVE_MS } from './limits.ts';

export interface Connection {
  readonly server: URL;
  /** The namespace that the configuration or the service account names. */
  readonly namespace: string | undefined;
  /** The transport options and credentials for a request. */
  readonly requestOptions: () => Promise<RequestOptions>;
  readonly close: () => void;
}

/** Throws if no configuration is found. Uses the current context by default. */
export function openConnection(kubeconfig?: string, contextName?: string): Connection {
  const config = new KubeConfig();
  if (kubeconfig === undefined) config.loadFromDefault();
  else config.loadFromFile(kubeconfig);
  if (contextName !== undefined) config.setCurrentContext(contextName);
  const cluster = config.getCurrentCluster();
  if (cluster === null) throw new Error('the kubeconfig names no current cluster');
  const server = new URL(cluster.server);
  const agent = keptAlive(server);
  const context = config.getContextObject(config.getCurrentContext());
  return {
    server,
    namespace: context?.namespace,
    requestOptions: async () => {
      const given: RequestOptions = { headers: {} };
      await config.applyToHTTPSOptions(given);
      const options = server.protocol === 'https:' ? withSystemCas(given) : given;
      // The library creates an agent for each request. Use ours instead, unless a proxy is needed.
      if (cluster.proxyUrl === undefined) return { ...options, agent };
      if (options.agent instanceof HttpAgent) allowQuickHandshakes(options.agent);
      return options;
    },
    close: () => agent.destroy(),
  };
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

function keptAlive(server: URL): Agent | HttpAgent {
  const options = {
    keepAlive: true,
    keepAliveMsecs: TCP_KEEP_ALIVE_MS,
    maxSockets: SOCKETS_MAX,
  };
  return server.protocol === 'http:' ? new HttpAgent(options) : new Agent(options);
}
