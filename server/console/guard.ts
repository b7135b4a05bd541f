// Blocks requests from other websites. Without authentication, or with a client certificate that
// the browser presents automatically, this is all that protects the keys from a malicious page.
import { isIP } from 'node:net';
import type { HttpRequest } from '../http/types.ts';

/** "read" or "write". Another origin cannot send it without a preflight, which is never granted. */
export const MODE_HEADER = 'x-etcd-console';

export const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  'content-security-policy': [
    "default-src 'none'",
    ...['script', 'style', 'img', 'connect'].map((kind) => `${kind}-src 'self'`),
    ...['base-uri', 'form-action', 'frame-ancestors'].map((name) => `${name} 'none'`),
    "require-trusted-types-for 'script'",
  ].join('; '),
  'cache-control': 'no-store',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

/**
 * DNS rebinding needs a name of the attacker's, which TLS rules out. The default of
 * --host-whitelist, "*", allows nothing here.
 */
export function isKnownHost({ secure, headers }: HttpRequest, names: readonly string[]): boolean {
  const host = (headers['host'] ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return secure || host === 'localhost' || isIP(host) !== 0 || names.includes(host);
}

export function isFromPage({ method, headers, parts }: HttpRequest): boolean {
  const isSameOrigin = (headers['sec-fetch-site'] ?? 'same-origin') === 'same-origin';
  const isWebSocket = parts !== undefined;
  return method === 'POST' && isSameOrigin && !isWebSocket && headers[MODE_HEADER] !== undefined;
}
