// From each earlier release to this build and back: docs/upgrade.md.
import { ok, rejects, strictEqual } from 'node:assert';
import { builtRelease, EARLIER_RELEASES } from '../../support/releases.ts';
import { until } from '../../support/until.ts';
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
const OLDEST = {
  quotas: block('docs/older-releases.md', 'quota remove'),
  convert: block('docs/older-releases.md', '\netcdutl swap-back'),
  rescue: block('docs/older-releases.md', 'bin/etcdutl swap-back'),
};

export const UPGRADES: readonly Procedure[] = EARLIER_RELEASES.map((release) => ({
  name: release === EARLIER_RELEASES.at(-1) ? 'upgrade' : `upgrade-${release}`,
  isCluster: true,
  blocks: release === '0.1.0' ? OLDEST : COMMON,
  prepare: () => builtRelease(release),
  run: (site, build) => upgradeAndRollBack(site, build, release === '0.1.0'),
}));

async function upgradeAndRollBack(site: Site, old: string, isOldest: boolean): Promise<void> {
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
    if (isOldest) await until('the conversion', () => machine.log.includes('converted the store'));
  }
  const [first, second, third] = cluster.members;
  await first.sh(`etcdctl quota set /shop/ --max-keys 1; etcdctl put /shop/a 1
etcdctl role add shop; etcdctl limit set role shop --watchers 5`);
  await rejects(first.sh('etcdctl put /shop/b 1'), /quota exceeded/);
  if (!isOldest) {
    for (const machine of cluster.members) await step(machine, COMMON.back, old);
    await rejects(first.sh('etcdctl put /shop/b 1'), /quota exceeded/);
    return;
  }
  await first.follow(OLDEST.quotas, () => first.sh('etcdctl put /shop/c 1'));
  await step(first, OLDEST.convert, old);
  await rejects(step(second, COMMON.back, old), /empty data directory/);
  await step(second, OLDEST.rescue, old);
  await step(third, OLDEST.convert, old);
  strictEqual(await first.sh('etcdctl get /shop/b'), '');
}
