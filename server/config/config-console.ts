// Validates --listen-console-urls. The console also gives access to the keys, so it must not bypass
// the TLS of the client port.
import { wantsClientCertificate } from '../../lib/base/client-certificates.ts';
import type { EndpointUrl, TlsConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import { isLocal, isSecure, isUnix, parseEndpointUrl } from './endpoint-url.ts';

/** Without a host, the URL is on the loopback interface. */
export function withLoopback(url: EndpointUrl): EndpointUrl {
  if (isUnix(url) || url.host !== '') return url;
  return parseEndpointUrl(`${url.scheme}://127.0.0.1:${url.port}`);
}

/** Throws ConfigError. */
export function checkConsoleUrl(url: EndpointUrl, tls: TlsConfig): void {
  const problem = problemOf(url, tls);
  if (problem !== undefined) throw new ConfigError(`--listen-console-urls ${url.text} ${problem}`);
}

function problemOf(url: EndpointUrl, tls: TlsConfig): string | undefined {
  const hasTls = tls.certFile !== '' || tls.auto;
  if (isSecure(url)) return hasTls ? undefined : 'requires --cert-file and --key-file';
  if (wantsClientCertificate(tls)) {
    return 'must use https, because client certificates are required';
  }
  if (hasTls && !isLocal(url))
    return 'must use https or a loopback address, because clients use TLS';
  return undefined;
}
