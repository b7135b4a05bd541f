// The shipped unit and the manual's timer under a real systemd. The three machines are containers
// of kind's node image, with this checkout as /opt/etcd-ts.
import assert from 'node:assert/strict';
import { block, commandsOf } from '../docs/blocks.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { checkBadDisk, FAULT_MOUNT, FAULT_SETTINGS } from './bad-disk.ts';
import { check } from './check.ts';
import { NAME, NODE_IMAGE, quoted, sh, shIn, withContainers } from './shell.ts';

const OWN = `${NAME}-systemd`;
const MACHINES = [1, 2, 3].map((number) => `${OWN}-${number}`);
const [FIRST, ...OTHERS] = MACHINES;
const SERVICE = commandsOf(block('docs/install.md', 'useradd'));

const first = (text: string) => shIn(FIRST, text);
const show = (property: string, unit = 'etcd') =>
  first(`systemctl show --value -p ${property} ${unit}`);
const log = () => first('journalctl --sync; journalctl -u etcd -o cat');
const becomes = (property: string, value: string) =>
  until(`${property}=${value}`, async () => (await show(property)) === value);

export async function runSystemd(tally: Tally): Promise<void> {
  await withContainers(OWN, async () => {
    if (!(await check(tally, 'three machines follow install.md', install))) return;
    if (!(await check(tally, 'the unit is active only once a majority serves', start))) return;
    // Before the bulk writes: a compaction of RocksDB could replace the damaged table.
    await checkBadDisk(tally, {
      container: FIRST,
      restart: () => first('systemctl restart etcd'),
      log,
      state: () => show('MainPID,ActiveState,NRestarts'),
      exitCode: async () => /stall-timeout; exiting.*?status=(\d+)/s.exec(await log())?.[1],
    });
    await check(tally, 'a killed member is restarted, and a stopped one is not', killAndStop);
    await check(tally, 'the member sizes itself for MemoryMax, and keeps to it', memoryMax);
    await check(tally, "the manual's archive and audit paths are writable", archiveAndAudit);
    await check(tally, 'the timer takes a backup', backup);
    await check(tally, 'a removed member stays down', removed);
  });
}

async function install(): Promise<void> {
  // Node.js needs libatomic, which the node image lacks.
  await sh(`docker network create ${OWN}
    atomic=$(ldd ${quoted(process.execPath)} | awk '/libatomic/ { print $3 }')
    for name in ${MACHINES.join(' ')}; do
      docker run -dt --name $name --hostname $name --network ${OWN} --privileged \
        --cgroupns private --tmpfs /tmp --tmpfs /run -v /var -v ${OWN}:/mnt ${FAULT_MOUNT} \
        \${atomic:+-v "$atomic:/usr/lib/libatomic.so.1:ro"} \
        -v "$PWD:/opt/etcd-ts:ro" -v ${quoted(process.execPath)}:/usr/local/bin/node:ro ${NODE_IMAGE}
    done`);
  const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
  const addresses = (await sh(`docker inspect -f '${format}' ${MACHINES.join(' ')}`)).split('\n');
  const peers = addresses.map((address, index) => `infra${index + 1}=http://${address}:2380`);
  // The suite `manual` runs the first two commands, which clone and build.
  const links = commandsOf(block('docs/install.md', 'git clone')).slice(2);
  for (const [index, machine] of MACHINES.entries()) {
    await until('systemd', () => shIn(machine, 'systemctl is-active multi-user.target'));
    await shIn(
      machine,
      `cd /opt/etcd-ts
      ${[...links, ...SERVICE.slice(0, -1)].join('\n')}
      sed -i -e 's/infra1/infra${index + 1}/; s/10.0.0.1/${addresses[index]}/' \
        -e 's#CLUSTER=.*#CLUSTER=${peers}#' /etc/default/etcd
      printf '%s\\n' ${FAULT_SETTINGS.join(' ')} >>/etc/default/etcd`,
    );
  }
}

async function start(): Promise<void> {
  const enable = SERVICE.at(-1) ?? '';
  const startOthers = async (): Promise<void> => {
    await until('an election', async () => (await log()).includes('starting a new election'));
    assert.equal(await show('ActiveState'), 'activating');
    await Promise.all(OTHERS.map((machine) => shIn(machine, enable)));
  };
  await Promise.all([first(enable), startOthers()]);
  await first('etcdctl put greeting hello');
}

async function killAndStop(): Promise<void> {
  await becomes('ActiveState', 'active');
  const restarts = Number(await show('NRestarts'));
  await first('systemctl kill --signal KILL etcd');
  await becomes('NRestarts', `${restarts + 1}`);
  await becomes('ActiveState', 'active');
  await first('systemctl stop etcd');
  assert.deepEqual([await show('ActiveState'), await show('Result')], ['inactive', 'success']);
  assert.match((await log()).split('starting an etcd server').at(-1), /closed etcd server/);
  assert.equal(await first('systemctl start etcd; etcdctl get greeting'), 'greeting\nhello');
}

async function memoryMax(): Promise<void> {
  await first(block('docs/install.md', 'MemoryMax').text.replace(/=\w+/, '=256M'));
  assert.match(await log(), /sized caches.*"memory-limit-bytes":268435456/);
  const before = await show('MainPID');
  await first(`value=$(head -c 1000000 /dev/urandom | base64 -w0)
    printf '{"key":"YmlnCg==","value":"%s"}' $value >/tmp/put
    curl -fsS --fail-early 'http://127.0.0.1:2379/v3/kv/put?[1-300]' -d @/tmp/put >/dev/null
    etcdctl compact --physical $(etcdctl get x -w fields | sed -n 's/^"Revision" : //p')`);
  assert.equal(await show('MainPID'), before);
}

async function archiveAndAudit(): Promise<void> {
  const path = block('docs/audit.md', '--audit-log-path').text.split(' ')[2];
  await first(`echo ETCD_AUDIT_LOG_PATH=${path} >>/etc/default/etcd`);
  const { text } = block('docs/archive.md', 'ReadWritePaths');
  for (const machine of MACHINES) await shIn(machine, text);
  // An earlier write would be in the first base, and in no segment.
  await until('a base', () => first('find /mnt/archive -name "*.db" | grep .'));
  await until('a write', () => first('etcdctl put audited yes'));
  await until('the audit line', () => first(`grep audited ${path}`));
  await until('a segment', () => first('find /mnt/archive -name "*.log" | grep .'));
}

async function backup(): Promise<void> {
  for (const unit of ['service', 'timer']) {
    const path = `/etc/systemd/system/etcd-backup.${unit}`;
    await first(`echo ${quoted(block('docs/backup.md', `# ${path}`).text)} >${path}`);
  }
  await first(`echo ETCDCTL_ENDPOINTS=http://127.0.0.1:2379 >/etc/default/etcd-backup
    ${block('docs/backup.md', 'enable --now').text}`);
  assert.match(await show('NextElapseUSecRealtime', 'etcd-backup.timer'), /:00:00/);
  // The next full hour is too far away.
  await first(`rm /var/backups/etcd-??.db
    sed -i 's/^OnCalendar=.*/OnActiveSec=1\\nAccuracySec=1/' /etc/systemd/system/etcd-backup.timer
    systemctl daemon-reload && systemctl restart etcd-backup.timer`);
  await until('a snapshot', () => first('ls /var/backups/etcd-??.db'));
  const status = await first('etcdutl snapshot status /var/backups/etcd-??.db -w json');
  assert.ok(JSON.parse(status).revision > 1, status);
}

async function removed(): Promise<void> {
  await becomes('ActiveState', 'active');
  const remove = 'etcdctl member remove $(etcdctl member list | grep infra1 | cut -d, -f1)';
  await until('the removal', () => shIn(OTHERS[0], remove));
  await becomes('ActiveState', 'inactive');
  assert.equal(await show('Result'), 'success');
}
