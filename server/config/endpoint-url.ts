// Parses the URLs in flags and files with etcd's schemes, error messages and formatting. etcd:
// client/pkg/types/urls.go, server/embed/config.go.
import { isIP } from 'node:net';
import {
  addressError,
  HOST_PORT,
  parseMemberUrl,
  pathError,
  UrlError,
} from '../../lib/base/member-urls.ts';
import type { EndpointUrl } from './config.ts';

/** The URLs of a comma-separated list, sorted by text, without duplicates. Throws UrlError. */
export function parseEndpointUrls(list: string): readonly EndpointUrl[] {
  const byText = new Map<string, EndpointUrl>();
  for (const part of list.split(',')) {
    const url = parseEndpointUrl(part.trim());
    if (!byText.has(url.text)) byText.set(url.text, url);
  }
  return [...byText.values()].sort((a, b) => (a.text < b.text ? -1 : 1));
}

/** One URL. Throws UrlError. */
export function parseEndpointUrl(text: string): EndpointUrl {
  const url = parseMemberUrl(text);
  const { scheme, authority, path } = url;
  if (scheme === 'unix' || scheme === 'unixs') {
    return { scheme, host: '', port: 0, socketPath: authority + path, text: url.text };
  }
  // A member cannot use a port above 65535 or a query, which Go's syntax allows.
  const address = splitHostPort(authority);
  if (address === undefined) throw addressError(text);
  if (path !== '') throw pathError(text);
  return { scheme, ...address, socketPath: '', text: url.text };
}

/** Host and port of "host:port" or "[ip6]:port"; undefined when the text has another form. */
export function splitHostPort(text: string): { host: string; port: number } | undefined {
  const match = HOST_PORT.exec(text);
  if (match === null) return undefined;
  const port = Number(match[3] ?? '');
  return port > 65535 ? undefined : { host: match[1] ?? match[2] ?? '', port };
}

/** Rejects host names other than localhost, which cannot be bound. */
export function checkBindUrls(urls: readonly EndpointUrl[]): void {
  for (const url of urls) {
    if (isUnix(url) || url.host === 'localhost' || isIP(url.host) !== 0) continue;
    throw new UrlError(`expected IP in URL for binding (${url.text})`);
  }
}

/** Rejects URLs without a host, which cannot be dialed. */
export function checkHostUrls(urls: readonly EndpointUrl[]): void {
  for (const url of urls) {
    if (!isUnix(url) && url.host === '') {
      throw new UrlError(`unexpected empty host (${url.text})`);
    }
  }
}

/** True for URLs of unix sockets. */
export function isUnix(url: EndpointUrl): boolean {
  return url.scheme === 'unix' || url.scheme === 'unixs';
}

/** True for URLs that only this machine can reach. */
export function isLocal(url: EndpointUrl): boolean {
  return isUnix(url) || /^(?:localhost|127\.[\d.]+|::1)$/.test(url.host);
}

/** True for URLs that speak TLS. */
export function isSecure(url: EndpointUrl): boolean {
  return url.scheme === 'https' || url.scheme === 'unixs';
}

/** The URLs as strings, for logging. */
export function urlTexts(urls: readonly EndpointUrl[]): readonly string[] {
  return urls.map((url) => url.text);
}
