// Goal: a program that never reads its files again keeps working during a CA rotation, is named,
// and cannot hold the rotation up without end. Method: a simulated cluster with one such client. A
// failure means a program that fails at the next roll, or an old CA that stays trusted.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { ANNOTATION_ROTATE_CA } from '../../operator/api/labels.ts';
import { reconcile, settle } from './history.ts';
import { World } from './world.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

function run(world: World, rounds = 60): void {
  for (let round = 0; round < rounds; round++) {
    world.pass(30_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  }
}

function held(replicas = 3) {
  const tls = { client: { auto: true }, peer: { auto: true } };
  const world = new World({ replicas, tls }, new Prng(1));
  const { api } = world;
  settle(world, []);
  const issuer = api.secrets.get('main-client-ca').signer;
  world.files.clients = [{ issuer, name: 'coredns', address: '10.0.0.7' }];
  const annotations = { [ANNOTATION_ROTATE_CA]: 'now' };
  api.cluster = api.touch({ ...api.cluster, metadata: { ...api.cluster.metadata, annotations } });
  run(world);
  /** What the client can rely on: the members' certificate, and their trust in its own. */
  const state = () => {
    const { signer, trusted } = api.secrets.get('main-server-tls');
    return { verifies: signer === issuer, isTrusted: trusted.includes(issuer) };
  };
  return { world, issuer, state };
}

const WORKS = { verifies: true, isTrusted: true };
const ENDED = { verifies: false, isTrusted: false };

it('names the client, gives it new files, and ends when it has been restarted', () => {
  const { world, issuer, state } = held();
  const { conditions } = world.api.cluster.status;
  expect(findCondition(conditions, 'Ready').status).toBe('True');
  expect(findCondition(conditions, 'RotatingAuthorities')).toMatchObject({
    reason: 'Reissue',
    message: expect.stringMatching(/"coredns" at 10\.0\.0\.7 \(at most until 20/),
  });
  expect(world.api.secrets.get('main-client-tls').signer).not.toBe(issuer);
  expect(state()).toEqual(WORKS);
  world.files.clients = [];
  run(world);
  expect([state(), world.api.cluster.status.caRotation]).toEqual([ENDED, undefined]);
});

it('does not overlook a client that takes two minutes to return to a restarted member', () => {
  const { world, state } = held(1);
  const { clients } = world.files;
  world.files.clients = [];
  world.deletePod([...world.api.pods.values()][0]);
  run(world, 6);
  world.files.clients = clients;
  run(world);
  expect(state()).toEqual(WORKS);
});

it('ends after 28 days, with a warning that names the client', () => {
  const { world, state } = held();
  const heldMs = world.nowMs;
  world.pass(27 * DAY_MS);
  run(world);
  expect(state()).toEqual(WORKS);
  world.pass(DAY_MS);
  run(world);
  expect([state(), world.api.cluster.status.caRotation]).toEqual([ENDED, undefined]);
  expect(
    world.events.filter(({ type, atMs }) => type === 'Warning' && atMs > heldMs),
  ).toMatchObject([{ message: expect.stringContaining('cannot connect again: "coredns"') }]);
});

it('ends before the old CA expires', () => {
  const { world, state } = held();
  world.files.authoritiesEndMs = world.nowMs + 2 * HOUR_MS;
  run(world);
  expect(state()).toEqual(WORKS);
  world.pass(HOUR_MS / 2);
  run(world);
  expect(state()).toEqual(ENDED);
});

it("renews the members' certificate before it expires", () => {
  const { world, state } = held();
  const server = world.api.secrets.get('main-server-tls');
  world.api.secrets.set('main-server-tls', { ...server, notAfterMs: world.nowMs + HOUR_MS });
  run(world);
  expect(state()).toEqual({ verifies: false, isTrusted: true });
});

it('waits for no client with a reloadWithin of 0s', () => {
  const { world, state } = held();
  const client = { auto: true, reloadWithin: '0s' };
  world.api.editSpec((spec) => ({ ...spec, tls: { ...spec.tls, client } }));
  run(world, 15);
  expect([state(), world.api.cluster.status.caRotation]).toEqual([ENDED, undefined]);
});
