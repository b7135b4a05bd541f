// Goal: a cluster that is deleted and applied again returns with all that its data and its clients
// need. Method: simulated clusters with the garbage collector. A failure means clients that are
// locked out, or a cluster that goes back to an old backup.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { ANNOTATION_AUTH_ENABLED, LABEL_RELEASED } from '../../operator/api/labels.ts';
import { validateCluster } from '../../operator/api/validation.ts';
import { PLAIN_TEXT } from './closed.ts';
import { collectGarbage, deleteCluster } from './garbage-collector.ts';
import { reconcile, settle } from './history.ts';
import { RestoringWorld } from './restoring-world.ts';
import { AUTH_SPEC, OWN_SECRET } from './users.ts';
import { World } from './world.ts';

const RESTORED = { replicas: 3, bootstrap: { restore: { backupName: 'last' } } };

function rounds(world: World, count: number): void {
  for (let round = 0; round < count; round++) {
    world.pass(10_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
    collectGarbage(world);
  }
}

function settled(spec, world = new World(spec, new Prng(1))): World {
  world.api.createCluster(spec, world.nowMs);
  settle(world, []);
  return world;
}

function remove(world: World): void {
  deleteCluster(world, 'background');
  rounds(world, 20);
  expect(world.api.cluster).toBeUndefined();
}

function markClaims({ api }: World, marks): void {
  for (const claim of [...api.claims.values()]) {
    const labels = { ...claim.metadata.labels, ...marks.labels };
    const annotations = { ...claim.metadata.annotations, ...marks.annotations };
    api.update(api.claims, { ...claim, metadata: { ...claim.metadata, labels, annotations } });
  }
}

function secretsOf({ api, users }: World) {
  const prints = ['client', 'peer'].map((port) => api.secrets.get(`main-${port}-ca`)?.fingerprint);
  return [...prints, users.secrets.get(OWN_SECRET)];
}

function condition({ api }: World, type: string) {
  return findCondition(api.cluster.status.conditions, type);
}

it.each([{}, PLAIN_TEXT])(
  'with %j, CAs and users return although the manifest lacks auth',
  (tls) => {
    const world = settled({ replicas: 3, ...tls, ...AUTH_SPEC });
    const before = secretsOf(world);
    remove(world);
    settled({ replicas: 3 }, world);
    expect(secretsOf(world)).toEqual(before);
    expect(condition(world, 'Authenticated').status).toBe('True');
  },
);

it.each([{ default: 'PlainText' }, { client: { clientCertAuth: false } }])(
  'with %j and a manifest without auth, a returned cluster has a valid spec to fall back on',
  (tls) => {
    const world = settled({ replicas: 3, tls, ...AUTH_SPEC });
    remove(world);
    const { cluster } = settled({ replicas: 3, tls }, world).api;
    expect(cluster.status.lastValidSpec.auth).toEqual(AUTH_SPEC.auth);
    expect(validateCluster({ ...cluster, spec: cluster.status.lastValidSpec })).toEqual([]);
  },
);

it('the CAs and the password follow replaced volumes, and end with the last one', () => {
  const world = settled({ replicas: 1, ...AUTH_SPEC });
  const before = secretsOf(world);
  const [first] = world.api.claims.keys();
  world.api.editSpec((spec) => ({ ...spec, replicas: 3 }));
  settle(world, []);
  remove(world);
  world.api.claims.delete(first);
  collectGarbage(world);
  expect(secretsOf(world)).toEqual(before);
  world.api.claims.clear();
  collectGarbage(world);
  expect(secretsOf(world)).toEqual([undefined, undefined, undefined]);
});

it('data is asked for its authentication if the claims have no record', () => {
  const world = settled({ replicas: 3, ...AUTH_SPEC });
  remove(world);
  markClaims(world, { annotations: { [ANNOTATION_AUTH_ENABLED]: undefined } });
  settled({ replicas: 3 }, world);
  expect(condition(world, 'Authenticated').status).toBe('True');
});

it('authentication that was disabled stays so', () => {
  const world = settled({ replicas: 3, ...AUTH_SPEC });
  world.api.editSpec((spec) => ({ ...spec, auth: { enabled: false } }));
  settle(world, []);
  remove(world);
  settled({ replicas: 3 }, world);
  expect(world.users.isEnabled).toBe(false);
});

function appliedBesideVolumes(): World {
  const world = settled(RESTORED, new RestoringWorld(new Prng(1)));
  remove(world);
  world.api.createCluster(RESTORED, world.nowMs);
  rounds(world, 30);
  expect(condition(world, 'Progressing').reason).toBe('VolumesAmbiguous');
  expect([world.api.members.size, world.api.claims.size]).toEqual([0, 3]);
  return world;
}

it('a restore beside kept volumes waits, and continues on them once it is removed', () => {
  const world = appliedBesideVolumes();
  const { clusterId } = world.etcd;
  world.api.editSpec(() => ({ replicas: 3 }));
  settle(world, []);
  expect([world.api.cluster.status.clusterID, world.api.claims.size]).toEqual([clusterId, 3]);
});

it('a restore starts, with the same CAs, once the kept volumes are released', () => {
  const world = appliedBesideVolumes();
  const before = secretsOf(world);
  const names = [...world.api.claims.keys()].join(' ');
  expect(condition(world, 'Progressing').message).toContain(
    `kubectl label pvc -n db ${names} ${LABEL_RELEASED}=true`,
  );
  markClaims(world, { labels: { [LABEL_RELEASED]: 'true' } });
  rounds(world, 3);
  expect(world.api.members.size).toBe(1);
  expect(secretsOf(world)).toEqual(before);
});

const RELEASED = { labels: { [LABEL_RELEASED]: 'true' } };

function expectNewAuthorities(world: World, before): void {
  const trusted = [...world.api.secrets.values()].flatMap((secret) => secret.trusted);
  expect(trusted.length).toBeGreaterThan(0);
  expect(trusted.filter((print) => before.includes(print))).toEqual([]);
}

it.each([
  ['released volumes', RELEASED, {}],
  ['volumes that it cannot use', {}, { storage: { medium: 'Memory' } }],
])('an empty cluster beside %s has new CAs and a new password', (_name, marks, spec) => {
  const world = settled({ replicas: 3, ...AUTH_SPEC });
  const before = secretsOf(world);
  remove(world);
  markClaims(world, marks);
  world.api.createCluster({ replicas: 3, ...AUTH_SPEC, ...spec }, world.nowMs);
  rounds(world, 6);
  expectNewAuthorities(world, before);
  expect(secretsOf(world)[2]).not.toBe(before[2]);
});

it.each([
  ['released', (world) => markClaims(world, RELEASED)],
  ['deleted', (world) => world.api.claims.clear()],
])('a cluster that waited to restore starts empty with new CAs, its volumes %s', (_name, drop) => {
  const world = appliedBesideVolumes();
  const before = secretsOf(world);
  drop(world);
  world.api.editSpec(() => ({ replicas: 3 }));
  rounds(world, 4);
  expectNewAuthorities(world, before);
});

it.each([
  [true, {}],
  [
    true,
    {
      tls: { client: { ignoreCommonName: true } },
      auth: { rootSecretRef: AUTH_SPEC.auth.rootSecretRef },
    },
  ],
  [false, {}],
])('an old backup starts closed if its kept CA has had users: %s, with %j', (hadUsers, spec) => {
  const world = settled(RESTORED, new RestoringWorld(new Prng(1)));
  world.api.editSpec((before) => ({ ...before, auth: { enabled: hadUsers } }));
  settle(world, []);
  remove(world);
  // Only an older volume may be left, which knows nothing of the users.
  markClaims(world, { ...RELEASED, annotations: { [ANNOTATION_AUTH_ENABLED]: undefined } });
  // The model has one etcd cluster at a time.
  world.etcd.acknowledged = 0;
  world.etcd.list.length = 0;
  world.users.isEnabled = false;
  world.api.createCluster({ ...RESTORED, ...spec }, world.nowMs);
  while (world.api.pods.size === 0) rounds(world, 1);
  const [pod] = world.api.pods.values();
  expect(JSON.stringify(pod.spec.initContainers).includes('ETCD_TS_ADMIN_USER')).toBe(hadUsers);
  settle(world, []);
  expect(world.users.isEnabled).toBe(hadUsers);
});

it('a restore that is given up for an empty start loses the CAs that it had adopted', () => {
  const world = appliedBesideVolumes();
  const before = secretsOf(world);
  markClaims(world, RELEASED);
  rounds(world, 2);
  expect(world.api.secrets.get('main-client-ca').owner).toBe(world.api.cluster.metadata.uid);
  world.api.editSpec(() => ({ replicas: 3 }));
  rounds(world, 4);
  expectNewAuthorities(world, before);
});
