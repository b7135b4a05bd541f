// Normalizes request paths as Go's ServeMux does: decodes percent escapes and redirects to the
// canonical path. Go: net/http/server.go cleanPath.

import { posix } from 'node:path';
import { errorResponse } from './responses.ts';
import type { HttpRequest, HttpResponse } from './types.ts';

/** Returns the request with its path decoded, or an error or redirect response. */
export function withCleanPath(request: HttpRequest): HttpRequest | HttpResponse {
  const path = maybeDecode(request.path);
  if (path === undefined) return errorResponse(400, '400 Bad Request');
  const clean = posix.normalize(`/${path}`);
  if (clean !== path) return redirection(request, clean);
  return path === request.path ? request : { ...request, path };
}

function maybeDecode(path: string): string | undefined {
  if (!path.includes('%')) return path;
  try {
    return decodeURIComponent(path);
  } catch {
    return undefined;
  }
}

/** After a 301 clients would repeat a POST as a GET. etcd: the v2 API of 3.5 answers 301. */
function redirection({ method, query, path: given }: HttpRequest, path: string): HttpResponse {
  const isV2 = /^\/+v2\//.test(given);
  const status = isV2 ? 301 : 307;
  const search = query.toString();
  const location = `${encodeURI(path)}${search === '' ? '' : `?${search}`}`;
  if (method !== 'GET' && method !== 'HEAD') {
    return { status, headers: { location }, body: '' };
  }
  const shown = location.replaceAll('&', '&amp;').replaceAll("'", '&#39;');
  return {
    status,
    headers: { location, 'content-type': 'text/html; charset=utf-8' },
    body: `<a href="${shown}">${isV2 ? 'Moved Permanently' : 'Temporary Redirect'}</a>.\n\n`,
  };
}
