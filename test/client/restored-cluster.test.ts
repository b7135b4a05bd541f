// Recipes across a restore to an earlier state, with revisions that are used again. The member's
// directory is put back while it is down. A failure means a stale copy, or a lock with two holders
// or with none for good.

import { cpSync, rmSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { Election, EtcdClient, Informer, Mutex, Session, watchValue } from '../../client/index.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

const codec = { encode: (text) => text, decode: (bytes) => Buffer.from(bytes).toString() };

function latestOf(values) {
  let latest: unknown;
  (async () => {
    for await (const value of values) latest = value;
  })().catch(() => undefined);
  return () => latest;
}

it.each([0, 30])('follows a restored cluster that has taken %i writes since', async (writes) => {
  const [server, copy] = [await ServerProcess.start(), await ServerProcess.prepare()];
  const [client, other] = [server, copy].map(
    ({ endpoint }) => new EtcdClient({ endpoints: [endpoint], ...PATIENT }),
  );
  onTestFinished(async () => {
    for (const one of [client, other]) one.close();
    await Promise.all([server.remove(), copy.remove()]);
  });
  const session = await Session.open(client, { ttlSeconds: 600 });
  const [released, taken] = [new Mutex(session, 'released'), new Mutex(session, 'taken')];
  const election = new Election(session, 'election');
  await Promise.all([client.kv.put('k/a', 'old'), released.lock(), election.campaign('old')]);
  await server.kill();
  cpSync(server.dataDir, copy.dataDir, { recursive: true });
  await Promise.all([server.restart(), copy.restart()]);
  // The first of them has the same revision as the write that is lost.
  for (let i = 0; i < writes; i++) await other.kv.put(i === 0 ? 'k/a' : 'filler', 'old');
  await client.kv.put('k/a', 'lost');
  await Promise.all([released.unlock(), taken.lock(), election.proclaim('lost')]);
  const informer = await Informer.open(client, 'k/', { codec });
  const value = latestOf(watchValue(client, 'k/a', { codec }));
  const leader = latestOf(election.observe());
  const seen = () => [informer.values.get('k/a'), value(), String(leader()?.kvs[0].value)];
  await expect.poll(seen).toEqual(['lost', 'lost', 'lost']);

  await Promise.all([server.kill(), copy.kill()]);
  rmSync(server.dataDir, { recursive: true });
  cpSync(copy.dataDir, server.dataDir, { recursive: true });
  await server.restart();
  await expect.poll(seen).toEqual(['old', 'old', 'old']);
  await expect.poll(() => taken.lost.aborted).toBe(true);
  await expect.poll(async () => (await client.kv.get('released/', { prefix: true })).count).toBe(0);
  expect([session.lost.aborted, election.lost.aborted]).toEqual([false, false]);
});

it('ends a sync after a restore only once the copy has followed', async () => {
  const [server, copy] = [await ServerProcess.start(), await ServerProcess.prepare()];
  const client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  onTestFinished(async () => {
    client.close();
    await Promise.all([server.remove(), copy.remove()]);
  });
  await server.kill();
  cpSync(server.dataDir, copy.dataDir, { recursive: true });
  await server.restart();
  const informer = await Informer.open(client, 'k/', { codec, onError: () => undefined });
  for (let i = 0; i < 20; i++) await client.kv.put('k/a', 'lost');
  await informer.sync({ timeoutMs: 60_000 });
  await server.kill();
  rmSync(server.dataDir, { recursive: true });
  cpSync(copy.dataDir, server.dataDir, { recursive: true });
  await server.restart();
  await client.kv.put('k/a', 'current');
  await informer.sync({ timeoutMs: 60_000 });
  expect(informer.values.get('k/a')).toBe('current');
});
