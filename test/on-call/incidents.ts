// Stages the four incidents of docs/troubleshooting.md. Each has a culprit and an innocent client
// that sends more requests. The seed chooses their addresses and prefixes.

import { Prng } from '../../lib/base/prng.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { SORTED, Workload } from './workload.ts';

export interface Party {
  readonly address: string;
  readonly prefix: string;
  readonly load: Workload;
}

const APPS = ['billing', 'catalog', 'checkout', 'mail', 'search', 'shipping'];

export const INCIDENTS = {
  async database({ load, prefix }: Party) {
    for (let i = 0; i < 400; i++) await load.put(`${prefix}state`, 100_000);
  },
  async load({ load, prefix }: Party) {
    await load.fill(prefix, 1000, 1000);
    load.repeat(200, () => load.list(prefix));
  },
  async slow({ load, prefix }: Party) {
    await load.fill(prefix, 60_000, 1000);
    load.repeat(1500, () => Promise.all([1, 2, 3].map(() => load.list(prefix, SORTED))));
  },
  async memory({ load, prefix }: Party) {
    await load.put(`${prefix}state`);
    load.watch(`${prefix}state`, 40_000).resume();
  },
};

export function stage<T>(
  name: keyof typeof INCIDENTS,
  seed: number,
  use: (member: TestMember, culprit: Party) => Promise<T>,
): Promise<T> {
  return TestCluster.run({ size: 1, args: ['--enable-pprof'] }, async ({ members: [member] }) => {
    const prng = new Prng(seed);
    const apps = [...APPS];
    const [culprit, innocent] = [0, 1].map((): Party => {
      const [app] = apps.splice(prng.below(apps.length), 1);
      const address = `127.0.${APPS.indexOf(app)}.${2 + prng.below(250)}`;
      return { address, prefix: `/${app}/`, load: new Workload(member, address) };
    });
    const { load, prefix } = innocent;
    await load.fill(prefix, 1000, 1000);
    load.watch(`${prefix}state`, 20).resume();
    load.repeat(20, () => load.list(`${prefix}state`));
    load.repeat(50, () => load.put(`${prefix}state`));
    await INCIDENTS[name](culprit);
    return await use(member, culprit);
  });
}
