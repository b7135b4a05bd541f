// The programs that the operator runs under the limit of a member, each in a cgroup with that
// limit, and the verification of the archive in the member's own.

import { ok, strictEqual } from 'node:assert';
import { createCipheriv } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { putOp } from '../../../client/index.ts';
import { Cgroup } from '../../support/cgroup.ts';
import { TestCluster } from '../../support/cluster.ts';
import type { TestMember } from '../../support/cluster-member.ts';
import { ROOT } from '../../support/paths.ts';
import { mustRun } from '../../support/run.ts';
import { delay } from '../../support/until.ts';
import type { Site } from './limited-member.ts';

/** For each GiB of the suite's store. The large ones alone exceed the limit. */
const LARGE_VALUES = 250;
const SMALL_VALUES = 100_000;
const LOGGED_VALUES = 60;
const TIMEOUT_MS = 300_000;
const NOISE = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(
  Buffer.alloc(1_400_000),
);

/** Returns the peak of each program. */
export function runTools(
  { limitBytes, archive, credentials }: Site,
  storeBytes: number,
): Promise<string> {
  const scale = storeBytes / 2 ** 30;
  const options = { size: 1, memoryLimitBytes: limitBytes, env: credentials };
  return TestCluster.run(options, async (cluster) => {
    const member = cluster.member('a');
    await fill(member, scale);
    await member.stop();
    const own = { ...archive, 'archive-url': `${archive['archive-url']}/tools` };
    for (const [name, value] of Object.entries(own)) member.addFlag(`--${name}=${value}`);
    member.addFlag('--archive-interval=1s');
    await cluster.restart(member);
    const peaks = [await peakOf('verification', member.cgroup, () => whenVerified(member))];
    for (let n = 0; n < scale * LOGGED_VALUES; n++, await delay(200)) await putLarge(member, n);
    const { hash } = await member.client.maintenance.hashKv(member.url, 0);

    const volume = join(cluster.root, 'volume');
    const tool = async (
      name: string,
      args: readonly string[],
      program = 'etcd-ts-backup',
    ): Promise<string> => {
      mkdirSync(volume);
      const cgroup = new Cgroup('tool', limitBytes);
      const [shell = '', ...argv] = [...cgroup.prefix, join(ROOT, 'bin', program), ...args];
      const env = { ...process.env, ...credentials };
      let report = '';
      try {
        const work = async () => {
          report = await mustRun(shell, argv, { env, timeoutMs: TIMEOUT_MS });
        };
        peaks.push(await peakOf(name, cgroup, work));
        return report;
      } finally {
        cgroup.remove();
        rmSync(volume, { recursive: true });
      }
    };
    const [bucket, recipient, identity] = toolFlags(own);
    const restore = ['restore', ...bucket, identity, `--directory=${volume}`, '--member=m'];
    restore.push(`--peer-url=${member.peerUrl}`, '--initial-cluster-token=t', '--bump-revision=0');
    const source = `--endpoints=${member.url}`;
    await tool('check', ['check-source', source, `--peer-urls=${member.peerUrl}`]);
    const save = ['save', 'saved', ...bucket, recipient, source, `--scratch=${volume}`];
    const saved = JSON.parse(await tool('backup', save));
    strictEqual(saved.hash, hash);
    await member.stop();
    strictEqual(member.cgroup.oomKills, 0, 'OOM kills');
    strictEqual(JSON.parse(await tool('restore', [...restore, saved.name])).hash, hash);
    strictEqual(JSON.parse(await tool('replay', [...restore, '--to-time=latest'])).hash, hash);
    const swap = ['swap-back', `--data-dir=${member.dataDir}`];
    const swapped = await tool('swap-back', swap, 'etcdutl');
    ok(swapped.includes('is ready for Go etcd'), swapped);
    return peaks.join(', ');
  });
}

/** The member's flags of the archive, as the tool spells them. */
function toolFlags(archive: Site['archive']): readonly [readonly string[], string, string] {
  const flags = Object.entries(archive).map(
    ([name, value]) =>
      `--${name.replace('archive-url', 'bucket').replace('archive-', '')}=${value}`,
  );
  const find = (start: string) => flags.find((flag) => flag.startsWith(start)) ?? '';
  const bucket = flags.filter((flag) => !flag.startsWith('--age-'));
  return [bucket, find('--age-recipient'), find('--age-identity')];
}

async function fill(member: TestMember, scale: number): Promise<void> {
  const { kv } = member.client;
  for (let n = 0; n < scale * LARGE_VALUES; n++) await putLarge(member, n);
  for (let first = 0; first < scale * SMALL_VALUES; first += 100) {
    const keys = Array.from({ length: 100 }, (_, i) => `/small/${first + i}`);
    await kv.txn({ success: keys.map((key, i) => putOp(key, NOISE.subarray(i, i + 200))) });
  }
  await kv.compact((await kv.put('/mark', '')).header?.revision ?? 0, { physical: true });
}

function putLarge({ client }: TestMember, n: number): Promise<unknown> {
  return client.kv.put(`/large/${n}`, NOISE.subarray(n), { timeoutMs: TIMEOUT_MS });
}

/** A verification that is put off is a failure here. */
async function whenVerified(member: TestMember): Promise<void> {
  const verdict = /.*(?:verified|failed to verify) a base.*/;
  for (const endMs = Date.now() + TIMEOUT_MS; !verdict.test(member.log); await delay(200)) {
    ok(Date.now() < endMs && member.isRunning, 'the archive is verified');
  }
  const [line = ''] = verdict.exec(member.log) ?? [];
  ok(line.includes('verified a base'), line);
}

async function peakOf(name: string, cgroup: Cgroup, work: () => Promise<void>): Promise<string> {
  let peakBytes = 0;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, cgroup.usedBytes);
  }, 20);
  await work().finally(() => clearInterval(sampler));
  return `${name} ${Math.round(peakBytes / 2 ** 20)} MiB`;
}
