// Users, tenants and the audit log: docs/users.md and docs/shared-clusters.md.

import { deepStrictEqual, doesNotMatch, match, rejects, strictEqual } from 'node:assert';
import { block, inline } from '../blocks.ts';
import { Cluster } from '../cluster.ts';
import type { Procedure, Site } from '../site.ts';

const AUTH = {
  jwt: block('docs/users.md', '--auth-token'),
  enable: block('docs/users.md', 'auth enable'),
  grant: block('docs/users.md', 'role add web'),
  revoke: block('docs/users.md', 'role delete web'),
  noPassword: block('docs/users.md', '--no-password'),
  disable: block('docs/users.md', 'auth disable'),
};
const RESET = block('docs/users.md', 'reset-password');
const SHARED = 'docs/shared-clusters.md';
const TENANTS = {
  add: block(SHARED, 'role add shop'),
  usage: block(SHARED, 'top users'),
  top: block('docs/top.md', 'top keys'),
  removeQuotas: inline(SHARED, 'quota remove'),
};
const AUDIT = {
  start: block('docs/audit.md', '--audit-log-path'),
  policy: block('docs/audit.md', 'whenFull'),
  line: block('docs/audit.md', '"via"'),
};

export const USERS: readonly Procedure[] = [
  { name: 'users', blocks: AUTH, run: users },
  { name: 'tenants', isCluster: true, blocks: TENANTS, run: tenants },
  { name: 'lost-password', blocks: { RESET }, run: lostPassword },
  { name: 'audit', blocks: AUDIT, run: audit },
];

async function users(site: Site): Promise<void> {
  const machine = await site.machine(1);
  await machine.sh(
    'cd /etc/etcd; openssl genrsa -out jwt.key; openssl rsa -in jwt.key -pubout -out jwt.pub; cd',
  );
  await machine.follow(AUTH.jwt, /ready to serve/);
  await machine.follow(AUTH.enable, /Authentication Status: true/);
  match(
    await machine.sh(
      `curl -s 127.0.0.1:2379/v3/auth/authenticate -d '{"name":"root","password":"secret"}'`,
    ),
    /"token":"eyJ/,
  );
  await machine.follow(AUTH.grant, () =>
    rejects(
      machine.sh('ETCDCTL_USER=ada:lovelace etcdctl put /shared/motd x'),
      /permission denied/,
    ),
  );
  const prints = (command: string, text: string) => async () =>
    strictEqual(await machine.sh(command), text);
  await machine.follow(AUTH.revoke, prints('etcdctl user list', 'root\n'));
  await machine.follow(AUTH.noPassword, prints('etcdctl user list', 'backup\nroot\n'));
  await machine.follow(
    AUTH.disable,
    prints('unset ETCDCTL_USER; etcdctl get /web/color', '/web/color\ngreen\n'),
  );
}

async function lostPassword(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const [first, second] = cluster.members;
  const login = (password: string) =>
    second.sh(`(unset ETCDCTL_USER; etcdctl --user root:${password} user list)`);
  await cluster.stopWriting();
  await first.sh('etcdctl user add root:secret; etcdctl auth enable; NEW_PASSWORD=another');
  await first.follow(RESET, () => login('another'));
  await rejects(login('secret'), /authentication failed/);
}

async function tenants(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const { first } = cluster;
  // The service's sandbox must allow the page's audit log.
  await first.save(AUDIT.policy, '/etc/etcd/audit.yaml');
  await first.sh(
    'cat >> /etc/default/etcd; systemctl restart etcd',
    'ETCD_AUDIT_LOG_PATH=/var/log/etcd/audit.log\nETCD_AUDIT_POLICY_FILE=/etc/etcd/audit.yaml\n',
  );
  await first.follow(TENANTS.add, async () => {
    await first.sh('etcdctl --user shop:change-me put /shop/a 1');
    if (site.isSecure)
      await rejects(first.sh('etcdctl --user shop:change-me put /a 1'), /permission denied/);
  });
  await first.follow(TENANTS.usage, /\/shop\/.*shop.*500/s);
  await first.sh('etcdctl put /registry/pods/default/a 1');
  await first.follow(TENANTS.top, /written\/.*\/registry\/pods\//s);
  await first.follow(TENANTS.removeQuotas, async () =>
    doesNotMatch(await first.sh('etcdctl quota list'), /shop/),
  );
  await first.sh('grep -q written/ /var/log/etcd/audit.log');
  await cluster.check();
}

async function audit(site: Site): Promise<void> {
  const machine = await site.machine(1);
  await machine.save(AUDIT.policy, '/etc/etcd/audit.yaml');
  await machine.follow(AUDIT.start, /ready to serve/);
  await machine.sh(`for user in root monitor shop; do etcdctl user add $user:x; etcdctl user grant-role $user root; done
etcdctl auth enable; etcdctl --user monitor:x put /quiet 1
ETCDCTL_USER=shop:x; etcdctl get /public; etcdctl get /secrets/a; etcdctl put /shop/a 1; systemctl stop etcd`);
  const log = await machine.sh('cat /var/log/etcd/audit.log');
  const lines = log
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  deepStrictEqual(
    lines.flatMap(({ key }) => key ?? []),
    ['/secrets/a', '/shop/a'],
  );
  const { time, address, revision } = lines.at(-1);
  deepStrictEqual(lines.at(-1), { ...JSON.parse(AUDIT.line.text), time, address, revision });
  site.followed.add(AUDIT.line);
}
