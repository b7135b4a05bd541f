// Tells the member's own address from the name of a site that points at the member (DNS rebinding).
// A page of that site, like a WebSocket library, names the server that it calls as its origin.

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
  if (isOwnName(request, hostname, ownNames)) return true;
  // The name may be a Service's or a load balancer's. A page cannot set the agent of a WebSocket.
  const isLibrary = upgrade !== undefined && !agent.startsWith('Mozilla/');
  return isLibrary && !LOOPBACK.test(request.remoteAddress ?? '');
}

/**
 * A page's GET to its own site has no origin, so only the name in Host gives it away. A page cannot
 * remove Accept-Language, which tells it from the programs behind a local proxy.
 */
export function mayBeRebound(request: HttpRequest, ownNames: readonly string[]): boolean {
  if (request.headers['accept-language'] === undefined) return false;
  const called = `http://${request.headers['host'] ?? ''}`;
  if (!LOOPBACK.test(request.remoteAddress ?? '') || !URL.canParse(called)) return false;
  return !isOwnName(request, new URL(called).hostname, ownNames);
}

/** With TLS a browser checks the name by the certificate. No site can repoint the others. */
function isOwnName(
  { secure }: HttpRequest,
  hostname: string,
  ownNames: readonly string[],
): boolean {
  const name = hostname.replace(/^\[|\]$/g, '');
  return secure || isIP(name) !== 0 || name === 'localhost' || ownNames.includes(name);
}
