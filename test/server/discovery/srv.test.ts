// Goal: SRV records name the members of a new cluster and the endpoints of a running one as etcd
// reads them. Method: a DNS server with records of each case is asked by the code that members and
// tools use. A failure means that clusters of such a domain do not form, or form without a member.
import { getServers, setServers } from 'node:dns';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { parseEndpointUrls } from '../../../server/config/endpoint-url.ts';
import { findClientEndpoints } from '../../../server/discovery/client-endpoints.ts';
import { findSrvMembers } from '../../../server/discovery/srv-members.ts';
import { DnsServer } from '../../support/dns-server.ts';

const DOMAIN = 'example.test';
let dns: DnsServer;
const systemServers = getServers();

beforeAll(async () => {
  dns = await DnsServer.start();
  setServers([dns.address]);
});

afterAll(async () => {
  setServers(systemServers);
  await dns.close();
});

beforeEach(() => dns.services.clear());

function members(peerUrls: string, serviceName = ''): Promise<string> {
  const own = { name: 'me', advertisedPeerUrls: parseEndpointUrls(peerUrls) };
  return findSrvMembers({ domain: DOMAIN, serviceName }, own, SILENT_LOGGER);
}

describe('members', () => {
  it('get the own name by their address and numbers otherwise, secure ones first', async () => {
    dns.services.set(`_etcd-server._tcp.${DOMAIN}`, [{ port: 3 }, { port: 4 }]);
    dns.services.set(`_etcd-server-ssl._tcp.${DOMAIN}`, [{ port: 1 }, { port: 2 }]);
    expect(await members('https://127.0.0.1:2')).toBe(
      '0=https://localhost:1,me=https://localhost:2,1=http://localhost:3,2=http://localhost:4',
    );
  });

  it('are found in the records of a named service', async () => {
    dns.services.set(`_etcd-server-blue._tcp.${DOMAIN}`, [{ port: 7 }]);
    expect(await members('http://127.0.0.1:7', 'blue')).toBe('me=http://localhost:7');
    await expect(members('http://127.0.0.1:7')).rejects.toThrow(/_etcd-server .*no such host/);
  });

  it('that cannot be resolved yet are members all the same', async () => {
    const targets = [{ port: 7 }, { port: 7, target: 'not-there.invalid' }];
    dns.services.set(`_etcd-server._tcp.${DOMAIN}`, targets);
    expect(await members('http://127.0.0.1:7')).toBe(
      'me=http://localhost:7,0=http://not-there.invalid:7',
    );
  });

  it('do not form a cluster without this one, nor with its other scheme', async () => {
    dns.services.set(`_etcd-server._tcp.${DOMAIN}`, [{ port: 8 }]);
    await expect(members('http://127.0.0.1:7')).rejects.toThrow(
      'cannot find local etcd member "me" in SRV records',
    );
    await expect(members('https://127.0.0.1:8')).rejects.toThrow(/has scheme mismatch/);
  });
});

describe('client endpoints', () => {
  it('come from both services, by priority', async () => {
    dns.services.set(`_etcd-client-ssl._tcp.${DOMAIN}`, [
      { port: 2, priority: 5 },
      { port: 1, priority: 1, weight: 3 },
    ]);
    dns.services.set(`_etcd-client._tcp.${DOMAIN}`, [{ port: 3 }]);
    const found = await findClientEndpoints({ domain: DOMAIN, serviceName: '' });
    expect(found.map(({ url }) => url)).toEqual([
      'https://localhost:1',
      'https://localhost:2',
      'http://localhost:3',
    ]);
    expect(found[0]?.record).toMatchObject({ priority: 1, weight: 3 });
  });

  it('of one service are enough; without any, both failures are told', async () => {
    const service = { domain: DOMAIN, serviceName: 'x' };
    await expect(findClientEndpoints(service)).rejects.toThrow(
      /^dns lookup errors: lookup _etcd-client-ssl-x\._tcp\.example\.test on 127\.0\.0\.1:\d+: no such host and lookup _etcd-client-x\./,
    );
    dns.services.set(`_etcd-client-x._tcp.${DOMAIN}`, [{ port: 3 }]);
    expect(await findClientEndpoints(service)).toHaveLength(1);
  });
});
