// Goal: a ready EtcdUser is compared with etcd as often as the manual says, and hardly more often.
// Method: the real loop and round, on a stepped clock. A failure means a manual change that lasts
// too long, or needless entries in the cluster's log.
import { expect, it } from 'vitest';
import { USER_FINALIZER } from '../../../operator/api/etcd-user.ts';
import { RoundLoop } from '../../../operator/controller/round-loop.ts';
import { runUserRound } from '../../../operator/controller/user-round.ts';
import { wantedExtras } from '../../../operator/reconcile/users/extra-keys.ts';
import { StepClock } from './step-clock.ts';

async function started() {
  const clock = new StepClock(Date.UTC(2027, 0, 1));
  const cluster = {
    metadata: { name: 'main', namespace: 'db' },
    spec: { auth: { enabled: true, rootSecretRef: { name: 'root' } } },
    status: { clusterID: '1', conditions: [{ type: 'Authenticated', status: 'True' }] },
  };
  const user = {
    metadata: { name: 'ada', uid: 'u', generation: 1, finalizers: [USER_FINALIZER] },
    spec: { clusterName: 'main' },
  };
  const extras = { ...wantedExtras(user, cluster), absent: [] };
  const secret = { kind: 'present', isOwn: true, version: '1', username: 'ada', hasPassword: true };
  const looks: number[] = [];
  const account = async () => {
    looks.push(clock.nowMs());
    return { roles: ['ada'], permissions: [], isLetIn: true };
  };
  const users = {
    observe: () => ({ cluster, users: [user] }),
    secretsOf: async () => ({ secret: { ...secret, extras } }),
    perform: async () => {},
    writeStatus: async ({ status }) => Object.assign(user, { status }),
    recordEvent: () => {},
  };
  const kube = { observe: () => undefined };
  const ports = { clock, looked: new Map(), kube, member: { account }, users };
  const loop = new RoundLoop({ clock, random: () => 0.5, log: console }, (key, signals) =>
    runUserRound(ports, key, signals),
  );
  loop.enqueue({ namespace: 'db', name: 'main' });
  await clock.pass(0);
  await clock.pass(20_000);
  looks.length = 0;
  return { clock, cluster, secret, looks };
}

it('looks at a ready user every four to five minutes', async () => {
  const { clock, looks } = await started();
  await clock.pass(3_600_000);
  const gaps = looks.slice(1).map((atMs, index) => atMs - looks[index]);
  expect(gaps.length).toBeGreaterThan(10);
  expect(gaps.filter((ms) => ms < 240_000 || ms > 300_000)).toEqual([]);
});

it.each([
  ['its Secret', ({ secret }) => Object.assign(secret, { version: '2' })],
  ['the cluster ID', ({ cluster }) => Object.assign(cluster.status, { clusterID: '2' })],
])('looks in the next round after a change of %s', async (_name, change) => {
  const rig = await started();
  change(rig);
  await rig.clock.pass(30_000);
  expect(rig.looks).toHaveLength(1);
});
