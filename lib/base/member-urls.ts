// Validates the URLs of members, and splits --initial-cluster, with etcd's error messages.
// etcd: client/pkg/types/urls.go, urlsmap.go.

/** A URL, or a list of them, that etcd refuses; the message is etcd's. */
export class UrlError extends Error {
  override readonly name: string = 'UrlError';
}

export interface MemberUrl extends UrlParts {
  readonly scheme: 'http' | 'https' | 'unix' | 'unixs';
  /** The URL as etcd prints it. */
  readonly text: string;
}

/** "host:port" or "[ip6]:port". As in Go, host and port may be empty. */
export const HOST_PORT: RegExp = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d*)$/;

/** Throws UrlError. */
export function parseMemberUrl(text: string): MemberUrl {
  const { scheme, authority, path } = splitUrl(text);
  if (scheme === 'http' || scheme === 'https') {
    if (!HOST_PORT.test(authority)) throw addressError(text);
    if (path.startsWith('/')) throw pathError(text);
  } else if (scheme !== 'unix' && scheme !== 'unixs') {
    throw new UrlError(`URL scheme must be http, https, unix, or unixs: ${text}`);
  }
  return { scheme, authority, path, text: `${scheme}://${authority}${path}` };
}

/** Trimmed and sorted, as they are stored and as IDs are computed from them. Throws UrlError. */
export function normalizeUrls(texts: readonly string[]): readonly string[] {
  if (texts.length === 0) throw new UrlError('no valid URLs given');
  return texts.map((text) => parseMemberUrl(text.trim()).text).sort();
}

/** The URLs of "name=url,name=url" by name, not yet validated. A name may be repeated. */
export function splitInitialCluster(text: string): ReadonlyMap<string, readonly string[]> {
  const urlsOf = new Map<string, string[]>();
  for (const part of text.split(',')) {
    if (part === '') continue;
    const separator = part.indexOf('=');
    const name = separator < 0 ? part : part.slice(0, separator);
    urlsOf.getOrInsert(name, []).push(separator < 0 ? '' : part.slice(separator + 1));
  }
  return urlsOf;
}

export function addressError(url: string): UrlError {
  return new UrlError(`URL address does not have the form "host:port": ${url}`);
}

export function pathError(url: string): UrlError {
  return new UrlError(`URL must not contain a path: ${url}`);
}

interface UrlParts {
  readonly scheme: string;
  readonly authority: string;
  /** With query and fragment. */
  readonly path: string;
}

/** Splits like Go's net/url, with the same error messages, because etcd shows them to the user. */
function splitUrl(text: string): UrlParts {
  const match = /^([A-Za-z][A-Za-z0-9+.-]*):(.*)$/s.exec(text);
  if (match === null) {
    const firstSegment = text.split('/', 1)[0] ?? '';
    if (firstSegment.includes(':')) {
      throw new UrlError(`parse "${text}": first path segment in URL cannot contain colon`);
    }
    return { scheme: '', authority: '', path: text };
  }
  const scheme = (match[1] ?? '').toLowerCase();
  const rest = match[2] ?? '';
  if (!rest.startsWith('//')) return { scheme, authority: '', path: rest };
  const end = rest.slice(2).search(/[/?#]/);
  const authority = end < 0 ? rest.slice(2) : rest.slice(2, end + 2);
  const path = end < 0 ? '' : rest.slice(end + 2);
  const port = /:([^:\]]*)$/.exec(authority)?.[1] ?? '';
  if (scheme.startsWith('http') && !/^\d*$/.test(port)) {
    throw new UrlError(`parse "${text}": invalid port ":${port}" after host`);
  }
  return { scheme, authority, path };
}
