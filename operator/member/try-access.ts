// Finds out what a client port refuses, by trying it without a certificate, with TLS 1.2, and
// without a password. It works with any etcd, however that was configured.

import { X509Certificate } from 'node:crypto';
import { type ConnectionOptions, connect } from 'node:tls';
import { EtcdClient } from '../../client/client.ts';
import type { TlsOptions } from '../../client/tls.ts';
import { dialOptions } from '../../lib/process/tls-options.ts';
import type { Restrictions } from '../model/observed.ts';
import { codeOf } from './error-code.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

/** The connection preface of HTTP/2 with empty settings, to which every server replies. */
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';

/** Rejects if the port gives no answer that tells. */
export async function tryAccess(
  url: string,
  tls: TlsOptions | undefined,
  signal: AbortSignal,
): Promise<Restrictions> {
  // This comes first: only once a full connection works does a failed one mean a refusal.
  const password = await needsPassword(url, tls, signal);
  if (!url.startsWith('https:')) return { certificate: false, password, 'tls-version': false };
  const { ca, cert } = tls ?? {};
  const [certificate, oldVersion] = await Promise.all([
    isRefused(url, dialOptions({ ca }), signal),
    isRefused(url, dialOptions(tls, { maxVersion: 'TLSv1.2' }), signal),
  ]);
  // A certificate without a common name is no user, whether or not the port reads that name.
  const isNameless = !cert || !/^CN=./m.test(new X509Certificate(cert).subject ?? '');
  return {
    certificate,
    password: certificate && isNameless ? undefined : password,
    'tls-version': oldVersion,
  };
}

async function needsPassword(
  url: string,
  tls: TlsOptions | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  await using client = new EtcdClient({
    endpoints: [url],
    dialTimeoutMs: DIAL_TIMEOUT_MS,
    ...(tls && { tls }),
  });
  try {
    await client.kv.get('etcd-ts-takeover', { serializable: true, countOnly: true, signal });
    return false;
  } catch (error) {
    if (codeOf(error) === 'userEmpty') return true;
    // The certificate's name was taken as a user.
    if (['permissionDenied', 'userNotFound'].includes(codeOf(error))) return false;
    throw error;
  }
}

/** In TLS 1.3 a server refuses a certificate after the handshake, so only a reply is a success. */
function isRefused(url: string, options: ConnectionOptions, signal: AbortSignal): Promise<boolean> {
  const { hostname, port } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, '');
  const socket = connect({ ...options, host, port: Number(port || 443), ALPNProtocols: ['h2'] });
  const abort = (): void => void socket.destroy(new Error(`${url} does not answer in time`));
  signal.addEventListener('abort', abort);
  return new Promise<boolean>((resolve, reject) => {
    socket.on('secureConnect', () => socket.write(PREFACE, 'latin1'));
    socket.on('data', () => resolve(false));
    socket.on('close', () => resolve(true));
    socket.on('error', (error) =>
      /ALERT|ECONNRESET|EPIPE|EPROTO/.test(codeOf(error)) ? resolve(true) : reject(error),
    );
    if (signal.aborted) abort();
  }).finally(() => {
    signal.removeEventListener('abort', abort);
    socket.destroy();
  });
}
