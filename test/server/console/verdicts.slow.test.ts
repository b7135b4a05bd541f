// Puts three members with users through every combination of healthy, hung and down, and compares
// what the console and etcdctl say with whether a write succeeds. A failure means a false verdict.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { availability } from '../../../console/member-notices.ts';
import { TestCluster } from '../../support/cluster.ts';
import type { TestMember } from '../../support/cluster-member.ts';
import { freePorts } from '../../support/free-ports.ts';
import { Tool } from '../../support/tool-process.ts';
import { retried } from '../../support/until.ts';

const STATES = ['healthy', 'hung', 'down'] as const;
/** The state of the leader, and those of the followers, whose order does not matter. */
const COMBINATIONS = STATES.flatMap((leader) =>
  STATES.flatMap((one, i) => STATES.slice(i).map((other) => [leader, one, other])),
).filter((states) => states.some((state) => state !== 'down'));
const ROOT = { user: 'root', password: 'secret' };
const PATIENCE_MS = 90_000;

const consoles = new Map<TestMember, string>();
let cluster: TestCluster;
let etcdctl: Tool;

beforeAll(async () => {
  etcdctl = await Tool.make('etcdctl', ['--user=root:secret', '--command-timeout=2s']);
  const args = ['--bcrypt-cost=4', '--disk-stall-timeout=0'];
  cluster = await TestCluster.start({
    size: 3,
    args,
    hasFaultyDisk: true,
    users: { root: 'secret' },
  });
  for (const member of cluster.members) {
    consoles.set(member, `http://127.0.0.1:${(await freePorts(1))[0]}`);
    member.addFlag(`--listen-console-urls=${consoles.get(member)}`);
    await member.kill();
  }
}, PATIENCE_MS);

afterAll(async () => {
  await cluster.close();
  etcdctl.remove();
});

async function post(url: string, body: object, authorization = '') {
  const headers = { 'x-etcd-console': 'read', authorization };
  const signal = AbortSignal.timeout(2000);
  const response = await fetch(url, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}

/** Heals all members, and returns a token that each of them knows. */
async function heal(): Promise<string> {
  for (const member of cluster.members) member.disk.heal();
  await Promise.all(
    cluster.members.filter((one) => !one.isRunning).map((one) => cluster.restart(one)),
  );
  const login = async (): Promise<string> => {
    const request = { name: ROOT.user, password: ROOT.password };
    const { token } = await post(`${cluster.member('a').url}/v3/auth/authenticate`, request);
    for (const { url } of cluster.members) await post(`${url}/v3/kv/put`, { key: 'aw==' }, token);
    return token;
  };
  return await retried('a login and writes', login, PATIENCE_MS);
}

it.each(COMBINATIONS)(
  'a %s leader with a %s and a %s follower',
  { timeout: 300_000 },
  async (...states) => {
    const token = await heal();
    const members = await retried('a leader', async () => {
      const statuses = await Promise.all(
        cluster.members.map(({ url }) => post(`${url}/v3/maintenance/status`, {}, token)),
      );
      const leader =
        cluster.members[statuses.findIndex((one) => one.leader === one.header.member_id)];
      expect(leader).toBeDefined();
      return [leader, ...cluster.members.filter((member) => member !== leader)];
    });
    const inState = (state: string) => members.filter((_, i) => states[i] === state);
    for (const member of inState('hung')) member.disk.hang('pool');
    await Promise.all(inState('down').map((member) => member.kill()));
    const canWrite = inState('healthy').length >= 2;

    const compare = async (): Promise<void> => {
      // A disk shows its stall only when it has something to write.
      const puts = cluster.running.map(({ url }) =>
        post(`${url}/v3/kv/put`, { key: 'aw==' }, token),
      );
      expect(await Promise.any(puts).then(Boolean, () => false)).toBe(canWrite);
      for (const member of cluster.running) {
        const { health } = await post(`${consoles.get(member)}/api/session`, {}, token);
        const [{ title = '' } = {}] = availability(health);
        // A hung member may have lost its leader, and then tells the truth about itself.
        if (canWrite && inState('hung').includes(member) && /^No leader/.test(title)) continue;
        expect(/writes fail/.test(title), `${member.name} says "${title}"`).toBe(!canWrite);
        expect(title === '').toBe(inState('healthy').length === 3);
      }
      const endpoints = `--endpoints=${cluster.endpoints}`;
      const [status, health] = await Promise.all([
        etcdctl.run([endpoints, 'endpoint', 'status']),
        etcdctl.run([endpoints, 'endpoint', 'health', '-w', 'json']),
      ]);
      const lines = `${status.stdout}${status.stderr}`.split('\n');
      for (const { endpoint, url } of cluster.running) {
        const isStalled = /stalled/.test(
          await (await fetch(`${url}/health?serializable=true`)).text(),
        );
        const line = lines.find((one) => one.includes(endpoint)) ?? '';
        expect(/stalled/.test(line), line).toBe(isStalled);
      }
      const passing = JSON.parse(health.stdout)
        .filter((one) => one.health)
        .map((one) => one.endpoint);
      expect(passing.sort()).toEqual(
        canWrite
          ? inState('healthy')
              .map((one) => one.endpoint)
              .sort()
          : [],
      );
    };
    await retried('true verdicts', compare, PATIENCE_MS);
  },
);
