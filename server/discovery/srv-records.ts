// Looks up SRV records and host addresses, with Go's error messages. The rest of this folder uses
// the `Dns` interface. node:dns is imported as an object because named imports ignore
// dns.setServers().
import dns from 'node:dns';

export interface SrvService {
  readonly domain: string;
  /** Suffix of the service name; empty: none. */
  readonly serviceName: string;
}

/** One server of a service. */
export interface SrvRecord {
  /** Without the dot at its end. */
  readonly host: string;
  readonly port: number;
  /** The lowest is used first. */
  readonly priority: number;
  /** Share among those of one priority. */
  readonly weight: number;
}

export interface Dns {
  /** Rejects with Go's message if there are no records. */
  srv(name: string): Promise<readonly SrvRecord[]>;
  /** Resolves a host; an IP address resolves to itself. Rejects if there is no address. */
  addresses(host: string): Promise<readonly string[]>;
}

export const SYSTEM_DNS: Dns = {
  srv: async (name) => {
    try {
      const records = await dns.promises.resolveSrv(name);
      return records
        .map((record) => ({ ...record, host: record.name.replace(/\.$/, '') }))
        .sort((a, b) => a.priority - b.priority);
    } catch (cause) {
      throw lookupError(name, cause);
    }
  },
  addresses: async (host) => {
    try {
      return (await dns.promises.lookup(host, { all: true })).map(({ address }) => address);
    } catch (cause) {
      throw lookupError(host, cause);
    }
  },
};

/** `_etcd-client-ssl-blue._tcp.example.com` */
export function srvName(
  service: string,
  isSecure: boolean,
  suffix: string,
  domain: string,
): string {
  return `_${service}${isSecure ? '-ssl' : ''}${suffix === '' ? '' : `-${suffix}`}._tcp.${domain}`;
}

const REASONS: Readonly<Record<string, string>> = {
  ENOTFOUND: 'no such host',
  ENODATA: 'no such host',
  EAI_AGAIN: 'Temporary failure in name resolution',
  ESERVFAIL: 'server misbehaving',
  EREFUSED: 'server misbehaving',
  ETIMEOUT: 'i/o timeout',
  ECONNREFUSED: 'connection refused',
};

function lookupError(name: string, cause: unknown): Error {
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
  const [server = ''] = dns.getServers();
  const place = server === '' ? '' : ` on ${/:\d+$/.test(server) ? server : `${server}:53`}`;
  return new Error(`lookup ${name}${place}: ${REASONS[code] ?? code}`, { cause });
}
