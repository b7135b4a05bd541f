// Simple tokens through restarts, snapshots and replacements of real members. A failure logs a
// client out in a roll, or lets a token in that was revoked or has expired.
import { cpSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { HEALTH_WAIT_MS, TestCluster } from '../../support/cluster.ts';
import type { TestMember } from '../../support/cluster-member.ts';
import { builtRelease } from '../../support/releases.ts';
import { delay, retried } from '../../support/until.ts';

await builtRelease('0.7.0');

const users = { root: 'p', ann: 'p', bob: 'p', cat: 'p' };
const args = ['--bcrypt-cost=4', '--snapshot-count=20', '--snapshot-catchup-entries=20'];
const TTL_MS = 3000;
const shortLived = [...args, `--auth-token-ttl=${TTL_MS / 1000}`];

const post = (member: TestMember, path: string, body: object, token = '') =>
  fetch(`${member.url}/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { connection: 'close', ...(token === '' ? {} : { authorization: token }) },
  });

const login = (member: TestMember, name: string): Promise<string> =>
  retried('a login', async () => {
    const response = await post(member, 'auth/authenticate', { name, password: 'p' });
    expect(response.status).toBe(200);
    return (await response.json()).token;
  });

/** Whether the member accepts each token, at the first attempt. */
async function accepts(member: TestMember, ...tokens: string[]): Promise<boolean[]> {
  const asked = tokens.map(async (token) => {
    const response = await post(member, 'kv/range', { key: 'aw==', serializable: true }, token);
    const text = await response.text();
    if (!response.ok) expect(text).toContain('invalid auth token');
    return response.ok;
  });
  return await Promise.all(asked);
}

const journalOf = (member: TestMember): string => join(member.dataDir, 'member/TOKENS');

/** Writes so much that a member that is down needs a snapshot. */
async function outrunLog(member: TestMember): Promise<void> {
  for (let i = 0; i < 150; i++) await member.client.kv.put('k', `${i}`);
}

/** Keeps the tokens in use for that long. */
async function useFor(spanMs: number, member: TestMember, token: string): Promise<void> {
  for (const endMs = Date.now() + spanMs; Date.now() < endMs; await delay(200))
    expect(await accepts(member, token)).toEqual([true]);
}

describe('a single member', () => {
  it('keeps tokens through a stop and a kill, and only their hashes', () =>
    TestCluster.run({ size: 1, users, args }, async (cluster) => {
      const a = cluster.member('a');
      const ann = await login(a, 'ann');
      await a.stop();
      await cluster.restart(a);
      const [bob, cat] = [await login(a, 'bob'), await login(a, 'cat')];
      await a.client.auth.userChangePassword('cat', 'other');
      await retried('the journal', async () =>
        expect(readFileSync(journalOf(a), 'utf8')).not.toContain('"cat"'),
      );
      const last = await login(a, 'ann');
      await a.kill();
      await cluster.restart(a);
      expect(await accepts(a, ann, bob, cat, last)).toEqual([true, true, false, true]);
      expect(readFileSync(journalOf(a), 'utf8')).not.toContain(ann.slice(0, 16));
      expect(statSync(journalOf(a)).mode & 0o777).toBe(0o600);
      expect(a.log).not.toContain('found invalid file');
      await a.client.auth.disable();
      await retried('no journal', async () => expect(existsSync(journalOf(a))).toBe(false));
    }));

  it('ends tokens that expire while it is down, and starts with a damaged journal', () =>
    TestCluster.run({ size: 1, users, args: shortLived }, async (cluster) => {
      const a = cluster.member('a');
      // The journal counts only if the store on disk has authentication on.
      await a.stop();
      await cluster.restart(a);
      const ann = await login(a, 'ann');
      // The first record may be that of the log's login, with the mark "?" and no known age.
      await retried('the journal', async () =>
        expect(readFileSync(journalOf(a), 'utf8')).toMatch(/"ann","[^?]/),
      );
      await a.kill();
      await delay(TTL_MS);
      await cluster.restart(a);
      expect(await accepts(a, ann)).toEqual([false]);
      await a.stop();
      writeFileSync(journalOf(a), '\0\0[{"');
      await cluster.restart(a);
      expect(await accepts(a, await login(a, 'ann'))).toEqual([true]);
    }));

  it('ends them with --force-new-cluster', () =>
    TestCluster.run({ size: 1, users, args }, async (cluster) => {
      const a = cluster.member('a');
      const ann = await login(a, 'ann');
      await a.stop();
      await (await cluster.launch(a, ['--force-new-cluster'])).ready();
      expect(await accepts(a, ann)).toEqual([false]);
    }));

  it('ends a token that 0.7.0 has revoked in the same directory', () =>
    TestCluster.run({ size: 1, users, args }, async (cluster) => {
      const a = cluster.member('a');
      const ann = await login(a, 'ann');
      await a.stop();
      const old = await cluster.create({ name: 'old', kind: '0.7.0' });
      cpSync(a.dataDir, old.dataDir, { recursive: true });
      await (await old.launch(`old=${old.peerUrl}`, 'new')).ready();
      await old.client.auth.userChangePassword('ann', 'p');
      await old.stop();
      rmSync(a.dataDir, { recursive: true });
      cpSync(old.dataDir, a.dataDir, { recursive: true });
      await cluster.restart(a);
      expect(await accepts(a, ann)).toEqual([false]);
    }));

  it('takes new watches on an open stream after the TTL, until the password changes', () =>
    TestCluster.run({ size: 1, users, args: shortLived }, async (cluster) => {
      const a = cluster.member('a');
      const [held, idle] = [await login(a, 'ann'), await login(a, 'ann')];
      const watch = { create_request: { key: 'aw==' } };
      const stream = await post(a, 'watch', watch, held);
      await delay(TTL_MS + 1500);
      expect(await accepts(a, held, idle)).toEqual([true, false]);
      await a.client.auth.userChangePassword('ann', 'p');
      expect(await stream.text()).toContain('the password was changed');
      expect(await accepts(a, held)).toEqual([false]);
    }));

  it('paces a loop of refusals, and no call with another token', () =>
    TestCluster.run({ size: 1, users, args }, async (cluster) => {
      const a = cluster.member('a');
      const ann = await login(a, 'ann');
      let count = 0;
      for (const endMs = Date.now() + 4000; Date.now() < endMs; count++) {
        const response = await post(a, 'watch', { create_request: { key: 'aw==' } }, 'ended.1');
        const reader = response.body.getReader();
        expect(Buffer.from((await reader.read()).value).toString()).toContain('invalid auth token');
        await reader.cancel();
      }
      expect(count).toBeLessThan(60);
      const order: string[] = [];
      const ask = (token: string) => accepts(a, token).then(() => order.push(token));
      await Promise.all([ask('ended.1'), ask(ann)]);
      expect(order).toEqual([ann, 'ended.1']);
    }));
});

describe('three members', () => {
  it('all know a token that is used on one, also after a roll', () =>
    TestCluster.run({ size: 3, users, args: shortLived }, async (cluster) => {
      const [a, b, c] = cluster.members;
      const [used, idle] = [await login(a, 'ann'), await login(a, 'ann')];
      await useFor(TTL_MS + 1500, a, used);
      await a.kill();
      expect(await accepts(b, used, idle)).toEqual([true, false]);
      // It is issued and expires while the member is down, which then applies its login.
      const missed = await login(b, 'bob');
      await useFor(TTL_MS + 500, b, used);
      const restarted = cluster.restart(a);
      let isUp = false;
      void restarted.finally(() => (isUp = true));
      while (!isUp) await useFor(200, c, used);
      expect(await accepts(a, used, idle, missed)).toEqual([true, false, false]);
    }));

  it.each(['log', 'snapshot'])('end what was revoked while one was down, by %s', (way) =>
    TestCluster.run({ size: 3, users, args: way === 'log' ? [args[0]] : args }, async (cluster) => {
      const [leader, down] = await cluster.leaderFirst();
      const { auth } = leader.client;
      const whileDown = async (act: () => Promise<unknown>): Promise<void> => {
        await down.stop();
        await act();
        await outrunLog(leader);
        await cluster.restart(down);
      };
      const tokens = await Promise.all([
        login(down, 'ann'),
        login(down, 'bob'),
        login(leader, 'cat'),
      ]);
      await whileDown(async () => {
        await auth.userChangePassword('ann', 'p');
        await auth.userDelete('bob');
        await auth.userAdd('bob', 'p');
        tokens.push(await login(leader, 'ann'));
      });
      expect(await accepts(down, ...tokens)).toEqual([false, false, true, true]);
      await whileDown(async () => {
        await auth.disable();
        await auth.enable();
      });
      expect(await accepts(down, ...tokens)).toEqual([false, false, false, false]);
      expect(down.log.includes('applied snapshot')).toBe(way === 'snapshot');
    }),
  );

  const peerTls = { peerScheme: 'https', args: [...args, '--peer-auto-tls'] } as const;

  it('give their tokens to a replacement, and to no backup', () =>
    TestCluster.run({ size: 3, users, ...peerTls }, async (cluster) => {
      const [leader] = await cluster.leaderFirst();
      const ann = await login(leader, 'ann');
      await outrunLog(leader);
      await delay(HEALTH_WAIT_MS);
      const d = await cluster.create({ name: 'd' });
      await cluster.join(d, true);
      expect(d.log).toContain('applied snapshot');
      expect(await accepts(d, ann)).toEqual([true]);
      const [, hash] = JSON.parse(/^\["ann".*/m.exec(readFileSync(journalOf(leader), 'utf8'))[0]);
      const backup = await (await post(leader, 'maintenance/snapshot', {}, ann)).text();
      const lines = backup.trim().split('\n');
      const bytes = Buffer.concat(
        lines.map((l) => Buffer.from(JSON.parse(l).result.blob, 'base64')),
      );
      expect([bytes.includes('ann'), bytes.includes(hash)]).toEqual([true, false]);
    }));

  it.each(['etcd', '0.7.0'] as const)('keep tokens in a restart beside two of %s', (kind) =>
    TestCluster.run(
      { args: [args[0]], credentials: { user: 'root', password: 'p' } },
      async (cluster) => {
        await cluster.found(kind, ['a', 'b', 'c']);
        const [a, , c] = cluster.members;
        await a.client.auth.userAdd('root', 'p');
        await a.client.auth.userGrantRole('root', 'root');
        await a.client.auth.enable();
        await c.stop();
        c.becomeOurs();
        await cluster.restart(c);
        const before = await login(a, 'root');
        expect(await accepts(c, before)).toEqual([true]);
        await c.stop();
        const during = await login(a, 'root');
        await cluster.restart(c);
        expect(await accepts(c, before, during)).toEqual([true, true]);
        if (kind !== 'etcd') return;
        await c.stop();
        await c.swapBack();
        await cluster.restart(c);
        expect(await accepts(c, await login(c, 'root'))).toEqual([true]);
      },
    ),
  );
});
