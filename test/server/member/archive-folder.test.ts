// Goal: members that lost their disks do not take over their archive, and no other member is taken
// for one. Method: real members and a folder. A failure means that the only copy of the data is
// deleted, or that a healthy cluster does not start or is not archived.
import { once } from 'node:events';
import { mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../../support/cluster.ts';
import type { TestMember } from '../../support/cluster-member.ts';
import { Tool } from '../../support/tool-process.ts';

const RECIPIENT = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
const OTHER_HISTORY = 'etcdutl restore --archive';

function makeArchive() {
  const root = mkdtempSync(join(tmpdir(), 'etcd-ts-archive-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, 'archive');
  const url = `--archive-url=file://${folder}`;
  return {
    folder,
    url,
    args: [url, '--archive-interval=100ms', '--archive-verify=false'],
    files: () => readdirSync(folder, { recursive: true }).sort(),
  };
}

async function etcdutl(...args: readonly string[]) {
  const utl = await Tool.make('etcdutl');
  onTestFinished(() => utl.remove());
  return await utl.run(args);
}

const identityOf = ({ name, peerUrl, dataDir }: TestMember) => [
  ...[`--name=${name}`, `--data-dir=${dataDir}`, '--initial-cluster-token=proof'],
  ...[`--initial-cluster=${name}=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
];

async function loseDisks(cluster: TestCluster): Promise<void> {
  await (await cluster.leader()).whenLogged('wrote a base');
  for (const member of cluster.members) await member.kill();
  for (const { dataDir } of cluster.members) rmSync(dataDir, { recursive: true });
}

it('refuses a lone member at every start, and lets the restored one continue', async () => {
  const { args, url, folder, files } = makeArchive();
  await TestCluster.run({ size: 1, args }, async (cluster) => {
    const member = cluster.member('a');
    await loseDisks(cluster);
    const before = files();
    for (let i = 0; i < 2; i++)
      await expect(cluster.restart(member)).rejects.toThrow(OTHER_HISTORY);
    expect(() => readdirSync(member.dataDir)).toThrow('ENOENT');
    const { stdout } = await etcdutl('check', '--', url, ...identityOf(member));
    expect(stdout).toMatch(`refused: the folder ${readdirSync(folder)} of the archive`);
    expect(files()).toEqual(before);

    expect((await etcdutl('restore', `--archive=${folder}`, ...identityOf(member))).status).toBe(0);
    await cluster.restart(member);
    await member.whenLogged('wrote a base');
  });
});

it('starts without its archive, leaves it alone when it is back, and so does a new member', async () => {
  const { args, folder, files } = makeArchive();
  const snapshots = ['--snapshot-count=5', '--snapshot-catchup-entries=1'];
  await TestCluster.run({ size: 1, args: [...args, ...snapshots] }, async (cluster) => {
    const member = cluster.member('a');
    await loseDisks(cluster);
    const before = files();
    renameSync(folder, `${folder}.away`);
    writeFileSync(folder, '');
    await cluster.restart(member);
    for (let i = 0; i < 30; i++) await member.client.kv.put('key', `${i}`);
    rmSync(folder);
    renameSync(`${folder}.away`, folder);
    await member.whenLogged(OTHER_HISTORY);

    const joiner = await cluster.create({ name: 'b' });
    await cluster.join(joiner, false);
    await cluster.moveLeader(joiner);
    await joiner.whenLogged(OTHER_HISTORY);
    await member.kill();
    await expect(cluster.restart(member)).rejects.toThrow(OTHER_HISTORY);
    expect(files()).toEqual(before);
  });
});

it('refuses a member that began empty without the flag', async () => {
  const { args, files } = makeArchive();
  await TestCluster.run({ size: 0 }, async (cluster) => {
    const member = await cluster.create({ name: 'a' });
    await (await cluster.launch(member, args)).ready();
    await loseDisks(cluster);
    const before = files();
    await cluster.restart(member);
    for (let i = 0; i < 30; i++) await member.client.kv.put('key', `${i}`);
    await member.kill();
    await expect((await cluster.launch(member, args)).ready()).rejects.toThrow(OTHER_HISTORY);
    expect(files()).toEqual(before);
  });
});

it('admits a late founder and a replacement, and refuses all three without their disks', async () => {
  const { args } = makeArchive();
  await TestCluster.run({ size: 0, args }, async (cluster) => {
    const create = (name: string) => cluster.create({ name });
    const [a, b, c] = [await create('a'), await create('b'), await create('c')];
    await Promise.all([a, b].map((member) => cluster.restart(member)));
    await (await cluster.leader()).whenLogged('wrote a base');
    await cluster.restart(c);
    await cluster.moveLeader(c);
    await c.whenLogged('continuing the archive');

    const d = await create('d');
    await cluster.join(d, false);
    await cluster.moveLeader(d);
    await d.whenLogged('continuing the archive');

    await cluster.remove(d);
    for (const member of [a, b, c]) await member.kill();
    for (const { dataDir } of [a, b, c]) rmSync(dataDir, { recursive: true });
    const starts = [a, b, c].map((member) => cluster.restart(member));
    await Promise.all(starts.map((start) => expect(start).rejects.toThrow(OTHER_HISTORY)));
  });
});

it('starts while its bucket hangs', async () => {
  const silent = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void silent.close());
  const endpoint = `--archive-s3-endpoint=http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const env = {
    AWS_ACCESS_KEY_ID: 'a',
    AWS_SECRET_ACCESS_KEY: 'b',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  await TestCluster.run({ size: 1, args: ['--archive-url=s3://logs', endpoint], env }, (cluster) =>
    cluster.member('a').whenLogged('no answer within'),
  );
});

it('refuses a member that has lost the recipients of its archive', async () => {
  const { args } = makeArchive();
  await TestCluster.run({ size: 0, args: [...args, '--snapshot-count=1'] }, async (cluster) => {
    const member = await cluster.create({ name: 'a' });
    await cluster.launch(member, [`--archive-age-recipient=${RECIPIENT}`]);
    await member.whenLogged('wrote a base');
    await member.kill();
    await expect(cluster.restart(member)).rejects.toThrow('this member has no recipients');
  });
});
