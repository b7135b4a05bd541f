// The proof that users, rights and tokens are one in a cluster of our members and those of
// etcd 3.5: whoever is asked, whoever leads, after kills and snapshots, and down to the bytes that
// are stored.

import { rejects } from 'node:assert';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdClient } from '../../client/client.ts';
import { must } from '../../lib/base/assert.ts';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import {
  createPutRequest,
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
  encodeLeaseRevokeRequest,
  encodePutRequest,
} from '../../lib/proto/gen/rpc.ts';
import { BboltReader } from '../../server/storage/bbolt/bbolt-reader.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { HEALTH_WAIT_MS, TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { expect, NotConverged } from '../support/failure.ts';
import { compatFile } from '../support/paths.ts';
import { RawCalls } from '../support/raw-calls.ts';
import type { Tally } from '../support/tally.ts';
import { delay, retried } from '../support/until.ts';

const ROOT = { user: 'root', password: 'secret' };
/**
 * More entries than members keep for those that lag: a new one needs a snapshot. With etcd 3.5 that
 * is 5000, whatever the flags say.
 */
const SNAPSHOT_FILL = { etcd: 6000, ours: 500 };
const PUTS_AT_ONCE = 100;
const LEASE_TTL_SECONDS = 2;

const ARGS = ['--bcrypt-cost=4', '--snapshot-count=100', '--snapshot-catchup-entries=100'];
const SIGNED = `--auth-token=jwt,sign-method=HS256,priv-key=${compatFile('README.md')}`;

/** Answers as RawCalls tells them: status and text. */
const DENIED = '7 etcdserver: permission denied';
const WRONG_PASSWORD = '3 etcdserver: authentication failed, invalid user ID or password';
const WRONG_TOKEN = '16 etcdserver: invalid auth token';
const OLD_TOKEN = '3 etcdserver: revision of auth store is old';

export async function runUsers(tally: Tally): Promise<void> {
  await tally.runBeside('users, rights and tokens cross between members of ours and of etcd', () =>
    TestCluster.run({ args: ARGS, credentials: ROOT }, (cluster) => together(cluster, WRONG_TOKEN)),
  );
  await tally.runBeside('signed tokens cross between members of ours and of etcd', () =>
    TestCluster.run({ args: [...ARGS, SIGNED], credentials: ROOT }, (cluster) =>
      together(cluster, OLD_TOKEN),
    ),
  );
  await tally.runBeside('users and roles travel in snapshots between ours and etcd', () =>
    TestCluster.run({ args: ARGS, credentials: ROOT }, bySnapshot),
  );
  await tally.runBeside('ETCD_ROOT_PASSWORD closes three members that start together', () =>
    TestCluster.run({ args: ARGS }, closedFromTheStart),
  );
}

async function closedFromTheStart(cluster: TestCluster): Promise<string> {
  const prefix = ['env', `ETCD_ROOT_PASSWORD=${ROOT.password}`];
  for (const name of ['a', 'b', 'c']) await cluster.create({ name, kind: 'ours', prefix });
  await cluster.foundWith(cluster.members);
  for (const { client, endpoint } of cluster.members) {
    await rejects(client.kv.put('by', 'anyone'), /user name is empty/);
    const root = new EtcdClient({ endpoints: [endpoint], credentials: ROOT });
    await root.kv.put('by', 'root').finally(() => root.close());
  }
  return '';
}

/** `dropped`: what a token answers whose user has another password now. */
async function together(cluster: TestCluster, dropped: string): Promise<string> {
  await foundBoth(cluster);
  await addUsers(cluster);
  await expectRights(cluster, 'one', { 'books/1': 'ok', 'tools/1': DENIED });
  const ours = cluster.member('c').client.auth;
  const theirs = cluster.member('a').client.auth;
  // Each kind changes something, and all members know it at once.
  await ours.roleGrantPermission('reader', { key: 'tools/', prefix: true, type: 'write' });
  await theirs.roleRevokePermission('reader', { key: 'books/', prefix: true });
  await expectRights(cluster, 'one', { 'books/1': DENIED, 'tools/1': 'ok' });
  const old = await tokensOf(cluster, 'one');
  await ours.userChangePassword('ann', 'two');
  for (const member of cluster.running) {
    for (const token of old) expectAnswer(member, await put(member, 'tools/1', token), dropped);
    expectAnswer(member, await login(member, 'one'), WRONG_PASSWORD);
  }
  await expectRights(cluster, 'two', { 'books/1': DENIED, 'tools/1': 'ok' });
  await expectRootStays(cluster);
  await endLeases(cluster);
  await killEach(cluster);
  await expectRights(cluster, 'two', { 'books/1': DENIED, 'tools/1': 'ok' });
  return `rights of revision ${await compareUsers(cluster)}`;
}

async function foundBoth(cluster: TestCluster): Promise<void> {
  await cluster.found('etcd', ['a', 'b']);
  await delay(HEALTH_WAIT_MS);
  const ours = await cluster.create({ name: 'c', kind: 'ours' });
  await cluster.promote(await cluster.join(ours, true));
}

/** Every member in turn gets a part of it. */
async function addUsers(cluster: TestCluster): Promise<void> {
  const [a, b, c] = cluster.members.map(({ client }) => client.auth);
  const [first, second, third] = [must(a, 'three'), must(b, 'three'), must(c, 'three')];
  await first.roleAdd('reader');
  await second.roleGrantPermission('reader', { key: 'books/', prefix: true, type: 'readwrite' });
  await third.userAdd('ann', 'one');
  await first.userGrantRole('ann', 'reader');
  // Whatever order they come in, they are stored in one.
  await third.roleAdd('many');
  for (const [i, auth] of [first, second, third, first, second, third].entries()) {
    await auth.roleGrantPermission('many', { key: `k${(i * 5) % 6}`, type: 'read' });
    await auth.roleGrantPermission('many', { key: 'same', rangeEnd: `t${i}`, type: 'write' });
  }
  await second.userAdd('certified', undefined);
  await second.userGrantRole('certified', 'many');
  await second.userGrantRole('certified', 'reader');
  await third.userAdd(ROOT.user, ROOT.password);
  await third.userGrantRole(ROOT.user, 'root');
  await third.enable();
}

/** Whoever gave the token, every member takes it, and judges alike. */
async function expectRights(
  cluster: TestCluster,
  password: string,
  answers: Readonly<Record<string, string>>,
): Promise<void> {
  for (const token of await tokensOf(cluster, password)) {
    for (const member of cluster.running) {
      for (const [key, answer] of Object.entries(answers)) {
        expectAnswer(member, (await put(member, key, token)).slice(0, answer.length), answer);
      }
    }
  }
}

async function tokensOf(cluster: TestCluster, password: string): Promise<string[]> {
  return await Promise.all(cluster.running.map((member) => login(member, password)));
}

/** A token, or why there is none. */
async function login(member: TestMember, password: string): Promise<string> {
  const request = encodeAuthenticateRequest({ name: 'ann', password });
  return await withCalls(member, async (calls) => {
    try {
      const answer = await calls.ask('Auth/Authenticate', request, undefined);
      return decodeAuthenticateResponse(answer).token;
    } catch {
      return await calls.tell('Auth/Authenticate', request, undefined);
    }
  });
}

function put(member: TestMember, key: string, token: string): Promise<string> {
  const request = createPutRequest({ key: utf8Bytes(key), value: utf8Bytes(member.name) });
  return withCalls(member, (calls) => calls.tell('KV/Put', encodePutRequest(request), token));
}

async function withCalls<T>(member: TestMember, use: (calls: RawCalls) => Promise<T>): Promise<T> {
  const calls = new RawCalls(member.endpoint);
  try {
    return await use(calls);
  } finally {
    calls.close();
  }
}

async function expectRootStays(cluster: TestCluster): Promise<void> {
  for (const { name, client } of cluster.running) {
    const told = await client.auth.userRevokeRole(ROOT.user, 'root').then(String, String);
    expect(told.includes('invalid auth management'), `${name} lets root go: ${told}`);
  }
}

/** Whoever leads ends leases, in nobody's name; whoever may not write their keys does not. */
async function endLeases(cluster: TestCluster): Promise<void> {
  for (const leader of cluster.running) {
    if ((await cluster.leader()) !== leader) await cluster.moveLeader(leader);
    const { kv, leases } = leader.client;
    const { id } = await leases.grant(LEASE_TTL_SECONDS);
    await kv.put('leased', leader.name, { lease: id });
    for (const member of cluster.running) {
      const token = await login(member, 'two');
      const request = encodeLeaseRevokeRequest({ id });
      const told = await withCalls(member, (calls) =>
        calls.tell('Lease/LeaseRevoke', request, token),
      );
      // On a slow machine it may have ended by itself.
      if (!told.includes('requested lease not found')) expectAnswer(member, told, DENIED);
    }
    await retried(`a lease ends that ${leader.name} looks after`, async () => {
      const { count } = await kv.get('leased', { countOnly: true });
      expect(count === 0, 'its key is there');
    });
  }
}

/** One is killed while rights change, and has to read them from its log, or from the others'. */
async function killEach(cluster: TestCluster): Promise<void> {
  for (const member of cluster.members) {
    await member.kill();
    const { auth } = cluster.anyClient();
    await retried(`a change without ${member.name}`, () => auth.roleAdd(`without-${member.name}`));
    await cluster.restart(member);
    await compareUsers(cluster);
  }
}

/** New members of both kinds get all from a leader of the other kind. */
async function bySnapshot(cluster: TestCluster): Promise<string> {
  await foundBoth(cluster);
  await addUsers(cluster);
  const ways: string[] = [];
  for (const [name, from] of [
    ['d', 'a'],
    ['e', 'c'],
  ] as const) {
    const leader = cluster.member(from);
    if ((await cluster.leader()) !== leader) await cluster.moveLeader(leader);
    await fill(leader);
    await delay(HEALTH_WAIT_MS);
    const kind = leader.kind === 'ours' ? 'etcd' : 'ours';
    const joined = await cluster.create({ name, kind });
    const id = await cluster.join(joined, true);
    // All are asked: a follower of 3.5.16 does not tell the leader in whose name.
    const voters = cluster.running.filter((member) => member !== joined);
    await retried('promote', () =>
      Promise.any(voters.map(({ client }) => client.cluster.memberPromote(id))),
    );
    expect(/snapshot/.test(joined.process.log), `${name} was not sent a snapshot`);
    await expectRights(cluster, 'one', { 'books/1': 'ok', 'tools/1': DENIED });
    await compareUsers(cluster);
    await cluster.compareHashes();
    ways.push(`${leader.kind} to ${kind}`);
  }
  return ways.join(', ');
}

async function fill({ client, kind }: TestMember): Promise<void> {
  for (let done = 0; done < SNAPSHOT_FILL[kind]; done += PUTS_AT_ONCE) {
    await retried('many puts', () =>
      Promise.all(Array.from({ length: PUTS_AT_ONCE }, (_, i) => client.kv.put(`fill${i}`, 'x'))),
    );
  }
}

/** Users, roles and the switch are the same bytes on all members. Resolves their revision. */
async function compareUsers(cluster: TestCluster): Promise<number> {
  let revision = 0;
  const stored = new Map<string, string>();
  for (const { name, client, endpoint } of cluster.running) {
    // Answered when the member has applied all that went before.
    ({ authRevision: revision } = await retried(`${name} answers`, () => client.auth.status()));
    const parts: Uint8Array[] = [];
    for await (const { blob } of client.maintenance.snapshot({ endpoint })) parts.push(blob);
    const path = join(cluster.root, 'users.db');
    writeFileSync(path, Buffer.concat(parts));
    stored.set(name, `${revision}\n${usersIn(path)}`);
    rmSync(path);
  }
  const told = [...stored].map(([name, text]) => `${name}: ${text}`);
  if (new Set(stored.values()).size !== 1)
    throw new NotConverged(`users differ\n${told.join('\n')}`);
  return revision;
}

function usersIn(path: string): string {
  const file = NODE_FILE_SYSTEM.open(path, 'read');
  try {
    const reader = new BboltReader(file);
    const buckets = ['auth', 'authUsers', 'authRoles'].map((bucket) =>
      [...reader.pairs(utf8Bytes(bucket))].map((pair) => pair.map(hexOf).join(' ')),
    );
    return buckets.flat().join('\n');
  } finally {
    file.close();
  }
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

function expectAnswer({ name, kind }: TestMember, found: string, expected: string): void {
  expect(found === expected, `${name} (${kind}) answers "${found}", not "${expected}"`);
}
