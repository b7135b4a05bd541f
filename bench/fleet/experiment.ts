// The experiment `fleet`: what idle clusters cost the operator, how soon it notices a failed member,
// and what it makes of healthy ones when it is short of processor time. Each program founds
// one cluster, which is copied: it would roll the members of another. Needs root.

import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Cgroup } from '../../test/support/cgroup.ts';
import { delay, until } from '../../test/support/until.ts';
import { memoryOfEach, usageOf } from '../load/process-usage.ts';
import { withCpuLimit } from '../runner/cpu-limit.ts';
import type { Side } from '../runner/requests.ts';
import type { Emit } from '../runner/samples.ts';
import { clusterName, type Fleet, withFleet } from './fleet.ts';
import { FleetOperator } from './fleet-operator.ts';
import type { Fault } from './stand-in-members.ts';

const MIB = 2 ** 20;
/** Memory limits are tried from the first in these steps. */
const LIMIT_MIB = { first: 256, step: 128 };
/** What the chart requests. */
const SHORT_PROCESSORS = 0.05;
/** The operator reads each Secret once in this time. */
const IDLE_MS = 60_000;
/** Of each kind. Their rounds are spread over the interval, so the last is near the worst case. */
const FAULTS = 10;
const SHORT_MS = 45_000;
const NOTICE_MS_MAX = 300_000;

export async function runFleet(sides: readonly Side[], size: number): Promise<void> {
  for (const side of sides) await runSide(side, size);
}

async function runSide(side: Side, size: number): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-ts-fleet-'));
  await withFleet(folder, async (fleet) => {
    const founder = await FleetOperator.start(fleet, { root: rootOf(side), folder });
    await fleet.grow(1);
    await founder.whenRounds((await founder.counts()).rounds + 2);
    await founder.process.stop();
    await fleet.multiply(size);
    let limitMib = LIMIT_MIB.first;
    while (!(await measure(fleet, side, { folder, limitMib }))) limitMib += LIMIT_MIB.step;
  });
  await rm(folder, { recursive: true });
}

/** Returns false if the operator ran out of memory while the clusters were idle. */
export async function measure(
  fleet: Fleet,
  side: Side,
  { folder, limitMib }: { readonly folder: string; readonly limitMib: number },
): Promise<boolean> {
  await rm(join(folder, 'operator.log'), { force: true });
  const cgroup = new Cgroup('operator', limitMib * MIB);
  cgroup.limitContainer();
  const operator = await FleetOperator.start(fleet, { root: rootOf(side), folder, cgroup });
  try {
    try {
      await operator.whenRounds(2 * fleet.size);
      await fleet.whenReady();
      await measureIdle(fleet, operator, side.emit);
    } catch (error) {
      await operator.process.stop();
      // V8's own limit follows from that of the cgroup.
      if (cgroup.oomKills > 0 || operator.process.log.includes('out of memory')) return false;
      throw error;
    }
    side.emit('smallest memory limit, MiB', limitMib);
    await measureFaults(fleet, operator, side.emit);
    await withCpuLimit([operator.process.pid], SHORT_PROCESSORS, () =>
      measureShort(fleet, operator, side.emit),
    );
    return true;
  } finally {
    fleet.members.heal();
    await operator.process.stop();
    cgroup.remove();
  }
}

async function measureIdle(fleet: Fleet, operator: FleetOperator, emit: Emit): Promise<void> {
  const pids = [operator.process.pid];
  fleet.doubted.clear();
  const { rounds } = await operator.counts();
  const [before, { connectionCount }] = [usageOf(pids), fleet.members];
  await Promise.race([delay(IDLE_MS), operator.process.exited]);
  const [after, { anonymousBytes }] = [usageOf(pids), memoryOfEach(pids)];
  const roundCount = (await operator.counts()).rounds - rounds;
  const usedMs = (after.cpuSeconds - before.cpuSeconds) * 1000;
  emit('idle: processor time, % of a core', (100 * usedMs) / IDLE_MS);
  emit('idle: processor time of a round, ms', usedMs / roundCount);
  emit('idle: interval of rounds, s', (fleet.size * IDLE_MS) / roundCount / 1000);
  emit('idle: new connections', fleet.members.connectionCount - connectionCount);
  emit('idle: clusters that lost Ready', fleet.doubted.size);
  emit('idle: anonymous memory, MiB', anonymousBytes / MIB);
  emit('most resident memory, MiB', after.peakRssBytes / MIB);
}

async function measureFaults(fleet: Fleet, operator: FleetOperator, emit: Emit): Promise<void> {
  const count = Math.min(FAULTS, fleet.size >> 1);
  const stride = Math.floor(fleet.size / count);
  const slowest = async (fault: Fault, offset: number): Promise<void> => {
    const noticed = Array.from({ length: count }, (_, index) =>
      secondsToNotice(fleet, operator, clusterName(index * stride + offset), fault),
    );
    emit(`a ${fault} member is noticed within, s`, Math.max(...(await Promise.all(noticed))));
  };
  await Promise.all([slowest('dead', 0), slowest('hung', 1)]);
  fleet.members.heal();
  await fleet.whenReady();
}

async function measureShort(fleet: Fleet, operator: FleetOperator, emit: Emit): Promise<void> {
  fleet.doubted.clear();
  await delay(SHORT_MS);
  const cluster = clusterName(0);
  // An operator that has turned on healthy members proves nothing by finding a hung one.
  if (fleet.doubted.size === 0) {
    const seconds = await secondsToNotice(fleet, operator, cluster, 'hung');
    if (operator.process.isRunning) emit('at 50m: a hung member is noticed after, s', seconds);
    fleet.doubted.delete(cluster);
  }
  emit('at 50m: healthy clusters that lost Ready', fleet.doubted.size);
  emit('at 50m: exits of the operator', operator.process.isRunning ? 0 : 1);
}

async function secondsToNotice(
  fleet: Fleet,
  operator: FleetOperator,
  cluster: string,
  fault: Fault,
): Promise<number> {
  const [member, sinceMs] = [fleet.members.fail(cluster, fault), performance.now()];
  const isOver = (): boolean =>
    fleet.unhealthyOf(cluster).includes(member) || !operator.process.isRunning;
  await until(`the ${fault} member ${member} is noticed`, isOver, NOTICE_MS_MAX);
  return (performance.now() - sinceMs) / 1000;
}

function rootOf({ binary }: Side): string {
  const root = dirname(dirname(binary));
  if (existsSync(join(root, 'dist/operator/cli/main.js'))) return root;
  throw new Error(`the fleet needs bin/etcd of a built checkout, not ${binary}`);
}
