// From the previous release to this build and back: docs/upgrade.md.
import { ok, rejects } from 'node:assert';
import { builtRelease, EARLIER_RELEASES } from '../../support/releases.ts';
import { type Block, block } from '../blocks.ts';
import { Cluster } from '../cluster.ts';
import type { Machine } from '../machine.ts';
import type { Procedure, Site } from '../site.ts';

const PAGE = 'docs/upgrade.md';
const COMMON = {
  exchange: block(PAGE, '/opt/etcd-ts /opt/etcd-ts.old'),
  check: block(PAGE, 'endpoint hashkv'),
  back: block(PAGE, '/opt/etcd-ts /opt/etcd-ts.new'),
};

export const UPGRADES: readonly Procedure[] = EARLIER_RELEASES.map((release) => ({
  name: 'upgrade',
  isCluster: true,
  blocks: COMMON,
  prepare: () => builtRelease(release),
  run: upgradeAndRollBack,
}));

async function upgradeAndRollBack(site: Site, old: string): Promise<void> {
  const cluster = await Cluster.start(site, { build: old });
  const step = (machine: Machine, commands: Block, build: string): Promise<string> =>
    machine.follow(commands, async () => {
      ok(
        (await machine.sh('cat /proc/$(cat /run/etcd.pid)/maps')).includes(build),
        `${build} does not run`,
      );
      await machine.follow(COMMON.check, (output) => cluster.checkHashes(output));
    });
  for (const machine of cluster.members) {
    // The procedure `install` runs the block that builds it.
    await machine.sh(`ln -s '${site.checkout}' /opt/etcd-ts.new`);
    await step(machine, COMMON.exchange, site.checkout);
  }
  const { first } = cluster;
  await first.sh(`etcdctl quota set /shop/ --max-keys 1; etcdctl put /shop/a 1
etcdctl role add shop; etcdctl limit set role shop --watchers 5`);
  await rejects(first.sh('etcdctl put /shop/b 1'), /quota exceeded/);
  for (const machine of cluster.members) await step(machine, COMMON.back, old);
  await rejects(first.sh('etcdctl put /shop/b 1'), /quota exceeded/);
}
