// Goal: a new cluster is closed, and nothing that happens to its objects opens a closed cluster or
// closes an open one. Method: simulated clusters lose their spec.tls, their status or all their
// objects; Pods are checked after each round. A failure
// means data that anybody can read, or clients that are locked out.
import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { CLUSTER_FINALIZER } from '../../operator/api/names.ts';
import { mergePatch } from '../support/merge-patch.ts';
import { checkPorts, dropTls, openPods, PLAIN_TEXT } from './closed.ts';
import { collectGarbage, deleteCluster } from './garbage-collector.ts';
import { reconcile, settle, whyUnfinished } from './history.ts';
import { restoreObjects } from './restored-objects.ts';
import { checkCalls } from './schemes.ts';
import { AUTH_SPEC } from './users.ts';
import { World } from './world.ts';

const AUTO = { auto: true };

function round(world: World): void {
  world.pass(10_000);
  reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  collectGarbage(world);
}

function settled(spec = {}): World {
  const world = new World({ replicas: 3, ...spec }, new Prng(1));
  world.startChance = 1;
  settle(world, []);
  return world;
}

/** As release 0.7.0 left it: no spec.tls, and no record on its volumes. */
function older(spec = {}): World {
  const world = settled({ ...PLAIN_TEXT, ...spec });
  const { api } = world;
  dropTls(world);
  const lastValidSpec = { ...api.cluster.spec };
  api.cluster = { ...api.cluster, status: { ...api.cluster.status, lastValidSpec } };
  for (const claim of [...api.claims.values()])
    api.update(api.claims, { ...claim, metadata: { ...claim.metadata, annotations: {} } });
  return world;
}

function play(world: World, isOpen: boolean): void {
  const { clusterId } = world.etcd;
  for (let count = 0; count < 50; count++) {
    round(world);
    checkPorts(world, isOpen);
    checkCalls(world);
  }
  expect(whyUnfinished(world)).toBeUndefined();
  expect(world.api.cluster.status.clusterID).toBe(clusterId);
}

function secured({ api }: World) {
  return findCondition(api.cluster.status.conditions, 'Secured');
}

function patch(world: World, change): void {
  world.api.editSpec((spec) => mergePatch(spec, change));
}

function loseStatus({ api }: World): void {
  const { status: _, ...cluster } = api.cluster;
  api.cluster = api.touch(cluster);
}

/** Velero keeps finalizers, and adds a label. */
function restore(world: World, kinds: readonly string[]): void {
  const { api } = world;
  restoreObjects(world, kinds);
  const labels = { 'velero.io/restore-name': 'all' };
  const metadata = { ...api.cluster.metadata, labels, finalizers: [CLUSTER_FINALIZER] };
  api.cluster = { ...api.cluster, metadata };
}

function applyAgain(world: World): void {
  deleteCluster(world, 'background');
  while (world.api.cluster !== undefined || world.api.pods.size > 0) round(world);
  world.api.createCluster({ replicas: 3 }, world.nowMs);
}

const EVENTS = {
  'kubectl replace': dropTls,
  'a lost status': loseStatus,
  'both at once': (world) => [dropTls(world), loseStatus(world)],
  'a restore of all objects': (world) => restore(world, ['pods', 'members', 'claims']),
  'a restore of the volumes': (world) => restore(world, ['claims']),
  'a deletion and the same manifest': applyAgain,
};

describe.each(Object.entries(EVENTS))('after %s', (name, happen) => {
  it('a default cluster stays closed', () => {
    const world = settled();
    happen(world);
    play(world, false);
    expect(world.api.cluster.spec).toEqual({ replicas: 3 });
    expect(secured(world).status).toBe('True');
  });

  // Without any record, a new EtcdCluster is closed; see below.
  const counts = [0, 1, 4].slice(name.includes('deletion') ? 1 : 0);
  it.each(counts)('an open cluster stays open, %i rounds after the upgrade', (count) => {
    const world = older();
    for (let done = 0; done < count; done++) round(world);
    happen(world);
    play(world, true);
    expect(world.api.cluster.spec).toEqual({ replicas: 3 });
  });
});

it('volumes without a record get a closed client port, and their open peers are reported', () => {
  const world = older();
  applyAgain(world);
  settle(world, []);
  expect(openPods(world, 'client')).toEqual([]);
  expect(secured(world).message).toContain('{"peer":{"enabled":true}}');
  expect(world.api.claims.size).toBe(3);
});

it('a cluster that is restored with its Secrets but no volume starts with the same CA', () => {
  const { api } = settled();
  const world = new World(api.cluster.spec, new Prng(1));
  for (const [name, secret] of api.secrets)
    world.api.secrets.set(name, { ...secret, owner: undefined, claimUids: [] });
  settle(world, []);
  const authority = ({ secrets }) => secrets.get('main-client-ca').fingerprint;
  expect(authority(world.api)).toBe(authority(api));
});

it('a cluster that starts empty after all is closed, whatever the volumes ran', () => {
  const world = settled(PLAIN_TEXT);
  applyAgain(world);
  round(world);
  world.api.claims.clear();
  round(world);
  expect(world.api.cluster.status.encrypted).toEqual(['client', 'peer']);
});

it('a section that is removed keeps TLS, and loses its other settings', () => {
  const world = settled({ tls: { client: { clientCertAuth: false } } });
  dropTls(world);
  settle(world, []);
  checkPorts(world, false);
});

it('a source that is removed again, as by a rollback, is forgotten', () => {
  const world = settled();
  patch(world, { tls: { client: { secretRef: { name: 'mistyped' } } } });
  round(world);
  expect(secured(world).reason).toBe('SecretMissing');
  dropTls(world);
  settle(world, []);
  expect(secured(world).status).toBe('True');
});

it('a switch to TLS goes back if its section is removed before members advertise it', () => {
  const world = settled(PLAIN_TEXT);
  patch(world, { tls: { client: AUTO } });
  while (world.api.cluster.status.opened === undefined) round(world);
  round(world);
  dropTls(world);
  play(world, true);
});

it.each([
  ['an upgraded cluster', () => older(), 2],
  ['one that opted out', () => settled({ tls: { client: { enabled: false } } })],
  [
    'one without client certificates',
    () => settled({ tls: { client: { clientCertAuth: false } } }),
  ],
  ['one with open peers', () => settled({ tls: { peer: { enabled: false } } })],
])('%s is Ready and quiet, and the command of Secured closes it', (_, start, ports = 1) => {
  const world = start();
  settle(world, []);
  for (let count = 0; count < ports; count++) {
    const { status, reason, message } = secured(world);
    expect([status, reason]).toEqual(['False', 'PortOpen']);
    expect(world.api.cluster.status.waiting).toBeUndefined();
    const [, json] = /: kubectl patch etcdcluster main -n db --type merge -p '(.*)'$/.exec(message);
    patch(world, JSON.parse(json).spec);
    settle(world, []);
  }
  checkPorts(world, false);
  expect(secured(world).status).toBe('True');
});

it('authentication stays on when the spec loses it, until it says false', () => {
  const world = settled(AUTH_SPEC);
  world.api.editSpec(() => ({ replicas: 3 }));
  for (let count = 0; count < 10; count++) {
    round(world);
    expect(world.users.isEnabled).toBe(true);
  }
  // Release 0.8.0 reads it there after a rollback.
  expect(world.api.cluster.status.lastValidSpec.auth).toEqual({ enabled: true });
  patch(world, { auth: { enabled: false } });
  settle(world, []);
  expect(world.users.isEnabled).toBe(false);
  // A rollback to the spec without the field.
  patch(world, { auth: null });
  settle(world, []);
  expect([world.users.isEnabled, world.api.cluster.spec.auth]).toEqual([true, undefined]);
});

it('a cluster in plain text whose spec loses auth keeps the password of root', () => {
  const world = settled({ ...AUTH_SPEC, ...PLAIN_TEXT });
  world.api.editSpec(() => ({ replicas: 3 }));
  play(world, true);
  expect(world.api.cluster.status.lastValidSpec.auth).toEqual(AUTH_SPEC.auth);
});

it('a request for authentication that lacks its Secret can be taken back', () => {
  const world = settled(PLAIN_TEXT);
  patch(world, { auth: { enabled: true, rootSecretRef: { name: 'mistyped' } } });
  for (let count = 0; count < 5; count++) round(world);
  patch(world, { auth: null });
  play(world, true);
  expect(world.users.isEnabled).toBe(false);
});

it('authentication without a password of root is refused for a port that has kept plain text', () => {
  const world = older();
  patch(world, { auth: { enabled: true } });
  for (let count = 0; count < 5; count++) round(world);
  expect(findCondition(world.api.cluster.status.conditions, 'Ready').reason).toBe('InvalidSpec');
  expect(world.users.isEnabled).toBe(false);
});

it('a port that opted out gets no certificates', () => {
  const { api } = settled({ tls: { client: { enabled: false } } });
  expect([...api.secrets.keys()].filter((name) => !name.includes('peer'))).toEqual([]);
});

it('a section that is merged into the spec of an upgraded cluster closes it', () => {
  const world = older();
  settle(world, []);
  patch(world, { tls: { client: AUTO, peer: AUTO } });
  settle(world, []);
  checkPorts(world, false);
});

it('a source that is merged into a section of release 0.8.0 replaces auto', () => {
  const world = settled({ tls: { client: AUTO, peer: AUTO } });
  patch(world, { tls: { peer: { secretRef: { name: 'own' } } } });
  round(world);
  expect(secured(world).message).toBe('there is no Secret own');
});

it.each([
  [{}, { client: AUTO, peer: AUTO }],
  [PLAIN_TEXT, PLAIN_TEXT.tls],
])('with %j, the sections that release 0.8.0 wrote replace no Pod', (spec, tls) => {
  const world = settled(spec);
  const pods = () => [...world.api.pods.values()].map(({ metadata }) => metadata.uid);
  const before = pods();
  for (const change of [() => patch(world, { tls }), () => dropTls(world)]) {
    change();
    settle(world, []);
    expect(pods()).toEqual(before);
  }
});

it('an operator without permissions on Secrets leaves an open cluster as it is', () => {
  const world = older();
  world.areSecretsHidden = true;
  play(world, true);
});

it('a cluster whose peer certificates are refused still scales and repairs', () => {
  const world = older();
  world.refused.add('issueCertificate');
  patch(world, { replicas: 5, tls: { peer: AUTO } });
  for (let count = 0; count < 60; count++) round(world);
  expect(world.etcd.healthyVoters()).toHaveLength(5);
  expect(secured(world).reason).toBe('CertificatesPending');
});

it('a takeover starts in plain text, and a section that is added later counts', () => {
  const bootstrap = { takeover: { endpoints: ['http://old.db.svc:2379'] } };
  const world = new World({ replicas: 3, bootstrap }, new Prng(1));
  for (let count = 0; count < 3; count++) round(world);
  expect(world.api.cluster.status.encrypted).toBeUndefined();
  patch(world, { tls: { client: AUTO } });
  round(world);
  expect(world.api.cluster.status.encrypted).toEqual(['client']);
});

it('the Service of a new cluster with users gets no member before authentication is on', () => {
  const world = new World({ replicas: 3, ...AUTH_SPEC, ...PLAIN_TEXT }, new Prng(1));
  const voters = () =>
    [...world.api.pods.values()].filter((it) => it.metadata.labels['etcd-ts.io/role'] === 'voter');
  world.refused.add('changeAuth');
  for (let count = 0; count < 30; count++) round(world);
  expect([world.etcd.voters().length, voters().length]).toEqual([3, 0]);
  world.refused.clear();
  settle(world, []);
  expect(voters()).toHaveLength(3);
});

it('a running cluster keeps its members in the Service while users are set up', () => {
  const world = settled(PLAIN_TEXT);
  world.refused.add('changeAuth');
  patch(world, AUTH_SPEC);
  for (let count = 0; count < 5; count++) round(world);
  for (const { metadata } of world.api.pods.values())
    expect(metadata.labels['etcd-ts.io/role']).toBe('voter');
});
