// Encrypted snapshots and an encrypted archive: docs/encryption.md.
import { match, rejects } from 'node:assert';
import { until } from '../../support/until.ts';
import { block } from '../blocks.ts';
import type { Procedure } from '../site.ts';

const PAGE = 'docs/encryption.md';
const blocks = {
  keys: block(PAGE, 'age-keygen -o'),
  snapshot: block(PAGE, 'etcd-ts-backup save'),
  hourly: block(PAGE, 'ExecStartPost'),
  byHand: block(PAGE, 'age -d'),
  start: block(PAGE, '--archive-url'),
  restore: block(PAGE, 'archive status'),
};

export const ENCRYPTION: Procedure = {
  name: 'encryption',
  blocks,
  run: async (site) => {
    const machine = await site.machine(1);
    const find = (paths: string) => machine.sh(`grep -r known-value ${paths}`);
    await machine.follow(blocks.keys, /Public key: age1/);
    await machine.follow(blocks.start, () => machine.sh('etcdctl put a known-value'));
    await machine.follow(blocks.snapshot, () => find('restored'));
    await machine.follow(blocks.byHand, () => find('restored-by-hand'));
    await machine.save(blocks.hourly);
    await machine.sh(`cp recipients.txt /etc/etcd; mkdir -p /var/backups
touch /etc/default/etcd-backup; touch -d '25 hours ago' /var/backups/etcd-1.db.age
systemctl start etcd-backup; test ! -e /var/backups/etcd-1.db.age
etcdutl snapshot status /var/backups/etcd-*.db.age --age-identity-file offline.key`);
    await until('the put is archived', async () =>
      (
        await machine.sh('etcdutl archive verify --archive archive --age-identity-file offline.key')
      ).includes('revision 2,'),
    );
    match(
      await machine.follow(blocks.restore, () => find('restored-from-archive')),
      /key +age1\w+ or age1\w+ until the end/,
    );
    await rejects(find('archive backup.db.age /var/backups'));
  },
};
