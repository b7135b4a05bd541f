// Goal: a backup is current, and a restored cluster takes no log, peer, archive folder or token
// from the history that it has given up. Method: real members and tools, one situation each;
// restore-histories.slow.test.ts combines them. A failure means wrong data or a leak.
import { spawn } from 'node:child_process';
import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { AlarmType } from '../../lib/proto/gen/rpc.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { freePort } from '../support/free-ports.ts';
import { compatFile } from '../support/paths.ts';
import { PROGRAMS } from '../support/programs.ts';
import { contentOf, KEPT_OUT, listOf, RecoveryRig, walDirOf } from '../support/recovery-rig.ts';
import { Tool } from '../support/tool-process.ts';
import { retried } from '../support/until.ts';

const AUTO = ['--bump-revision=auto', '--mark-compacted'];

/** Returns a backup with the key `precious`, which the cluster then deletes. */
async function saveAndDelete(rig: RecoveryRig, ...flags: string[]): Promise<string> {
  const [member] = rig.cluster.members;
  await member.client.kv.put('precious', 'yes');
  const file = await rig.save(member, 'backup.db', ...flags);
  await member.client.kv.delete('precious');
  return file;
}

describe('a backup', () => {
  it('works under NOSPACE, and needs a quorum unless it is told otherwise', async () => {
    const rig = await RecoveryRig.start({ size: 2 });
    const [member, other] = rig.cluster.members;
    const { memberId } = (await member.status()).header;
    await member.client.maintenance.activateAlarm({ memberId, alarm: AlarmType.nospace });
    await rig.save(member, 'full.db');

    await other.kill();
    const file = rig.pathOf('old.db');
    const { status, stderr } = await rig.ctl.run([
      `--endpoints=${member.url}`,
      '--command-timeout=3s',
      'snapshot',
      'save',
      file,
    ]);
    expect(stderr).toMatch(/did not confirm with a quorum .* --consistency=s/);
    expect([status > 0, existsSync(file)]).toEqual([true, false]);
    await rig.save(member, 'old.db', '--consistency=s');
  });

  it('is taken from a learner, and needs a quorum behind a gRPC proxy too', async () => {
    const rig = await RecoveryRig.start({ size: 2 });
    const [member, other] = rig.cluster.members;
    const learner = await rig.cluster.create({ name: 'learner' });
    await rig.cluster.join(learner, true);
    await rig.save(learner, 'learner.db');

    const address = `127.0.0.1:${await freePort()}`;
    const flags = [
      `--endpoints=${member.url}`,
      `--listen-addr=${address}`,
      `--data-dir=${rig.pathOf('proxy')}`,
    ];
    const proxy = spawn(process.execPath, [PROGRAMS.etcd, 'grpc-proxy', 'start', ...flags], {
      stdio: 'ignore',
    });
    onTestFinished(() => void proxy.kill('SIGKILL'));
    const save = (endpoint: string, timeout: string) =>
      rig.ctl.run([
        `--endpoints=${endpoint}`,
        `--command-timeout=${timeout}`,
        'snapshot',
        'save',
        'x.db',
      ]);
    await expect.poll(async () => (await save(address, '1m')).status).toBe(0);
    await other.kill();
    for (const endpoint of [address, learner.url]) {
      expect((await save(endpoint, '3s')).stderr).toContain('did not confirm with a quorum');
    }
  });

  it('of the agent is not taken from a leader that has not noticed the loss of its quorum', async () => {
    const rig = await RecoveryRig.start({ size: 2, args: ['--election-timeout=10000'] });
    const [leader, follower] = await rig.cluster.leaderFirst();
    const agent = await Tool.make('etcd-ts-backup');
    await follower.kill();
    const flags = [`--endpoints=${leader.url}`, `--bucket=file://${rig.pathOf('bucket')}`];
    const { status } = await agent.run(['save', 'old.db', ...flags]).finally(() => agent.remove());
    expect([status > 0, existsSync(rig.pathOf('bucket/old.db'))]).toEqual([true, false]);
  });
});

describe('with --wal-dir', () => {
  async function startAlone(kind: 'ours' | 'etcd'): Promise<[RecoveryRig, TestMember]> {
    const rig = await RecoveryRig.start({});
    const member = await rig.cluster.create({ name: 'a', kind });
    member.addFlag(`--wal-dir=${walDirOf(member)}`);
    return [rig, member];
  }

  it('the start and the tools refuse the old log, also after a second restore', async () => {
    const [rig, member] = await startAlone('ours');
    const walFlag = `--wal-dir=${walDirOf(member)}`;
    await rig.serve([member]);
    const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
    for (let i = 0; i < 2; i++) {
      await rig.restore(member, [member], restore);
      await expect(rig.serve([member])).rejects.toThrow('is from before that restore');
      const places = [`--data-dir=${member.dataDir}`, walFlag];
      expect((await rig.utl.run(['check', '--', ...places])).stdout).toContain(
        'before that restore',
      );
      const saved = await rig.utl.run(['snapshot', 'save', 'x.db', ...places]);
      expect(saved.stderr).toContain('is from before the restore');
      rmSync(walDirOf(member), { recursive: true });
      await expect(rig.serve([member])).rejects.toThrow(/is missing: .* restore again/);

      await rig.restore(member, [member], [...restore, walFlag]);
      await rig.serve([member]);
      expect(await contentOf(member)).toEqual(['precious=yes']);
      await member.client.kv.delete('precious');
    }
  });

  it('a leftover member/wal of Go etcd does not matter', async () => {
    const [rig, member] = await startAlone('etcd');
    await rig.serve([member]);
    await rig.restore(member, [member], ['snapshot', 'restore', await saveAndDelete(rig)], 'etcd');
    rmSync(walDirOf(member), { recursive: true });
    cpSync(`${member.dataDir}/member/wal`, walDirOf(member), { recursive: true });
    await rig.serve([member]);
    await member.client.kv.put('then', 'written');
    await member.stop();
    member.becomeOurs();
    await rig.serve([member]);
    expect(await contentOf(member)).toEqual(['precious=yes', 'then=written']);
  });
});

describe("under etcd's own command and the old token", () => {
  it.each([[[]], [['--bump-revision=1000', '--mark-compacted']]])(
    'both tools and both servers form one cluster, with %j',
    async (flags) => {
      const rig = await RecoveryRig.start({ size: 3, kind: 'etcd' });
      const [a, b, c] = rig.cluster.members;
      const restore = ['snapshot', 'restore', await saveAndDelete(rig), ...flags];
      for (const member of [a, b, c]) {
        await rig.restore(member, [a, b, c], restore, member === a ? 'ours' : 'etcd');
      }
      for (const member of [a, b]) member.becomeOurs();
      await rig.serve([a, b]);
      await rig.serve([c]);
      expect(await contentOf(c)).toEqual(['precious=yes']);
      await rig.cluster.compareHashes();
      expect(a.log + b.log).not.toContain(KEPT_OUT);
    },
  );

  it.each(['ours', 'etcd'] as const)(
    'a lone restored machine does not follow the old quorum of %s',
    async (kind) => {
      const rig = await RecoveryRig.start({ size: 3, kind });
      const [a, b, c] = rig.cluster.members;
      const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
      await rig.restore(a, [a, b, c], restore);
      a.becomeOurs();
      await rig.cluster.launch(a);
      await a.whenLogged(/keeping a member out .* the data from before this restore/);
      await retried('a write of the old quorum', () => b.client.kv.put('later', 'yes'));
      await rig.restore(b, [a, b, c], restore);
      b.becomeOurs();
      await rig.serve([a, b]);
      expect(await contentOf(a)).toEqual(['precious=yes']);
    },
  );

  it('the first node of a cluster that grew does not follow the nodes that joined', async () => {
    const rig = await RecoveryRig.start({ size: 1 });
    const a = rig.cluster.member('a');
    for (const name of 'bc') await rig.cluster.join(await rig.cluster.create({ name }), false);
    const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
    await rig.restore(a, [a], restore);
    const old = rig.cluster.member('b');
    await retried('a write of the old quorum', () => old.client.kv.put('later', 'yes'));
    for (let i = 0; i < 2; i++) {
      await rig.serve([a], [a]);
      await a.whenLogged('failed to find remote peer in cluster');
      await retried('a write of the old quorum', () => old.client.kv.put('later', 'yes'));
      await a.client.kv.put('new', 'yes', { timeoutMs: 30_000 });
      expect(await contentOf(a)).toEqual(['new=yes', 'precious=yes']);
      await a.kill();
    }
  });

  /** The old machine has the longer log, and campaigns while the others have no leader. */
  async function expectKeptOut(rig: RecoveryRig, old: TestMember, restored: readonly TestMember[]) {
    for (const member of restored) await member.kill();
    await rig.cluster.launch(old);
    await rig.cluster.launch(restored[0]);
    const campaigns = () => old.process.log.split('starting a new election').length;
    await expect.poll(() => restored[0].process.log).toContain('starting a new election');
    const before = campaigns();
    await expect
      .poll(() => campaigns() > before + 2 || old.process.log.includes('became leader'))
      .toBe(true);
    await rig.serve(restored);
    for (const member of restored) expect(await contentOf(member)).toEqual(['precious=yes']);
  }

  it('a machine that was once replaced, and has missed the restore, is kept out', async () => {
    const rig = await RecoveryRig.start({ size: 3, args: ['--strict-reconfig-check=false'] });
    const [a, b, c] = rig.cluster.members;
    const { memberId } = (await c.status()).header;
    await rig.loseDisk(c);
    await retried('the removal', () => a.client.cluster.memberRemove(memberId));
    await rig.cluster.join(c, false);
    const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
    for (const member of [c, b, a]) await member.kill();
    for (const member of [a, b]) await rig.restore(member, [a, b, c], restore);
    await rig.serve([a, b]);
    await expectKeptOut(rig, c, [a, b]);
  });

  it('a forgotten machine is kept out after the restored cluster has grown again', async () => {
    const rig = await RecoveryRig.start({ size: 1, args: ['--strict-reconfig-check=false'] });
    const a = rig.cluster.member('a');
    for (const name of 'bc') await rig.cluster.join(await rig.cluster.create({ name }), false);
    const [, b, c] = rig.cluster.members;
    const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
    for (const member of [c, b]) await member.kill();
    await rig.loseDisk(b);
    await rig.restore(a, [a], restore);
    await rig.serve([a], [a]);
    await rig.cluster.join(b, false);
    await expectKeptOut(rig, c, [a, b]);
  });

  it('two members have a quorum although one has missed the first start of the other', async () => {
    const rig = await RecoveryRig.start({ size: 3 });
    const [a, b, c] = rig.cluster.members;
    const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
    for (const member of [a, b, c]) await rig.restore(member, [a, b, c], restore);
    await rig.serve([a, b]);
    await b.kill();
    await rig.serve([c]);
    await retried('a write', () => a.client.kv.put('later', 'yes'));
    await a.kill();
    await rig.serve([b]);
    expect(await contentOf(b)).toEqual(['later=yes', 'precious=yes']);
  });

  it('a late machine follows a leader that was added after the restore', async () => {
    const rig = await RecoveryRig.start({ size: 3, args: ['--strict-reconfig-check=false'] });
    const founders = rig.cluster.members;
    const [a, b, c] = founders;
    const restore = ['snapshot', 'restore', await saveAndDelete(rig)];
    for (const member of founders) await rig.restore(member, founders, restore);
    await rig.serve([a, b]);
    const d = await rig.cluster.create({ name: 'd' });
    await a.client.cluster.memberAdd([d.peerUrl]);
    await (await d.launch(listOf([...founders, d]), 'existing')).ready();
    await rig.cluster.moveLeader(d);
    await rig.serve([c], founders);
    expect(await contentOf(c)).toEqual(['precious=yes']);
  });
});

it("a drill with production's flags leaves its folder of the archive alone", async () => {
  const rig = await RecoveryRig.start({});
  const archive = rig.pathOf('archive');
  const args = [
    `--archive-url=file://${archive}`,
    '--archive-interval=2s',
    '--archive-verify=false',
  ];
  const live = await rig.cluster.create({ name: 'a', args });
  // The copy has production's peer URL, at which production answers.
  const identity = [
    '--name=a',
    `--initial-advertise-peer-urls=${live.peerUrl}`,
    `--initial-cluster=a=${live.peerUrl}`,
  ];
  await rig.serve([live]);
  await live.whenLogged('wrote a base');
  const file = await saveAndDelete(rig);
  const drill = await rig.cluster.create({ name: 'drill', args: [...args, ...identity] });
  const restore = ['snapshot', 'restore', file, ...identity, '--initial-cluster-token=proof'];
  const start = async (...flags: string[]): Promise<void> => {
    await rig.loseDisk(drill);
    await rig.utl.run([...restore, `--data-dir=${drill.dataDir}`, ...flags]);
    await rig.serve([drill], [drill]);
  };
  await expect(start()).rejects.toThrow('a running cluster with the same ID writes to the folder');
  for (const count of [2, 3]) {
    await start(...AUTO);
    await expect.poll(() => readdirSync(archive)).toHaveLength(count);
  }
});

describe('a JWT of the lost history', () => {
  const args = [`--auth-token=jwt,sign-method=HS256,priv-key=${compatFile('README.md')},ttl=1h`];

  async function post(member: TestMember, path: string, body: object, token = '') {
    const request = {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { authorization: token },
    };
    return await (await fetch(`${member.url}/v3/${path}`, request)).json();
  }

  /** Adds an administrator whom the backup lacks. */
  async function addUser(member: TestMember, password: string): Promise<string> {
    await retried('a new user', () => member.client.auth.userAdd('later', password));
    await member.client.auth.userGrantRole('later', 'root');
    return (await post(member, 'auth/authenticate', { name: 'later', password })).token;
  }

  it.each([
    [3, []],
    [3, AUTO],
    [1, []],
  ])('has no rights after each restore of %i members with %j', async (size, flags) => {
    const rig = await RecoveryRig.start({
      size,
      args: [...args, '--bcrypt-cost=4'],
      users: { root: 'p' },
    });
    const { members } = rig.cluster;
    const restore = ['snapshot', 'restore', await saveAndDelete(rig, '--user=root:p'), ...flags];
    const read = { key: btoa('precious') };
    let old = await addUser(members[0], 'old');
    for (let i = 0; i < 2; i++) {
      for (const member of members) await member.kill();
      for (const member of members) await rig.restore(member, members, restore);
      await rig.serve(members);
      const current = await addUser(members[0], `new-${i}`);
      for (const member of members) {
        expect((await post(member, 'kv/range', read, current)).kvs).toHaveLength(1);
        for (const path of [
          'kv/range',
          'lease/grant',
          'maintenance/status',
          'cluster/member/list',
        ]) {
          expect((await post(member, path, read, old)).message).toContain(
            'revision of auth store is old',
          );
        }
      }
      old = current;
    }
  });
});
