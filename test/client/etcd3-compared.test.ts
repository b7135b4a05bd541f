// Goal: a program cannot tell etcd-ts/etcd3 from the npm package etcd3. Method: the same calls go
// through both to a real member, and results and errors are compared. A failure is a difference
// that users meet when they change the import.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import original from 'etcd3';
import { afterAll, beforeAll, expect, it } from 'vitest';
import * as facade from '../../client/etcd3/index.ts';
import { emitEtcd3 } from '../../scripts/proto/emit-etcd3.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

let server: ServerProcess;
let ours: facade.Etcd3;
let theirs: facade.Etcd3;

beforeAll(async () => {
  server = await ServerProcess.start();
  ours = new facade.Etcd3({
    hosts: `http://${server.endpoint}`,
    dialTimeout: PATIENT.dialTimeoutMs,
  });
  theirs = new original.Etcd3({ hosts: server.endpoint }) as unknown as facade.Etcd3;
  await ours.put('n/a').value(1).exec();
  await theirs.put('n/b').value('{"é":2}').exec();
  await ours.leaseClient.leaseGrant({ ID: '9223372036854775807', TTL: 3600 });
  await ours.put('n/c').lease('9223372036854775807').exec();
  await ours.delete().key('n/a').exec();
  await ours.put('n/a').value(3).exec();
  const role = await ours.role('r').create();
  await role.grant({ permission: 'Readwrite', range: ours.range({ prefix: 'n/' }) });
});

afterAll(async () => {
  ours.close();
  theirs.close();
  await server.remove();
});

it('the adapter has generated types that are up to date', () => {
  const file = new URL('../../client/etcd3/gen/rpc.ts', import.meta.url);
  expect(readFileSync(file, 'utf8')).toBe(emitEtcd3());
});

it('exports every name, with equal enums and tables', () => {
  for (const [name, value] of Object.entries(original)) {
    const own = Reflect.get(facade, name);
    expect(typeof own, name).toBe(typeof value);
    if (typeof value === 'object' && name !== 'Services') expect(own, name).toEqual(value);
  }
});

type Members<Class> = Class extends { prototype: infer Instance } ? keyof Instance : never;
type Missing = {
  [Name in keyof typeof original]: Exclude<
    Members<(typeof original)[Name]>,
    Members<(typeof facade)[Name]> | symbol
  >;
}[keyof typeof original];

it('the adapter has every public member of every class, or this file does not compile', () => {
  const missing: Record<Missing, true> = {};
  expect(missing).toEqual({});
});

const CALLS: Record<string, (client: facade.Etcd3) => PromiseLike<unknown>> = {
  values: (c) => Promise.all([c.get('n/a').number(), c.get('n/b').json(), c.get('n/c')]),
  'a missing key': (c) => Promise.all([c.get('x'), c.get('x').json(), c.get('x').exists()]),
  'a past revision': (c) => c.namespace('n/').get('a').revision(2).exec(),
  'a sorted list': (c) => c.namespace('n/').getAll().sort('Mod', 'Descend').limit(2).exec(),
  'keys and counts': (c) => Promise.all([c.getAll().keys('hex'), c.getAll().count()]),
  'a range': (c) => c.namespace('n').getAll().inRange({ start: '/b', end: '/d' }).buffers(),
  'a transaction': (c) =>
    c
      .if('n/a', 'Value', '==', 3)
      .and('x', 'Version', '>', 0)
      .else(c.get('n/c'), c.delete().key('x'), { request_txn: {} })
      .commit(),
  'a watch': async (c) => {
    const watch = c.namespace('n/').watch().prefix('').withPreviousKV().startRevision('1');
    const watcher = watch.watcher();
    const [{ events }] = await once(watcher, 'data');
    await watcher.cancel();
    return [events, watcher.lastRevision()];
  },
  members: (c) => c.cluster.memberList({}),
  leases: (c) => c.leaseClient.leaseLeases(),
  permissions: (c) => c.auth.roleGet({ role: 'r' }),
  alarms: (c) => c.maintenance.alarm({ action: 'Get' }),
};

it.each(Object.entries(CALLS))('returns the same for %s', async (_name, call) => {
  expect(await call(ours)).toStrictEqual(await call(theirs));
});

const FAILURES: typeof CALLS = {
  'an empty key': (c) => c.put('').value('v'),
  'a delete without keys': (c) => c.namespace('n/').delete(),
  'a future revision': (c) => c.get('a').revision(999),
  'an unknown lease': (c) => c.put('a').lease(5),
  'an unknown user': (c) => c.user('nobody').roles(),
  'an existing role': (c) => c.role('r').create(),
  'a held lock': (c) => c.lock('n/a').acquire(),
  'a short TTL': async (c) => c.lease(0),
  'an unknown sign': async (c) => c.if('a', 'Mod', '>=' as '>', 1).commit(),
  'a lease in STM': (c) => c.stm().transact((tx) => tx.put('a').lease(5)),
};

it.each(Object.entries(FAILURES))('throws the same for %s', async (_name, call) => {
  const failure = (client: facade.Etcd3) =>
    call(client).then(
      () => expect.unreachable(),
      (error) => [error.constructor.name, error.message],
    );
  expect(await failure(ours)).toEqual(await failure(theirs));
});

it('shares locks and elections with programs that still use etcd3', async () => {
  await ours.lock('l').do(() => expect(theirs.lock('l').acquire()).rejects.toThrow(/acquire/));
  const first = await theirs.election('e').campaign('first').wait();
  const observer = await ours.election('e').observe();
  const second = ours.election('e').campaign('second');
  await once(second, '_isWaiting');
  expect(observer.leader()).toBe('first');
  await Promise.all([once(observer, 'change'), second.wait(), first.resign()]);
  await Promise.all([once(observer, 'change'), second.proclaim('third')]);
  expect([observer.leader(), await theirs.election('e').leader()]).toEqual(['third', 'third']);
});
