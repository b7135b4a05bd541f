// The experiment `call-costs`: the processor time that three members spend on each kind of call.
// All clusters take the calls at once, so the machine's noise affects them alike.

import { createSecureContext } from 'node:tls';
import { at } from '../../lib/base/assert.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { withTimeout } from '../../test/support/until.ts';
import { startCpuClock } from '../load/process-usage.ts';
import { findLeader } from '../runner/failover.ts';
import { identityOf, RSA_KEY, type TlsFiles, withSecureCluster } from '../runner/mutual-tls.ts';
import type { Side } from '../runner/requests.ts';
import { type Cluster, SEPARATE_HTTP } from '../runner/server-processes.ts';
import { OURS } from '../runner/systems.ts';
import { type CallKind, fillStore, inParallel } from './call-kind.ts';
import { type MemberAddress, MemberClient } from './member-client.ts';

const MEMBERS = 3;
/** Nine busy members on a small machine must not lose their leaders. */
const FLAGS = [SEPARATE_HTTP, '--election-timeout=5000'];
const LIMIT_MIB = 512;
const COUNTED_RUNS = 3;
const KIND_MS_MAX = 600_000;

interface Variant {
  readonly side: Side;
  readonly flags: readonly string[];
  /** Each figure is reported under the name of its kind with each of these endings. */
  readonly endings: readonly string[];
}

interface Contender extends Variant {
  readonly cluster: Cluster;
  readonly follower: MemberAddress;
}

/** Ours runs with and without a memory limit, and both are compared with the same etcd. */
function variantsOf(side: Side): Variant[] {
  const [free, limited] = [', µs', `, ours at ${LIMIT_MIB} MiB, µs`];
  if (side.name !== OURS) return [{ side, flags: FLAGS, endings: [free, limited] }];
  return [
    { side, flags: FLAGS, endings: [free] },
    { side, flags: [...FLAGS, `--memory-limit-bytes=${LIMIT_MIB * 2 ** 20}`], endings: [limited] },
  ];
}

export async function runCallCosts(
  sides: readonly Side[],
  kinds: readonly CallKind[],
  percent: number,
): Promise<void> {
  if (percent === 0) throw new Error('give a percentage above 0');
  await withContenders(sides.flatMap(variantsOf), async (contenders) => {
    await withClients(contenders, fillStore);
    for (const kind of kinds) {
      const scaled = { ...kind, count: Math.ceil((kind.count * percent) / 100) };
      await withClients(contenders, async (clients) => {
        const isDone = await withTimeout(measure(contenders, clients, scaled), KIND_MS_MAX);
        if (!isDone) throw new Error(`"${kind.name}" timed out`);
      });
    }
  });
}

function withContenders(
  variants: readonly Variant[],
  use: (contenders: readonly Contender[]) => Promise<void>,
  started: readonly Contender[] = [],
): Promise<void> {
  const variant = variants[started.length];
  if (variant === undefined) return use(started);
  const next = async (cluster: Cluster, files: TlsFiles): Promise<void> => {
    const member = ((await findLeader(cluster)) + 1) % MEMBERS;
    const identity = await identityOf(files);
    const follower = {
      grpcUrl: at(cluster.secureEndpoints, member),
      httpUrl: at(cluster.secureHttpUrls, member),
      plainEndpoint: at(cluster.endpoints, member),
      secureContext: createSecureContext({ ...identity, ca: identity.cert }),
    };
    await withContenders(variants, use, [...started, { ...variant, cluster, follower }]);
  };
  return withSecureCluster(variant.side.binary, MEMBERS, next, variant.flags, RSA_KEY);
}

async function withClients(
  contenders: readonly Contender[],
  use: (clients: readonly MemberClient[]) => Promise<void>,
): Promise<void> {
  const clients = await Promise.all(contenders.map(({ follower }) => MemberClient.open(follower)));
  try {
    await use(clients);
  } finally {
    for (const client of clients) client.close();
  }
}

async function measure(
  contenders: readonly Contender[],
  clients: readonly MemberClient[],
  { name, count, workers, prepare }: CallKind,
): Promise<true> {
  const prepared = await Promise.all(clients.map(async (client) => prepare(client)));
  // Run 0 is the warm-up.
  for (let run = 0; run <= COUNTED_RUNS; run++) {
    const costsUs = await Promise.all(
      contenders.map(async ({ side, cluster }, i) => {
        const { call } = at(prepared, i);
        const cpuSeconds = startCpuClock(cluster.pids);
        await inParallel(count, workers, (number) => call(run * count + number)).catch((error) => {
          throw new Error(`"${name}" against ${side.name}: ${messageOf(error)}`);
        });
        return (1e6 * cpuSeconds()) / count;
      }),
    );
    if (run === 0) continue;
    for (const [i, { side, endings }] of contenders.entries()) {
      for (const ending of endings) side.emit(name + ending, at(costsUs, i));
    }
  }
  await Promise.all(prepared.map(({ finish }) => finish?.()));
  return true;
}
