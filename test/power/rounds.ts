// The kinds of work during which the power fails at random. A round makes a few cuts on new disks.

import { rmSync } from 'node:fs';
import { MEMORY_LIMIT_BYTES_MIN } from '../../lib/base/memory-budget.ts';
import { Ledger } from './ledger.ts';
import type { Machine, Site, SitePlan } from './site.ts';

export interface Round extends Partial<SitePlan> {
  readonly run: (site: Site) => Promise<void>;
}

/** The Raft log is synced so often that it would take all the trips. */
const NOT_THE_LOG = '!(*.wal)';
const LARGE_VALUE_BYTES = 200_000;
/** Small tables, so that RocksDB flushes and compacts sooner. */
export const SMALL_TABLES: readonly string[] = [`--memory-limit-bytes=${MEMORY_LIMIT_BYTES_MIN}`];

export const ROUNDS: Readonly<Record<string, Round>> = {
  writes: {
    run: (site) =>
      times(site, 6, async () => {
        await site.write(20 + site.prng.below(150));
        const paths = site.prng.below(2) === 0 ? '*.wal' : NOT_THE_LOG;
        await cutAndRecover(site, {
          trip: { steps: 1 + site.prng.below(10), paths },
          withinMs: 1000,
        });
      }),
  },
  'large-writes': {
    args: SMALL_TABLES,
    run: (site) =>
      times(site, 4, async () => {
        await site.write(10, LARGE_VALUE_BYTES);
        const paths = '*@(.sst|MANIFEST-*|/wal|/wal/*.tmp|.log)';
        await cutAndRecover(site, {
          trip: { steps: 1 + site.prng.below(6), paths },
          withinMs: 3000,
        });
        await site.ask(site.first.member, (client) => site.ledger.compact(client));
      }),
  },
  'first-start': {
    async run(site) {
      for (let i = 0; i < 4; i++) {
        await cutStart(site, site.machines, 45);
        await site.recover();
        await site.write(5);
        await site.cut(site.machines);
        await site.recover();
        await wipe(site);
        site.ledger = new Ledger();
      }
    },
  },
  defragmentation: {
    run: (site) =>
      times(site, 5, async () => {
        await site.write(30, 20_000);
        await site.ask(site.first.member, (client) => site.ledger.compact(client));
        const victims = site.chooseVictims();
        const { member } = victims[0] as Machine;
        const client = member.connect();
        await site.cut(victims, {
          trip: { steps: 1 + site.prng.below(40), paths: '*/rocks*' },
          withinMs: 5000,
          work: () => client.maintenance.defragment(member.url, { timeoutMs: 5000 }),
        });
        client.close();
        await recoverUnderCuts(site, victims);
      }),
  },
  'catch-up': {
    size: 3,
    run: (site) =>
      times(site, 4, async () => {
        const victims = site.chooseVictims();
        await site.cut(victims.slice(0, 1));
        // The others release the entries that it needs, so it gets a snapshot.
        await site.write(250);
        const paths = site.prng.below(2) === 0 ? '*@(/snap|/snap/*)' : NOT_THE_LOG;
        const trip = { steps: 1 + site.prng.below(paths === NOT_THE_LOG ? 60 : 8), paths };
        await site.cut(victims, { trip, withinMs: 5000, work: () => site.start() });
        await site.recover();
      }),
  },
  restore: {
    run: (site) =>
      times(site, 2, async () => {
        await site.write(50);
        await site.rest();
        const { first, machines, cluster } = site;
        await site.recover();
        const file = `${first.disks[0]?.path}/saved.db`;
        await site.tool(first, [
          'etcdctl',
          `--endpoints=${first.member.url}`,
          'snapshot',
          'save',
          file,
        ]);
        await site.cut(machines);
        await wipe(site);
        const peers = cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`);
        for (const machine of machines) {
          const { name, peerUrl } = machine.member;
          await site.tool(machine, [
            ...['etcdutl', 'snapshot', 'restore', file, ...machine.places, `--name=${name}`],
            ...[`--initial-cluster=${peers}`, `--initial-advertise-peer-urls=${peerUrl}`],
          ]);
        }
        await site.cut(machines);
        await cutStart(site, machines, 70);
        await recoverUnderCuts(site, machines);
      }),
  },
};

async function times(site: Site, count: number, step: () => Promise<void>): Promise<void> {
  await site.recover();
  for (let i = 0; i < count; i++) await step();
}

async function cutAndRecover(site: Site, moment: Parameters<Site['cut']>[1]): Promise<void> {
  const victims = site.chooseVictims();
  await site.cut(victims, moment);
  await recoverUnderCuts(site, victims);
}

/** The power often fails again while the victims start. */
async function recoverUnderCuts(site: Site, victims: readonly Machine[]): Promise<void> {
  while (site.prng.chance(0.6)) await cutStart(site, victims, 22);
  await site.recover();
}

async function cutStart(site: Site, victims: readonly Machine[], stepsMax: number): Promise<void> {
  const trip = { steps: 1 + site.prng.below(stepsMax), paths: '!(*/.touch)' };
  await site.cut(victims, { trip, withinMs: 20_000, work: () => site.start() });
}

/** Stops all members and removes their data for good. */
async function wipe({ machines }: Site): Promise<void> {
  for (const { member, places, disks } of machines) {
    await member.kill();
    for (const flag of places) rmSync(flag.replace(/^.*?=/, ''), { recursive: true, force: true });
    for (const disk of disks) await disk.settle();
  }
}
