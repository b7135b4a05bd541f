// HTTP access control: the host whitelist against DNS rebinding, CORS, and rejection of client
// certificates that the JSON gateway would ignore. etcd: server/embed/serve.go accessController.
import { isOwnOrigin, mayBeRebound } from './own-origin.ts';
import type { HttpOptions, HttpPorts } from './ports.ts';
import { errorResponse } from './responses.ts';
import type { HttpRequest, HttpResponse } from './types.ts';

const PROBES = /^\/(?:health|livez|readyz|metrics|version)\b/;

/** Guards the client port. */
export class AccessControl {
  readonly #ports: HttpPorts;
  readonly #options: HttpOptions;
  readonly #anyHost: boolean;
  readonly #anyOrigin: boolean;
  /** By origin. */
  readonly #cors: ReadonlyMap<string, HttpResponse['headers']>;

  constructor(ports: HttpPorts, options: HttpOptions) {
    this.#ports = ports;
    this.#options = options;
    this.#anyHost = options.hostWhitelist.length === 0 || options.hostWhitelist.includes('*');
    this.#anyOrigin = options.cors.includes('*');
    this.#cors = new Map(options.cors.map((origin) => [origin, corsHeadersFor(origin)]));
  }

  /** Returns an error response, or undefined if the request is allowed. */
  refuse(request: HttpRequest, path: string): HttpResponse | undefined {
    // Browsers send no preflight for a WebSocket or a POST of plain text, but always its origin.
    // etcd: serves every origin, and only leaves out the CORS headers.
    if (!this.#isKnownOrigin(request)) {
      return errorResponse(403, 'origin not allowed; list it in --cors');
    }
    if (!request.secure) {
      if (this.#anyHost && this.#isReadByPage(request, path)) {
        return errorResponse(421, 'unknown host name; list it in --advertise-client-urls');
      }
      if (this.#anyHost) return undefined;
      const host = hostOf(request.headers['host'] ?? '');
      if (this.#options.hostWhitelist.includes(host)) return undefined;
      const message = 'rejecting HTTP request to prevent DNS rebinding attacks';
      this.#ports.logger.warn(message, { host });
      return errorResponse(421, misdirected(host));
    }
    const named = (request.clientCommonName ?? '') !== '' && this.#options.clientCertAuth;
    if (named && path.startsWith('/v3/') && this.#ports.isAuthEnabled()) {
      return errorResponse(
        400,
        'CommonName of client sending a request against gateway will be ignored and not used as expected',
      );
    }
    return undefined;
  }

  #isKnownOrigin(request: HttpRequest): boolean {
    const origin = request.headers['origin'] ?? '';
    if (origin === '' || this.#anyOrigin || this.#cors.has(origin)) return true;
    return isOwnOrigin(request, this.#options.ownNames);
  }

  /** Other methods have an origin, and the probes tell nothing about keys or settings. */
  #isReadByPage(request: HttpRequest, path: string): boolean {
    if (this.#anyOrigin || !/^(?:GET|HEAD)$/.test(request.method) || PROBES.test(path))
      return false;
    return mayBeRebound(request, this.#options.ownNames);
  }

  /** The CORS headers (one shared object per origin), or undefined if the origin is not allowed. */
  corsHeaders(request: HttpRequest): HttpResponse['headers'] | undefined {
    return this.#cors.get(this.#anyOrigin ? '*' : (request.headers['origin'] ?? ''));
  }
}

function corsHeadersFor(origin: string): HttpResponse['headers'] {
  return {
    'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
    'access-control-allow-origin': origin,
    'access-control-allow-headers': 'accept, content-type, authorization',
  };
}

/** The name in "name:port", "[ip6]:port" or "name". */
function hostOf(header: string): string {
  const match = /^(?:\[([^\]]*)\]|([^:[\]]*)):\d*$/.exec(header);
  return match === null ? header : (match[1] ?? match[2] ?? '');
}

function misdirected(host: string): string {
  return `
etcd got the request, but does not know the name in its Host header.

Any of these helps:
- Use TLS: HTTPS requests are accepted with any host name.
- Add the name to the list of known ones:
  - e.g. etcd --host-whitelist ${JSON.stringify(host)}

The check protects against DNS rebinding attacks (CVE-2018-5702).
`;
}
