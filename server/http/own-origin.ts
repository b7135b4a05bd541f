// Recognizes the Origin of a WebSocket library, which names the server that it calls. A web page
// has the same origin if its site has pointed its own name at the member (DNS rebinding).

import { isIP } from 'node:net';
import type { HttpRequest } from './types.ts';

const LOOPBACK = /^(?:127\.|\[::1\]|\[::ffff:127\.)/;

/** `ownNames` are the host names that the member's configuration has, in lower case. */
export function isOwnOrigin(request: HttpRequest, ownNames: readonly string[]): boolean {
  const { origin = '', host = '', upgrade, 'user-agent': agent = '' } = request.headers;
  if (!URL.canParse(origin)) return false;
  const { protocol, host: named, hostname } = new URL(origin);
  // Parsing drops the default port, which a library may write in only one of the two.
  const called = `${protocol}//${host}`;
  if (!URL.canParse(called) || new URL(called).host !== named) return false;
  // A browser checks the certificate against the name, and no site can repoint these names.
  const name = hostname.replace(/^\[|\]$/g, '');
  if (request.secure || isIP(name) !== 0 || name === 'localhost' || ownNames.includes(name)) {
    return true;
  }
  // The name may be a Service's or a load balancer's. A page cannot set the agent of a WebSocket.
  const isLibrary = upgrade !== undefined && !agent.startsWith('Mozilla/');
  return isLibrary && !LOOPBACK.test(request.remoteAddress ?? '');
}
