// Checks what the page says of bad disks and a failing archive while users are on, and that the
// probes and etcdctl give the same verdict.
import { deepStrictEqual, strictEqual } from 'node:assert';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import type { TestMember } from '../support/cluster-member.ts';
import { flipBit } from '../support/faulty-disk.ts';
import { ETCDCTL_BIN } from '../support/paths.ts';
import { run } from '../support/run.ts';
import { retried } from '../support/until.ts';
import { signIn } from './access-steps.ts';
import { audit, auditNarrow, type Setting, type Stage, type Steps, see } from './stage.ts';

const ROOT = { user: 'root', password: 'root' };

export const DISK_SETTING: Setting = {
  memberCount: 3,
  hasDisks: true,
  flags: ['--archive-interval=500ms'],
};

async function expectVerdict({ page }: Stage, member: TestMember, status: string) {
  const isHealthy = status === 'No alarms';
  await page.getByRole('row', { name: new RegExp(`${member.name}.*${status}`) }).waitFor();
  for (const path of ['/readyz', '/health']) await member.whenProbed(path, isHealthy ? 200 : 503);
  await retried('the verdict of etcdctl', async () => {
    const args = [`--endpoints=${member.endpoint}`, '--user=root:root', 'endpoint', 'health'];
    const { code, stderr } = await run(ETCDCTL_BIN, args);
    deepStrictEqual([code === 0, /stalled|damaged/.test(stderr)], [isHealthy, !isHealthy], stderr);
  });
}

async function asRoot<T>(member: TestMember, call: (client: Stage['client']) => Promise<T>) {
  await using client = member.connect(ROOT);
  return await call(client);
}

function banner({ page }: Stage, hasText: RegExp) {
  return page.locator('.banner').filter({ hasText });
}

export const DISK_STEPS: Steps = {
  async 'a healthy cluster has no banner, and shows its priorities'(stage) {
    const { page, url, client, members } = stage;
    await client.kv.put('cold', 'COLD-VALUE');
    await client.auth.userAdd('root', 'root');
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
    await page.goto(url);
    await signIn(page, 'root');
    await page.getByRole('row', { name: /infra2.*Priority 2/ }).waitFor();
    await expectVerdict(stage, members[1], 'No alarms');
    strictEqual(await page.locator('.banner').count(), 0);
  },
  async 'a hung disk is red, and no other member may fail'(stage) {
    const { page, members } = stage;
    const release = members[1].disk.hang('pool');
    await asRoot(members[0], ({ kv }) =>
      retried('a stall', async () => {
        await Promise.all(Array.from({ length: 20 }, () => kv.put('burst', 'x')));
        if (!members[1].log.includes('the disk is stalled')) throw new Error('not yet');
      }),
    );
    await expectVerdict(stage, members[1], 'Disk stalled');
    await expectVerdict(stage, members[0], 'No alarms');
    await banner(stage, /No other member may fail.*infra1: Its disk has not responded/s).waitFor();
    await audit(page, 'hung-disk');
    await auditNarrow(page, 'hung-disk');
    release();
    await expectVerdict(stage, members[1], 'No alarms');
    await page.locator('.banner').waitFor({ state: 'detached' });
  },
  async 'a repair shows while it runs, and afterwards'(stage) {
    const { page, cluster, members } = stage;
    const [, damaged] = members;
    // A start turns RocksDB's log into tables.
    await damaged.stop();
    await cluster.restart(damaged);
    await damaged.stop();
    flipBit(damaged.dataDir, /\.sst$/, 'COLD-VALUE');
    const repairing = page.getByRole('row', { name: /infra1.*Down for repair/ });
    // Slow syncs make the repair last until the page has asked.
    damaged.disk.slowSyncs(1000);
    await cluster.launch(damaged);
    await repairing.waitFor({ timeout: 120_000 });
    await damaged.whenProbed('/readyz', 503);
    await banner(stage, /No other member may fail.*infra1: It is replacing.*checksum/s).waitFor();
    await auditNarrow(page, 'repair');
    damaged.disk.heal();
    await expectVerdict(stage, damaged, 'No alarms');
    await see(page, 'Repaired at');
  },
  async 'a failing archive has a banner until it works'(stage) {
    const { page, cluster, members } = stage;
    const archive = `${cluster.root}/archive`;
    await retried('a file in place of the archive', async () => {
      rmSync(`${archive}.away`, { recursive: true, force: true });
      renameSync(archive, `${archive}.away`);
      writeFileSync(archive, '');
    });
    await asRoot(members[0], ({ kv }) => kv.put('unarchived', ''));
    const failing = banner(stage, /The archive is failing.*infra\d: it cannot write/s);
    await failing.waitFor();
    await auditNarrow(page, 'archive');
    rmSync(archive);
    renameSync(`${archive}.away`, archive);
    await failing.waitFor({ state: 'detached', timeout: 120_000 });
  },
};
