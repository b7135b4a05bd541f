// The agent that keeps connections to the API server open between requests.

import { Agent as HttpAgent } from 'node:http';
import { Agent } from 'node:https';
import { SOCKETS_MAX, TCP_KEEP_ALIVE_MS } from './limits.ts';

export function keptAlive(server: URL): Agent | HttpAgent {
  const options = {
    keepAlive: true,
    keepAliveMsecs: TCP_KEEP_ALIVE_MS,
    maxSockets: SOCKETS_MAX,
  };
  return server.protocol === 'http:' ? new HttpAgent(options) : new Agent(options);
}
