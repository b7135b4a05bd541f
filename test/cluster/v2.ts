// The keys of the v2 API in a cluster of our members and Debian's: all of them have the same
// keys, with the same indexes and expirations, whoever was away and came back.

import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { expect, NotConverged } from '../support/failure.ts';
import type { Tally } from '../support/tally.ts';
import { retried } from '../support/until.ts';

/** So few that a member that was away gets a snapshot instead of the log. */
const ARGS = ['--enable-v2', '--snapshot-count=20', '--snapshot-catchup-entries=5'];
const WRITES = 60;
/** Longer than this part takes. */
const LONG_TTL_SECONDS = 3600;

export async function runV2(tally: Tally): Promise<void> {
  await tally.runBeside('keys of the v2 API are the same at members of both kinds', () =>
    TestCluster.run({ args: ARGS }, sameEverywhere),
  );
}

async function sameEverywhere(cluster: TestCluster): Promise<string> {
  const members = await Promise.all([
    cluster.create({ name: 'a', kind: 'ours' }),
    cluster.create({ name: 'b', kind: 'ours' }),
    cluster.create({ name: 'c', kind: 'etcd' }),
  ]);
  await cluster.foundWith(members);
  const [away, ...others] = members;
  for (const member of members) {
    await write(member, `stays/${member.name}`, { ttl: String(LONG_TTL_SECONDS), value: '1' });
    await write(member, `ends/${member.name}`, { ttl: '1', value: '1' });
  }
  await compare(cluster);
  await away.kill();
  for (let i = 0; i < WRITES; i++) {
    const member = others[i % others.length] ?? away;
    await write(member, `later/${i % 7}`, { value: String(i) });
  }
  await cluster.restart(away);
  await compare(cluster);
  const late = await cluster.create({ name: 'd', kind: 'ours' });
  await cluster.join(late, false);
  return `index ${await compare(cluster)} on four members`;
}

async function write(
  { endpoint }: TestMember,
  key: string,
  fields: Readonly<Record<string, string>>,
): Promise<void> {
  await retried(`write ${key}`, async () => {
    const body = new URLSearchParams(fields);
    const { status } = await fetch(`http://${endpoint}/v2/keys/${key}`, { method: 'PUT', body });
    expect(status < 300, `status ${status}`);
  });
}

/** Waits until what expires is gone; then everything must be equal. Resolves the store's index. */
async function compare(cluster: TestCluster): Promise<string> {
  return await retried('equal keys', async () => {
    const told = await Promise.all(cluster.running.map(readAll));
    const [first = ''] = told;
    expect(!first.includes('/ends/'), 'keys have not expired yet');
    if (new Set(told).size > 1) throw new NotConverged(`members differ:\n${told.join('\n')}`);
    return first.split(' ', 1)[0] ?? '';
  });
}

async function readAll({ endpoint }: TestMember): Promise<string> {
  const query = 'recursive=true&sorted=true&quorum=true';
  const response = await fetch(`http://${endpoint}/v2/keys/?${query}`);
  const text = await response.text();
  expect(response.ok, text);
  return `${response.headers.get('x-etcd-index')} ${text.replace(/"ttl":\d+/g, '"ttl":0')}`;
}
