// The agent that keeps connections to the API server open between requests.

import { Agent as HttpAgent } from 'node:http';
import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import { dialOptions } from '../../lib/process/tls-options.ts';
import { SOCKETS_MAX, TCP_KEEP_ALIVE_MS } from './limits.ts';

export function keptAlive(server: URL): Agent | HttpAgent {
  const options = {
    keepAlive: true,
    keepAliveMsecs: TCP_KEEP_ALIVE_MS,
    maxSockets: SOCKETS_MAX,
  };
  return server.protocol === 'http:' ? new HttpAgent(options) : new VerifyingAgent(options);
}

/** Node.js reuses no connection whose request has its own checkServerIdentity. */
class VerifyingAgent extends Agent {
  override createConnection(options: RequestOptions): Duplex | null | undefined {
    return super.createConnection({ ...options, ...verifying(options) });
  }
}

/** The options that verify the server, for a request that names its certificates. */
export function verifying({
  ca,
  cert,
  key,
  servername,
  rejectUnauthorized,
}: RequestOptions): ConnectionOptions {
  const [trusted, own, ownKey] = [ca, cert, key].map((pem) => pem && String(pem));
  const skipVerify = rejectUnauthorized === false;
  return dialOptions({ ca: trusted, cert: own, key: ownKey, serverName: servername, skipVerify });
}
