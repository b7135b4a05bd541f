// Chooses the proxy in front of an API server as kubectl does, and verifies the server behind it.

import type { Agent } from 'node:http';
import type { RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { isExempt } from '../../lib/process/proxy-rules.ts';
import { allowQuickHandshakes } from '../../lib/process/quick-handshake.ts';
import { systemContext } from '../../lib/process/system-cas.ts';
import { verifying } from './kept-alive.ts';

/** `named` is the kubeconfig's proxy-url, which has no exceptions. Undefined for no proxy. */
export function proxyUrlOf(
  server: URL,
  named: string | undefined,
  env: NodeJS.ProcessEnv,
): string | undefined {
  const read = (name: string): string => env[name] || env[name.toLowerCase()] || '';
  const isSecure = server.protocol === 'https:';
  const place = {
    host: server.hostname.replace(/^\[|\]$/g, ''),
    port: Number(server.port || (isSecure ? 443 : 80)),
  };
  const variable = isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const setting = named ?? (isExempt(place, read('NO_PROXY')) ? '' : read(variable));
  if (setting === '') return undefined;
  const url = setting.includes('://') ? setting : `http://${setting}`;
  if (!/^(https?|socks5h?):/.test(url) || !URL.canParse(url)) {
    const source = named === undefined ? variable : "the kubeconfig's proxy-url";
    throw new Error(`${source} must be a URL with the scheme http, https or socks5`);
  }
  // Go lets a SOCKS proxy resolve the name.
  return url.replace(/^socks5:/, 'socks5h:');
}

/** The agent that the library has made for a proxy, with our rules for certificates. */
export function proxyAgent(options: RequestOptions): Agent {
  const agent = Object(options.agent);
  Object.assign(agent.options, verifying(options));
  // kubectl verifies an https proxy as it does the server.
  const { ca, rejectUnauthorized = true } = options;
  if (agent.proxy?.protocol === 'https:') {
    const { protocol, hostname, port, username, password } = agent.proxy;
    const secureContext = systemContext({ ca });
    agent.proxyRequestOptions = { hostname, secureContext, rejectUnauthorized };
    // The agent sends its proxy's host name in the handshake, where an address is not allowed.
    if (isIP(hostname) !== 0) agent.proxy = { protocol, hostname: '', port, username, password };
  }
  return allowQuickHandshakes(agent);
}
