// Goal: a restored cluster is one cluster, and never uses a revision twice. Method: real members,
// restored one by one with the tools. A failure means that clients get different answers from
// healthy members, or that a resumed watch misses events.
import { cpSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { debianEtcd } from '../support/releases.ts';
import { mustRun } from '../support/run.ts';
import { Tool } from '../support/tool-process.ts';

let utl: Tool;
let ctl: Tool;
let agent: Tool;
let cluster: TestCluster;
/** The last revision of the source, which its backups lack. */
let lostRevision: number;

const at = (name: string): string => join(utl.directory, name);

async function must(tool: Tool, ...args: string[]): Promise<void> {
  const { status, stderr } = await tool.run(args);
  expect(status, stderr).toBe(0);
}

beforeAll(async () => {
  [utl, ctl, agent] = await Promise.all([
    Tool.make('etcdutl'),
    Tool.make('etcdctl'),
    Tool.make('etcd-ts-backup'),
  ]);
  const args = [`--archive-url=file://${at('archive')}`, '--archive-interval=100ms'];
  await TestCluster.run({ size: 1, args }, async (source) => {
    const member = source.member('a');
    await member.whenLogged(/wrote a base/);
    await member.client.kv.put('kept', 'yes');
    await member.stop();
    cpSync(member.dataDir, at('stopped'), { recursive: true });
    await source.restart(member);
    for (let i = 0; i < 5; i++) await member.client.kv.put('lost', 'yes');
    lostRevision = await source.compareHashes();
    await member.stop();
  });
  await must(utl, 'snapshot', 'save', 'saved.db', '--data-dir=stopped');
  await must(utl, 'snapshot', 'salvage', 'salvaged.db', '--data-dir=stopped');
});

afterAll(() => {
  for (const tool of [utl, ctl, agent]) tool.remove();
});

beforeEach(async () => {
  cluster = new TestCluster();
  for (const name of 'abc') await cluster.create({ name });
});

afterEach(() => cluster.close());

const listOf = (members: readonly TestMember[]): string =>
  members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();

async function restore(command: readonly string[], members = cluster.members): Promise<void> {
  for (const member of members) {
    if (member.isRunning) await member.kill();
    member.wipe();
    const { name, dataDir, peerUrl } = member;
    const flags = [`--name=${name}`, `--initial-advertise-peer-urls=${peerUrl}`];
    await must(
      utl,
      ...command,
      ...flags,
      `--data-dir=${dataDir}`,
      `--initial-cluster=${listOf(members)}`,
    );
  }
}

async function restoredFromGo(members: readonly TestMember[]): Promise<void> {
  await TestCluster.run({ size: 1, kind: 'etcd' }, async (source) => {
    await source.anyClient().kv.put('kept', 'yes');
    await source.member('a').stop();
    const { dataDir } = source.member('a');
    await restore(['snapshot', 'restore', dataDir, '--skip-hash-check'], members);
  });
}

/** Returns the last revision that the cluster has used. */
async function expectAbove(seenRevision: number): Promise<number> {
  const { kv } = cluster.anyClient();
  expect((await kv.get('kept')).kvs).toHaveLength(1);
  expect((await kv.put('new', '')).header?.revision).toBeGreaterThan(seenRevision + 1);
  const watch = ['watch', 'lost', `--rev=${seenRevision + 1}`];
  const { stderr } = await ctl.run([`--endpoints=${cluster.endpoints[0]}`, ...watch]);
  expect(stderr).toContain('required revision has been compacted');
  return await cluster.compareHashes();
}

describe('revisions', () => {
  it.each([
    ['an archive', 'restore --archive=archive --to-revision=2'],
    ['a directory', 'snapshot restore stopped'],
    ['the database of a directory', 'snapshot restore stopped/member/snap/db'],
    ['a salvage', 'snapshot restore salvaged.db'],
    ['a snapshot', 'snapshot restore saved.db --bump-revision=auto --mark-compacted'],
  ])('are new after each restore of %s', async (_, command) => {
    let seen = lostRevision;
    for (let i = 0; i < 2; i++) {
      await restore(command.split(' '));
      await cluster.foundWith(cluster.members);
      seen = await expectAbove(seen);
    }
  });

  it('are raised once, also for a member that starts late, and survive a crash', async () => {
    await restore(['snapshot', 'restore', 'stopped']);
    const [early, late] = [cluster.members.slice(0, 2), cluster.member('c')];
    await Promise.all(early.map((member) => cluster.restart(member)));
    const revision = await expectAbove(lostRevision);
    await cluster.restart(late);
    expect(await cluster.compareHashes()).toBe(revision);
    for (const member of cluster.members) await member.kill();
    await cluster.foundWith(cluster.members);
    await late.client.maintenance.defragment(late.url);
    expect(await cluster.compareHashes()).toBe(revision);
  });

  it('are new after a restore of a restored cluster, and then of its source', async () => {
    const member = cluster.member('a');
    let seen = lostRevision;
    for (const source of ['stopped', 'again', 'again', 'stopped']) {
      await restore(['snapshot', 'restore', source], [member]);
      await cluster.foundWith([member]);
      seen = await expectAbove(seen);
      await member.kill();
      if (!readdirSync(utl.directory).includes('again'))
        cpSync(member.dataDir, at('again'), { recursive: true });
    }
  });

  it('are new after each restore of the agent', async () => {
    const member = cluster.member('a');
    let seen = lostRevision;
    for (const volume of [at('first'), at('second')]) {
      const flags = [`--directory=${volume}`, '--member=a', `--peer-url=${member.peerUrl}`];
      await must(agent, 'restore', 'saved.db', `--bucket=file://${utl.directory}`, ...flags);
      await (await member.launch(listOf([member]), 'new', [`--data-dir=${volume}/data`])).ready();
      seen = await expectAbove(seen);
      await member.kill();
    }
  });

  it.each([
    ['snapshot restore saved.db', 2],
    ['snapshot restore salvaged.db --bump-revision=0', 2],
    ['snapshot restore stopped --bump-revision=10 --mark-compacted', 12],
  ])('are as asked for after %s', async (command, revision) => {
    const alone = [cluster.member('a')];
    await restore(command.split(' '), alone);
    await cluster.foundWith(alone);
    expect(await cluster.compareHashes()).toBe(revision);
  });

  it('are raised only by the restore if a member runs Go etcd', async () => {
    const go = await cluster.create({ name: 'go', kind: 'etcd' });
    const members = [cluster.member('a'), go];
    await restoredFromGo(members);
    await cluster.foundWith(members);
    expect(await expectAbove(2)).toBe(1_000_000_003);

    // The raise was skipped, so this backup has the mark.
    await must(ctl, `--endpoints=${cluster.member('a').url}`, 'snapshot', 'save', at('later.db'));
    await go.kill();
    const alone = [cluster.member('a')];
    await restore(['snapshot', 'restore', 'later.db'], alone);
    await cluster.foundWith(alone);
    expect(await cluster.compareHashes()).toBe(1_000_000_003);
  });

  it('are a billion higher on Go etcd, also if the source was restored or salvaged', async () => {
    const source = await cluster.create({ name: 'x', args: ['--cluster-version-max=3.5'] });
    await restoredFromGo([source]);
    await cluster.foundWith([source]);
    const revision = await expectAbove(2);
    await source.stop();
    await must(utl, 'snapshot', 'salvage', 'of-clock.db', `--data-dir=${source.dataDir}`);
    const go = await cluster.create({ name: 'go', kind: 'etcd' });
    for (const path of [source.dataDir, 'of-clock.db']) {
      await restore(['snapshot', 'restore', path], [go]);
      await cluster.foundWith([go]);
      expect(await expectAbove(revision)).toBe(revision + 1_000_000_001);
    }
  });

  it('reach a late member of Go etcd in a snapshot, although the log has the raise', async () => {
    const go = await cluster.create({ name: 'go', kind: 'etcd' });
    const args = ['--cluster-version-max=3.5'];
    const env = { GOFAIL_FAILPOINTS: 'ownSnapshotBeforeSave=sleep("600s")' };
    const ours = [
      await cluster.create({ name: 'x', args, env }),
      await cluster.create({ name: 'y', args, env }),
    ];
    await restoredFromGo([...ours, go]);
    const start = async (member: TestMember): Promise<unknown> =>
      (await member.launch(listOf([...ours, go]), 'new')).ready();
    await Promise.all(ours.map(start));
    for (const member of ours) await member.kill();
    // The quorum needs Go etcd now.
    await Promise.all([go, cluster.member('x')].map(start));
    expect(await expectAbove(2)).toBeGreaterThan(1_000_000_000_000);
    expect(go.log).not.toContain('panic');
  });
});

function listing(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const { size, mtimeMs } = statSync(join(directory, name));
    return `${name} ${size} ${mtimeMs}`;
  });
}

describe('a member that was restored alone', () => {
  const restoreAlone = (member: TestMember): Promise<void> =>
    must(utl, 'snapshot', 'restore', 'saved.db', `--data-dir=${member.dataDir}`);
  const WAYS_OUT = /restore again on every machine .* name only the restored members/;

  it.each(['ours', 'Go etcd'])('by the tool of %s is refused at every start', async (tool) => {
    const member = cluster.member('a');
    if (tool === 'ours') await restoreAlone(member);
    else {
      const args = ['snapshot', 'restore', at('saved.db'), `--data-dir=${member.dataDir}`];
      await mustRun(join(dirname(await debianEtcd()), 'etcdutl'), args);
    }
    const before = listing(member.dataDir);
    for (let i = 0; i < 2; i++) {
      const process = await member.launch(listOf(cluster.members), 'new');
      expect((await process.exited).code).toBe(1);
      expect(process.log).toMatch(WAYS_OUT);
    }
    const flags = [`--data-dir=${member.dataDir}`, `--initial-cluster=${listOf(cluster.members)}`];
    expect((await utl.run(['check', '--', ...flags])).stdout).toMatch(WAYS_OUT);
    expect(listing(member.dataDir)).toEqual(before);
  });

  it.each([
    ['names only itself, as with Kubespray and OpenShift', 1, 'new', []],
    ['has joined with kubeadm', 3, 'existing', []],
    ['is forced', 3, 'new', ['--force-new-cluster']],
  ] as const)('starts if it %s, and then with any list', async (_, count, state, flags) => {
    const member = cluster.member('a');
    await restoreAlone(member);
    await (await member.launch(listOf(cluster.members.slice(0, count)), state, flags)).ready();
    await member.kill();
    await cluster.restart(member);
  });

  it('does not serve beside another one, although both have joined', async () => {
    const [first, second] = [cluster.member('a'), cluster.member('b')];
    for (const member of [first, second]) await restoreAlone(member);
    await (await first.launch(listOf(cluster.members), 'existing')).ready();
    const process = await second.launch(listOf(cluster.members), 'existing');
    expect((await process.exited).code).toBe(1);
    expect(process.log).toMatch(WAYS_OUT);
    expect(readdirSync(join(second.dataDir, 'member')).sort()).toEqual(['snap', 'wal']);
  });

  it('does not serve beside a node that joined later, but beside what is left of the source', async () => {
    const [first, last] = [cluster.member('a'), cluster.member('c')];
    const restoreThree = async (member: TestMember): Promise<void> => {
      await member.kill();
      member.wipe();
      await must(utl, 'snapshot', 'restore', 'three.db', `--data-dir=${member.dataDir}`);
    };
    const source = cluster.members;
    await cluster.foundWith(source);
    await must(ctl, `--endpoints=${first.url}`, 'snapshot', 'save', at('three.db'));
    await cluster.member('b').kill();
    await restoreThree(first);
    await (await first.launch(listOf([first]), 'new')).ready();

    await restoreThree(first);
    await restoreThree(last);
    await (await last.launch(listOf(source), 'existing')).ready();
    const process = await first.launch(listOf([first]), 'new');
    expect((await process.exited).code).toBe(1);
    expect(process.log).toMatch(/other members of the backup \(c\) .* restore again on every/);

    const trial = await cluster.create({ name: 'trial' });
    await must(utl, 'snapshot', 'restore', 'three.db', `--data-dir=${trial.dataDir}`);
    await (await trial.launch(listOf([trial]), 'new')).ready();
    expect(trial.log).not.toContain(cluster.member('b').peerUrl);
  });
});
