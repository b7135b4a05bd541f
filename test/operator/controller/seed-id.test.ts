// Goal: a first member on other data is told from one whose peer URL was changed. Method: the
// planner, given a member list with the ID that the server computes, and with another. A failure
// means a new cluster that serves the keys of an old one.
import { expect, it } from 'vitest';
import { planRestore } from '../../../ctl/utl/restore-plan.ts';
import { must } from '../../../lib/base/assert.ts';
import { Prng } from '../../../lib/base/prng.ts';
import { seedIdOf } from '../../../operator/controller/seed-id.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { reconcile } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

it.each([true, false])('a seed with a strange peer URL and its own ID: %s', (isOwn) => {
  const world = new World({ replicas: 1, version: '3.7.0' }, new Prng(1));
  for (let round = 0; round < 100 && world.observe(0)?.memberList.kind !== 'known'; round++) {
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
    world.pass(5_000);
  }
  const seen = must(world.observe(0), 'a cluster');
  const [{ args }] = must(seen.pods[0], 'a Pod').spec.containers;
  const flag = (name: string) =>
    args.find((arg) => arg.startsWith(`--${name}=`))?.split('=')[1] ?? '';
  const [name, peerUrls] = [flag('name'), flag('initial-advertise-peer-urls')];
  const initialClusterToken = isOwn ? flag('initial-cluster-token') : 'another';
  const { memberId } = planRestore({
    name,
    peerUrls,
    initialCluster: `${name}=${peerUrls}`,
    initialClusterToken,
  });
  const entries = [
    { id: memberId.toString(16), name, peerUrls: ['http://old:2380'], isLearner: false },
  ];
  const memberList = { kind: 'known', clusterId: '1000', entries } as const;
  const { status } = plan({ ...seen, ...seedIdOf(seen), memberList }, world.nowMs);
  expect(JSON.stringify(status).includes('VolumeNotEmpty')).toBe(!isOwn);
});
