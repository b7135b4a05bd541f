// Measures what a feature costs: two members that differ only in it take the same load in turns.

import { Cluster } from '../runner/server-processes.ts';
import { figureOf, short } from '../runner/statistics.ts';
import type { Timing } from './neighbours.ts';
import { addTenants, asRoot } from './setup.ts';
import { Writers } from './writers.ts';

export const MEMBER_FLAGS: readonly string[] = ['--bcrypt-cost=4', '--auth-token-ttl=3600'];

/** Short turns, so that both members meet the same disturbances. */
const TURN_MS = 250;
const WARM_UP_MS = 1500;

export interface Variant {
  readonly binary: string;
  /** Each has one connection. */
  readonly tenants: number;
  /** Requests in flight on each connection. */
  readonly depth: number;
  readonly hasAuth: boolean;
  readonly hasQuotas?: boolean;
  readonly flags?: readonly string[];
}

/** Puts a second without and with the change, and the median of the turns' ratios. */
export async function measureCost(
  base: Variant,
  change: Partial<Variant>,
  { rounds, durationMs }: Timing,
): Promise<string[]> {
  const clusters: Cluster[] = [];
  const sides: { writers: Writers; rates: number[] }[] = [];
  try {
    for (const variant of [base, { ...base, ...change }]) {
      const cluster = await Cluster.start(variant.binary, 1, [
        ...MEMBER_FLAGS,
        ...(variant.flags ?? []),
      ]);
      clusters.push(cluster);
      sides.push({ writers: await prepare(cluster.endpoints[0] ?? '', variant), rates: [] });
    }
    for (let turn = 0; turn < (rounds * durationMs) / TURN_MS; turn++) {
      for (const { writers, rates } of sides) rates.push(await writers.run(TURN_MS));
    }
  } finally {
    for (const { writers } of sides) writers.close();
    await Promise.all(clusters.map((cluster) => cluster.remove()));
  }
  const [before = [], after = []] = sides.map(({ rates }) => rates);
  const ratio = figureOf(after.map((rate, turn) => rate / (before[turn] ?? 0))).median;
  return [short(figureOf(before).median), short(figureOf(after).median), ratio.toFixed(2)];
}

async function prepare(
  endpoint: string,
  { tenants, depth, hasAuth, hasQuotas }: Variant,
): Promise<Writers> {
  const users = Array.from({ length: tenants }, (_, i) => `tenant${i}`);
  const logins = hasAuth
    ? await addTenants(endpoint, users)
    : users.map((user) => ({ user, token: undefined }));
  if (hasQuotas === true) {
    const quota = { maxBytes: 2 ** 30, maxKeys: 1e6 };
    await asRoot(endpoint, (client) =>
      Promise.all(users.map((user) => client.tenants.setQuota(`/${user}/`, quota))),
    );
  }
  const writers = await Writers.open(endpoint, logins, depth);
  await writers.run(WARM_UP_MS);
  return writers;
}
