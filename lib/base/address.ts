// Decides whether two URLs denote the same member: at bootstrap, on joining, in the tools and in
// the operator. Member IDs and the application of log entries use the URLs verbatim, as etcd
// members do, so only checks made before that use this normalization.
//
//   HTTP://[0:0:0:0:0:0:0:1]:02380/  ->  http://[::1]:2380
//   http://[::ffff:10.0.0.1]:2380    ->  http://10.0.0.1:2380
//   https://Node-A.example:          ->  https://node-a.example:443
//
// Names are not resolved here. etcd: pkg/netutil/host_normalize.go.

const PARTS = /^(https?):\/\/(?:\[([^\]]*)\]|([^:/?#[\]]*))(?::(\d*))?\/?$/i;
const MAPPED = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/;

/**
 * Normalizes a URL, so that equal results denote the same address. Other forms, such as unix
 * sockets, are returned unchanged.
 */
export function addressOf(url: string): string {
  const text = url.trim();
  const match = PARTS.exec(text);
  if (match === null) return text;
  const [, scheme = '', bracketed, name = '', port = ''] = match;
  const lowerScheme = scheme.toLowerCase();
  const host = bracketed === undefined ? name.toLowerCase() : ipv6Text(bracketed);
  return `${lowerScheme}://${host}:${port === '' ? DEFAULT_PORTS[lowerScheme] : Number(port)}`;
}

const DEFAULT_PORTS: Readonly<Record<string, number>> = { http: 80, https: 443 };

/** The shortest form, in brackets. An IPv4-mapped address becomes IPv4, as in Go. */
function ipv6Text(text: string): string {
  const bare = `[${text.toLowerCase()}]`;
  // The URL parser rejects some bracketed hosts, such as those with a zone.
  if (!URL.canParse(`http://${bare}`)) return bare;
  const host = new URL(`http://${bare}`).hostname;
  const mapped = MAPPED.exec(host.slice(1, -1));
  if (mapped === null) return host;
  const high = Number.parseInt(mapped[1] ?? '', 16);
  const low = Number.parseInt(mapped[2] ?? '', 16);
  return [high >> 8, high & 0xff, low >> 8, low & 0xff].join('.');
}

/** The URLs whose addresses are not among those of `others`. */
export function urlsWithout(urls: readonly string[], others: readonly string[]): readonly string[] {
  const addresses = new Set(others.map(addressOf));
  return urls.filter((url) => !addresses.has(addressOf(url)));
}
