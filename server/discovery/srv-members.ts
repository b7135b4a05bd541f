// Finds a cluster's initial members in a domain's SRV records. A member recognizes itself by
// address. The names it gives its peers vary between members, which is harmless because IDs derive
// from URLs. etcd: client/pkg/srv GetCluster.

import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { EndpointUrl } from '../config/config.ts';
import { DiscoveryError } from './discovery-error.ts';
import { type Dns, type SrvRecord, type SrvService, SYSTEM_DNS, srvName } from './srv-records.ts';

export interface OwnMember {
  readonly name: string;
  readonly advertisedPeerUrls: readonly EndpointUrl[];
}

/**
 * The members as --initial-cluster would name them. Throws DiscoveryError when there are none, and
 * when `own` is not among them.
 */
export async function findSrvMembers(
  service: SrvService,
  own: OwnMember,
  logger: Logger,
  dns: Dns = SYSTEM_DNS,
): Promise<string> {
  const search = new MemberSearch(own, logger, dns);
  const problems = [
    await search.addService(service, 'https'),
    await search.addService(service, 'http'),
  ].filter((problem) => problem !== undefined);
  if (problems.length > 0) {
    logger.warn('failed to resolve during SRV discovery', { error: problems.join('\n') });
  }
  if (search.pairs.length === 0) throw new DiscoveryError(problems.join('\n'));
  for (const node of search.pairs) logger.info('got bootstrap from DNS for etcd-server', { node });
  if (!search.isOwnFound) {
    const name = JSON.stringify(own.name);
    throw new DiscoveryError(`cannot find local etcd member ${name} in SRV records`);
  }
  return search.pairs.join(',');
}

class MemberSearch {
  /** name=url */
  readonly pairs: string[] = [];
  isOwnFound = false;
  readonly #own: OwnMember;
  readonly #logger: Logger;
  readonly #dns: Dns;
  /** Scheme of an advertised URL by its address and port. */
  #ownSchemes: ReadonlyMap<string, string> | undefined = undefined;
  #othersCount = 0;

  constructor(own: OwnMember, logger: Logger, dns: Dns) {
    this.#own = own;
    this.#logger = logger;
    this.#dns = dns;
  }

  /** Adds the members that a service lists. Returns the reason if there are none. */
  async addService(
    { domain, serviceName }: SrvService,
    scheme: 'http' | 'https',
  ): Promise<string | undefined> {
    const name = srvName('etcd-server', scheme === 'https', serviceName, domain);
    const countBefore = this.pairs.length;
    let problem: string | undefined;
    try {
      this.#ownSchemes ??= await this.#resolveOwn();
      for (const record of await this.#dns.srv(name)) {
        problem = (await this.#add(record, scheme, name)) ?? problem;
      }
    } catch (cause) {
      problem = messageOf(cause);
    }
    const found = this.pairs.slice(countBefore);
    this.#logger.info('get cluster for etcd-server SRV', {
      'service-scheme': scheme,
      'service-name': name,
      'server-name': this.#own.name,
      'discovery-srv': domain,
      'found-cluster': found,
      ...(problem === undefined ? {} : { error: problem }),
    });
    if (found.length > 0 || problem === undefined) return undefined;
    return `error querying DNS SRV records for ${name.split('.')[0]} ${problem}`;
  }

  async #resolveOwn(): Promise<ReadonlyMap<string, string>> {
    const schemes = new Map<string, string>();
    for (const url of this.#own.advertisedPeerUrls) {
      for (const address of await this.#dns.addresses(url.host)) {
        schemes.set(`${address} ${url.port}`, url.scheme);
      }
    }
    return schemes;
  }

  async #add(record: SrvRecord, scheme: string, service: string): Promise<string | undefined> {
    const host = record.host.includes(':') ? `[${record.host}]` : record.host;
    const url = `${scheme}://${host}:${record.port}`;
    const ownScheme = await this.#ownSchemeOf(record);
    if (ownScheme === undefined) {
      this.pairs.push(`${this.#othersCount++}=${url}`);
      return undefined;
    }
    if (ownScheme !== scheme) {
      return `bootstrap at ${url} from DNS for ${service} has scheme mismatch with expected peer ${ownScheme}://${host}:${record.port}`;
    }
    this.isOwnFound = true;
    this.pairs.push(`${this.#own.name}=${url}`);
    return undefined;
  }

  /** The advertised scheme when the record means this member. */
  async #ownSchemeOf({ host, port }: SrvRecord): Promise<string | undefined> {
    let addresses: readonly string[];
    try {
      addresses = await this.#dns.addresses(host);
    } catch (cause) {
      // etcd omits such a member, and so forms a different cluster than the peers that resolve it.
      this.#logger.warn(
        'failed to resolve a member found in SRV records; assuming that it is not this member',
        {
          host,
          error: messageOf(cause),
        },
      );
      return undefined;
    }
    for (const address of addresses) {
      const scheme = this.#ownSchemes?.get(`${address} ${port}`);
      if (scheme !== undefined) return scheme;
    }
    return undefined;
  }
}
