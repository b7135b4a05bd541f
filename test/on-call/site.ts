// The clusters on which incidents are staged, and the innocent client beside each culprit.

import { EtcdClient } from '../../client/client.ts';
import { Prng } from '../../lib/base/prng.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { Proxies } from '../support/grpc-proxy.ts';
import { until } from '../support/until.ts';
import type { Incident } from './incidents.ts';
import { Workload } from './workload.ts';

export const SETTINGS = ['healthy', 'member-down', 'learner', 'proxy'] as const;

export type Setting = (typeof SETTINGS)[number];

export interface Site {
  readonly cluster: TestCluster;
  /** The member that etcdctl is given, and that the innocent client uses. */
  readonly asked: TestMember;
  /** The culprit's member, and the one for its serializable reads. */
  readonly serving: TestMember;
  readonly reading: TestMember;
  readonly down?: TestMember;
  /** The address of the gRPC proxy that the culprit uses. */
  readonly proxy?: string;
}

export interface Party {
  readonly address: string;
  readonly prefix: string;
  readonly load: Workload;
  readonly reader: Workload;
}

export const ROOT_PASSWORD = 'secret';

const APPS = ['billing', 'catalog', 'checkout', 'mail', 'search', 'shipping'];

export function withSite<T>(setting: Setting, use: (site: Site) => Promise<T>): Promise<T> {
  const size = setting === 'learner' || setting === 'proxy' ? 2 : 3;
  // At the default cost, a busy machine fits so few logins into a count that those of `top` lead.
  const args = ['--election-timeout=3000', '--bcrypt-cost=8'];
  const options = { size, hasFaultyDisk: true, args };
  return TestCluster.run(options, async (cluster) => {
    const [asked, serving, third] = await cluster.leaderFirst();
    const site = { cluster, asked, serving, reading: serving };
    if (setting === 'healthy') return await use(site);
    if (setting === 'member-down') {
      await third.close();
      return await use({ ...site, down: third });
    }
    if (setting === 'learner') {
      const reading = await cluster.create({ name: 'learner' });
      await cluster.join(reading, true);
      return await use({ ...site, reading });
    }
    const proxies = new Proxies();
    try {
      return await use({ ...site, proxy: (await proxies.start(serving.endpoint)).address });
    } finally {
      await proxies.stop();
    }
  });
}

/** The seed chooses addresses and prefixes. The cluster is empty again afterwards. */
export async function stage<T>(
  site: Site,
  incident: Incident,
  seed: number,
  use: (culprit: Party) => Promise<T>,
): Promise<T> {
  const prng = new Prng(seed);
  const apps = [...APPS];
  const party = (...members: Pick<TestMember, 'url' | 'clientPort'>[]): Party => {
    const [app] = apps.splice(prng.below(apps.length), 1);
    const address = `127.0.${APPS.indexOf(app)}.${2 + prng.below(250)}`;
    const [load, reader = load] = members.map((member) => new Workload(member, address));
    return { address, prefix: `/registry/${app}/`, load, reader };
  };
  const { proxy } = site;
  const culprit = proxy
    ? party({ url: `http://${proxy}`, clientPort: Number(proxy.split(':')[1]) })
    : party(site.serving, site.reading);
  const { load, prefix } = party(site.asked);
  await load.fill(prefix, 300, 1000);
  load.watch(`${prefix}state`, 20).resume();
  load.repeat(20, () => load.list(`${prefix}state`));
  load.repeat(50, () => load.put(`${prefix}state`, 500));
  try {
    const act = async (): Promise<T> => {
      await incident.stage(culprit, site, `${prefix}state`, load);
      return await use(culprit);
    };
    const result = await (incident.needsAuth ? withAuth(site, load, act) : act());
    for (const each of [load, culprit.load, culprit.reader]) each.close();
    await clear(site);
    return result;
  } finally {
    for (const each of [load, culprit.load, culprit.reader]) each.close();
  }
}

async function withAuth<T>({ asked }: Site, innocent: Workload, act: () => Promise<T>): Promise<T> {
  const { auth } = asked.client;
  await auth.userAdd('root', ROOT_PASSWORD);
  await auth.roleAdd('root');
  await auth.userGrantRole('root', 'root');
  await auth.enable();
  await innocent.logIn('root', ROOT_PASSWORD);
  const credentials = { user: 'root', password: ROOT_PASSWORD };
  const root = new EtcdClient({ endpoints: [asked.url], credentials });
  try {
    return await act();
  } finally {
    await root.auth.disable().finally(() => root.close());
  }
}

async function clear({ asked, serving }: Site): Promise<void> {
  serving.disk.heal();
  await asked.client.kv.delete('/', { prefix: true });
  // Leases would count in the size, and their expiry would hide the growth in the next incident.
  await until('no leases', async () => {
    const { leases } = await asked.client.leases.list();
    while (leases.length > 0) {
      await Promise.allSettled(
        leases.splice(0, 500).map(({ id }) => asked.client.leases.revoke(id)),
      );
    }
    return (await asked.client.leases.list()).leases.length === 0;
  });
  await compact(asked);
  // The scans of a proxy go to the culprit's member.
  for (const { client, url } of [asked, serving]) {
    await until('an empty database', async () => {
      await client.maintenance.defragment(url);
      return (await client.maintenance.status()).dbSize < 1_000_000;
    });
  }
}

export async function compact({ client }: TestMember): Promise<void> {
  const { header } = await client.kv.put('compacted', '');
  await client.kv.compact(header.revision, { physical: true });
}
