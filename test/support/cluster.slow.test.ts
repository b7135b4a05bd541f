// Each option of TestCluster has the effect that it promises. A failure means that checks which
// rely on the option pass without testing anything.
import { expect, it } from 'vitest';
import { EtcdClient, readTlsFiles } from '../../client/index.ts';
import { TestCluster } from './cluster.ts';
import { TLS_FILES } from './cluster-member.ts';
import { builtRelease, debianEtcd } from './releases.ts';
import { retried, until, withTimeout } from './until.ts';

// The first build takes minutes on a busy machine, which must not count towards a test's limit.
await Promise.all([builtRelease('0.7.0'), debianEtcd()]);

const isRoot = process.getuid?.() === 0;

it.each(['ours', 'etcd', '0.7.0'] as const)('slows, hangs and fails the disk of %s', (kind) =>
  TestCluster.run({ size: 1, kind, hasFaultyDisk: true, isSupervised: true }, async (cluster) => {
    const { disk, client, exits } = cluster.member('a');
    disk.slowSyncs(400);
    const startMs = performance.now();
    await client.kv.put('k', 'slow');
    expect(performance.now() - startMs).toBeGreaterThan(390);
    disk.heal();

    const release = disk.hang();
    const held = client.kv.put('k', 'held');
    expect(await withTimeout(held, 500)).toBeUndefined();
    release();
    await held;

    disk.fail('sync', 1);
    await retried('a write', () => client.kv.put('k', 'failed', { timeoutMs: 1000 }));
    await until('an exit', () => exits.length === 1);
    await retried('a write after the restart', () => client.kv.put('k', 'v', { timeoutMs: 1000 }));
    expect(disk.injectedErrors).toBe(1);
  }),
);

it('requires a certificate and a user', () =>
  TestCluster.run({ size: 3, hasTls: true, users: { root: 'secret' } }, async (cluster) => {
    await cluster.anyClient().kv.put('k', 'v');
    await cluster.compareHashes();
    const endpoints = [cluster.member('b').url];
    const put = async (files) => {
      const client = new EtcdClient({ endpoints, tls: readTlsFiles(files) });
      await client.kv.put('k', 'v', { timeoutMs: 2000 }).finally(() => client.close());
    };
    await expect(put({ ca: TLS_FILES.ca })).rejects.toThrow();
    await expect(put(TLS_FILES)).rejects.toThrow(/permission denied/);
  }));

it.runIf(isRoot)('limits memory and space', () =>
  TestCluster.run({ size: 1, memoryLimitBytes: 2 ** 28, volumeBytes: 2 ** 30 }, async (cluster) => {
    const member = cluster.member('a');
    expect(member.cgroup.usedBytes).toBeGreaterThan(10 * 2 ** 20);
    member.volume.leaveFree(0);
    const fill = async () => {
      for (let i = 0; i < 100; i++) {
        await member.client.kv.put(`k${i}`, 'v'.repeat(1e6), { timeoutMs: 5000 });
      }
    };
    await expect(fill()).rejects.toThrow();
    expect(member.log).toMatch(/space/i);
  }),
);
