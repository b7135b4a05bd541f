// Decides whether two URLs denote the same member: at bootstrap, on joining, in the tools and in
// the operator. Members' ids are computed from the texts as they were given, and what the log
// decides is decided by them on members of etcd, too: only what is asked before that goes through
// here.
//
//   HTTP://[0:0:0:0:0:0:0:1]:02380/  ->  http://[::1]:2380
//   http://[::ffff:10.0.0.1]:2380    ->  http://10.0.0.1:2380
//   https://Node-A.example:          ->  https://node-a.example:443
//
// Names are not resolved here. etcd: pkg/netutil/host_normalize.go.

const PARTS = /^(https?):\/\/(?:\[([^\]]*)\]|([^:/?#[\]]*))(?::(\d*))?\/?$/i;
const MAPPED = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/;

/**
 * The address a URL denotes; equal texts denote the same one. A URL of another form, as of a unix
 * socket, stands for itself.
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

/** The shortest spelling, in brackets; that of IPv4 for an address of it, as Go has it. */
function ipv6Text(text: string): string {
  const bare = `[${text.toLowerCase()}]`;
  // Not every text in brackets is one: a zone is none for the parser.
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
