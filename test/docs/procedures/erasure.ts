// Erasing a value: docs/erase.md.
import { deepStrictEqual, ok } from 'node:assert';
import { createHash } from 'node:crypto';
import { until } from '../../support/until.ts';
import { block } from '../blocks.ts';
import { Cluster } from '../cluster.ts';
import type { Machine } from '../machine.ts';
import type { Procedure, Site } from '../site.ts';

const PAGE = 'docs/erase.md';
const BLOCKS = {
  archive: block('docs/archive.md', 'file:///mnt/archive'),
  online: block(PAGE, 'etcdctl defrag'),
  aside: block(PAGE, 'rocks/aside'),
  newArchive: block(PAGE, 'ETCD_ARCHIVE_URL'),
  oldArchive: block(PAGE, 'archive verify'),
};
/** It does not compress, so that it would be found in any file. */
const SECRET = createHash('sha512').update('secret').digest('base64url');

export const ERASURE: Procedure = { name: 'erase', isCluster: true, blocks: BLOCKS, run: erase };

/** The folders below a path that have the secret in a file. */
async function holders(machine: Machine, path: string): Promise<string[]> {
  const files = await machine.sh(`grep -rlaF -e ${SECRET} ${path} || true`);
  return [...new Set(files.match(/member\/\w+(\/aside)?|\/mnt\/archive/g))].sort();
}

async function erase(site: Site): Promise<void> {
  const cluster = await Cluster.start(site);
  const { first, members } = cluster;
  for (const machine of members) await machine.follow(BLOCKS.archive, () => cluster.check());
  await cluster.client(first).kv.put('/secrets/leaked', SECRET);
  await until('the archive has it', async () => (await holders(first, '/mnt/archive')).length > 0);
  for (const machine of members) {
    // As a repair leaves its damaged files.
    await machine.sh(`cd /var/lib/etcd/member; mkdir -p rocks/aside; cp rocks/0*/*.log rocks/aside
for file in wal/*.wal; do cp "$file" "$file.broken"; done`);
    // The leader has further copies while it makes and verifies the archive's first base.
    await until('only the store and the log have it', async () => {
      const found = await holders(machine, '/var/lib/etcd');
      deepStrictEqual(found, ['member/rocks', 'member/rocks/aside', 'member/wal']);
      return true;
    });
  }
  await first.follow(BLOCKS.online, () => cluster.check());
  for (const machine of members) {
    await machine.follow(BLOCKS.aside, async () => {
      // The leader may be verifying a base of the old archive, until it gets the new one.
      const left = (await holders(machine, '/var/lib/etcd')).filter((at) => at !== 'member/verify');
      deepStrictEqual(left, []);
    });
  }
  for (const machine of members) {
    await machine.follow(BLOCKS.newArchive, async () => {
      await cluster.check();
      deepStrictEqual(await holders(machine, '/var/lib/etcd'), []);
    });
  }
  await until('a base in the new folder', () =>
    first.sh('etcdutl archive status --archive /mnt/archive/new'),
  );
  await first.follow(BLOCKS.oldArchive, async () => {
    deepStrictEqual(await holders(first, '/mnt/archive'), []);
    ok(await first.sh('etcdutl archive verify --archive /mnt/archive/new'));
  });
}
