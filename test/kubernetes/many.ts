// Goal: the operator keeps a hundred clusters quietly, and tells its own delays from their faults.
// Method: the fleet of bench/, without judging any time or size. A failure means load on the API
// server or the members while nothing happens, false alarms, or a failed member that stays unseen.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { clusterName, type Fleet, withFleet } from '../../bench/fleet/fleet.ts';
import { FleetOperator } from '../../bench/fleet/fleet-operator.ts';
import { invariant } from '../support/failure.ts';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import { delay, until } from '../support/until.ts';

const COUNT = 100;
/** Each pause outlasts the deadlines for a connection and for a status. */
const PAUSES = { count: 8, pausedMs: 2_500, runningMs: 40 };

export async function runMany(tally: Tally, parent: string): Promise<void> {
  const folder = mkdtempSync(join(parent, 'many-'));
  await withFleet(folder, async (fleet) => {
    const start = (): Promise<FleetOperator> =>
      FleetOperator.start(fleet, { root: ROOT, folder, flags: ['--leader-elect=false'] });
    let operator = await start();
    await tally.run(`${COUNT} clusters of three with TLS are Ready`, () => fleet.grow(COUNT));
    await tally.run('a new operator that is paused again and again doubts none', async () => {
      await operator.process.stop();
      fleet.doubted.clear();
      const { connectionCount } = fleet.members;
      operator = await start();
      await until('it connects', () => fleet.members.connectionCount > connectionCount);
      await pauseRepeatedly(operator);
      await operator.whenRounds(2 * COUNT);
      invariant(fleet.doubted.size === 0, `${[...fleet.doubted]} lost Ready`);
    });
    await tally.run('idle, they cost no write and no new connection', async () => {
      const [before, { connectionCount }] = [await operator.counts(), fleet.members];
      await operator.whenRounds(before.rounds + 2 * COUNT);
      const { writes } = await operator.counts();
      const opened = fleet.members.connectionCount - connectionCount;
      invariant(writes === 0 && opened === 0, `${writes} writes, ${opened} connections`);
    });
    await tally.run('a dead and a hung member are noticed, and no other', () => notice(fleet));
  });
}

async function pauseRepeatedly({ process }: FleetOperator): Promise<void> {
  for (let count = 0; count < PAUSES.count; count++) {
    process.signal('SIGSTOP');
    await delay(PAUSES.pausedMs);
    process.signal('SIGCONT');
    await delay(PAUSES.runningMs);
  }
}

async function notice(fleet: Fleet): Promise<void> {
  const failed = (['dead', 'hung'] as const).map((fault, index) => {
    const cluster = clusterName(index);
    return { cluster, member: fleet.members.fail(cluster, fault) };
  });
  for (const { cluster, member } of failed) {
    await until(`${member} is unhealthy`, () => `${fleet.unhealthyOf(cluster)}` === member);
  }
  fleet.members.heal();
  await fleet.whenReady();
  invariant(fleet.doubted.size === failed.length, `${[...fleet.doubted]} lost Ready`);
}
