// Changes of the membership, and repairs: docs/scale.md, operations.md and disks.md.
import { ok, rejects, strictEqual } from 'node:assert';
import { flipBit } from '../../support/faulty-disk.ts';
import { until } from '../../support/until.ts';
import { block, inline } from '../blocks.ts';
import { Cluster, ENDPOINTS, SERVICE } from '../cluster.ts';
import type { Machine } from '../machine.ts';
import type { Procedure, Site } from '../site.ts';

const PAGE = 'docs/operations.md';
const MEMBERS = {
  SERVICE,
  ENDPOINTS,
  add: block('docs/scale.md', 'member add infra4'),
  promote: block('docs/scale.md', 'promote <id of infra4>'),
  shrink: block('docs/scale.md', 'move-leader'),
  lostDisk: block(PAGE, 'member add infra2'),
  move: block(PAGE, 'member update'),
  lostQuorum: block(PAGE, 'FORCE_NEW_CLUSTER'),
  addInChinese: block('docs/zh-CN/first-hour.md', 'member add'),
  promoteInChinese: block('docs/zh-CN/first-hour.md', 'member promote'),
  saveDamaged: inline(PAGE, 'snapshot save saved.db'),
};
const ALARMS = {
  noSpace: block('docs/full-disks.md', 'etcdctl compact'),
  corrupt: block(PAGE, 'member add infra3'),
  list: inline('docs/monitoring.md', 'alarm list'),
  status: inline('docs/monitoring.md', 'endpoint status'),
  hashes: inline('docs/monitoring.md', 'endpoint hashkv'),
};
const DISKS = {
  scrub: block('docs/disks.md', 'etcdctl scrub'),
  replace: block('docs/disks.md', 'member replace'),
  salvage: block('docs/disks.md', 'snapshot salvage'),
};

export const REPAIRS: readonly Procedure[] = [
  { name: 'members', isCluster: true, blocks: MEMBERS, run: changeMembers },
  { name: 'alarms', isCluster: true, blocks: ALARMS, run: clearAlarms },
  { name: 'disks', isCluster: true, blocks: DISKS, run: replaceDamaged },
];

/** The variables that `member add` prints. */
function variablesIn(output: string): string {
  return `${output.match(/^ETCD_.*/gm)?.join('\n')}\n`;
}

/** Starts the service with an empty data directory. Returns the member's ID. */
async function rejoin(cluster: Cluster, machine: Machine, output: string): Promise<string> {
  await until('the removed member stops', async () => !(await machine.isActive()));
  await machine.sh(
    'rm -rf /var/lib/etcd; cat >> /etc/default/etcd; systemctl start etcd',
    variablesIn(output),
  );
  return await until('the member answers', () => cluster.id(machine));
}

async function changeMembers(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const [first, second, third] = cluster.members;
  const consistsOf =
    (...members: Machine[]) =>
    (): Promise<void> => {
      cluster.members = members;
      return cluster.check();
    };
  const fourth = await cluster.machine(4);
  const ofFourth = {
    '<leader>': async () => (await cluster.leader()).endpoint,
    '<id of infra4>': () => cluster.id(fourth),
  };
  await first.follow(MEMBERS.add, (output) => cluster.install(fourth, variablesIn(output)));
  await first.follow(MEMBERS.promote, consistsOf(first, second, third, fourth), ofFourth);
  await first.sh(`etcdctl move-leader ${await cluster.id(fourth)}`);
  await first.follow(MEMBERS.shrink, consistsOf(first, second, third), {
    '<leader>': async () => (await cluster.leader()).endpoint,
    '<id of another member>': await cluster.id(first),
    '<id>': await cluster.id(fourth),
  });

  const lost = await cluster.id(second);
  await second.sh('systemctl kill etcd; rm -r /var/lib/etcd');
  await first.follow(MEMBERS.lostDisk, () => cluster.check(), {
    '<id>': lost,
    '<new id>': (output) => rejoin(cluster, second, output),
    '<leader>': async () => (await cluster.leader()).endpoint,
  });

  const moved = await cluster.machine(9);
  const restartMoved = async (): Promise<void> => {
    await third.sh('systemctl stop etcd; mv /var/lib/etcd /mnt');
    await moved.sh('mv /mnt/etcd /var/lib');
    await cluster.install(moved, 'ETCD_NAME=infra3\n');
    await consistsOf(first, second, moved)();
  };
  await first.follow(MEMBERS.move, restartMoved, { '<id>': await cluster.id(third) });

  // The leader has the highest index.
  strictEqual(await cluster.leader(), first);
  await Promise.all([second, moved].map((machine) => machine.sh('systemctl kill etcd')));
  await first.follow(MEMBERS.lostQuorum, consistsOf(first));
  await first.follow(MEMBERS.addInChinese, (output) => rejoin(cluster, fourth, output));
  await first.follow(MEMBERS.promoteInChinese, consistsOf(first, fourth), ofFourth);
  // A setting that had stayed would now remove the new member.
  await first.sh('systemctl restart etcd');
  await cluster.check();

  const revision = await cluster.revision();
  await first.sh('systemctl stop etcd; rm /var/lib/etcd/member/rocks/CURRENT');
  await first.follow(MEMBERS.saveDamaged, async () =>
    ok(JSON.parse(await first.sh('etcdutl snapshot status saved.db -w json')).revision >= revision),
  );
}

async function clearAlarms(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const [first, , third] = cluster.members;
  for (const machine of cluster.members) {
    await machine.sh(
      'echo ETCD_QUOTA_BACKEND_BYTES=16000000 >> /etc/default/etcd; systemctl restart etcd',
    );
  }
  await cluster.check();
  await first.follow(ALARMS.status, /IS LEADER.* true /s);
  await first.follow(ALARMS.hashes, (output) => cluster.checkHashes(output), {
    '<revision>': `${await cluster.revision()}`,
  });
  await rejects(async () => {
    for (let i = 0; i < 200; i++) await cluster.client(first).kv.put('large', 'x'.repeat(1e6));
  }, /database space exceeded/);
  await first.follow(ALARMS.list, /NOSPACE/);
  await first.follow(ALARMS.noSpace, () => cluster.check());

  // The alarm is raised by request, which stops writes as a real one does.
  const id = await cluster.id(third);
  await raiseCorrupt(site, first, id);
  await first.follow(ALARMS.list, /CORRUPT/);
  await first.follow(ALARMS.corrupt, (output) => cluster.checkHashes(output), {
    '<the lowest revision of endpoint status>': `${await cluster.revision()}`,
    '<id>': id,
    '<new id>': (output) => rejoin(cluster, third, output),
    '<leader>': async () => (await cluster.leader()).endpoint,
  });
}

async function raiseCorrupt(site: Site, machine: Machine, id: string): Promise<void> {
  // The JSON API takes a password, and only a certificate without a common name.
  if (site.isSecure) {
    await machine.sh(`etcdctl user add admin:secret; etcdctl user grant-role admin root
issue nameless /O=test; tls='--cacert ca.crt --cert nameless.crt --key nameless.key'
token=$(curl -fsS $tls https://${machine.endpoint}/v3/auth/authenticate -d '{"name":"admin","password":"secret"}' | grep -oP '"token":"\\K[^"]+')`);
  }
  const body = JSON.stringify({
    action: 'ACTIVATE',
    alarm: 'CORRUPT',
    memberID: `${BigInt(`0x${id}`)}`,
  });
  await machine.type(
    `curl -fsS $tls -H "Authorization: $token" http://${machine.endpoint}/v3/maintenance/alarm -d '${body}'`,
  );
}

async function replaceDamaged(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const [first, second] = cluster.members;
  await first.follow(DISKS.scrub, /(?::2379.*){3}/s);
  // A start turns RocksDB's log into tables.
  await cluster.client(first).kv.put('cold', 'COLD-VALUE');
  await second.sh('etcdctl get cold; systemctl restart etcd');
  flipBit(`${second.root}/var/lib/etcd`, /\.sst$/, 'COLD-VALUE');
  await rejects(first.sh(DISKS.scrub.text), /checksum mismatch/);
  await until('the store is repaired', async () => {
    const disk = await cluster.client(second).maintenance.diskStatus(second.endpoint);
    return disk.lastRepairMs > 0;
  });
  await cluster.check();
  await second.sh('systemctl stop etcd; rm -r /var/lib/etcd/member/wal');
  await rejects(second.sh('systemctl start etcd'));
  await second.follow(DISKS.replace, async () => {
    await second.sh('systemctl start etcd');
    await until('it is a voter', async () => {
      const { members } = await cluster.client(first).cluster.memberList();
      return members.every(({ isLearner }) => !isLearner);
    });
    await cluster.check();
  });
  await first.sh('systemctl restart etcd; systemctl stop etcd');
  flipBit(`${first.root}/var/lib/etcd`, /\.sst$/, 'COLD-VALUE');
  await first.follow(DISKS.salvage, /^lost: put of "cold" at .*^Snapshot saved/ms);
  await first.sh('systemctl start etcd');
}
