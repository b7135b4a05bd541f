// Takes a member with a large store of Pods through its life, and prints a row for each step.

import { readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '../../lib/base/assert.ts';
import { printLine } from '../../lib/process/output.ts';
import { createRangeRequest, encodeRangeRequest } from '../../lib/proto/gen/rpc.ts';
import type { TestCluster } from '../../test/support/cluster.ts';
import type { TestMember } from '../../test/support/cluster-member.ts';
import { ETCDCTL_BIN, ETCDUTL_BIN } from '../../test/support/paths.ts';
import { mustRun, run } from '../../test/support/run.ts';
import { until } from '../../test/support/until.ts';
import { Connection } from '../load/connection.ts';
import { usageOf, writtenBytesOf } from '../load/process-usage.ts';
import { Path } from '../load/task.ts';
import { PodWriters, type Written } from './pod-writers.ts';

const PUTS_PER_SECOND = 500;
const QUIET_MS = 10_000;
const LONG = { timeoutMs: 3_600_000 };

const gb = (bytes: number): string => `${(bytes / 1e9).toFixed(2)} GB`;

export class LargeStore {
  /** The most that any member has had in any step. */
  peakBytes = 0;
  readonly #cluster: TestCluster;
  readonly #member: TestMember;
  readonly #writers: PodWriters;

  constructor(cluster: TestCluster, liveBytes: number) {
    this.#cluster = cluster;
    this.#member = cluster.member('a');
    this.#writers = new PodWriters(this.#member.endpoint, liveBytes);
    printLine(`${this.#writers.count} Pods of ${this.#writers.pods.value(0).length} bytes`);
  }

  async fill(): Promise<void> {
    await this.#step('create', () => this.#writers.create());
  }

  async cycle(afterMs: number): Promise<void> {
    const { kv } = this.#member.client;
    await this.#step('as many updates', () => this.#writers.churn());
    await this.#sizes('with history');
    await this.#beside('nothing else', () => sleep(QUIET_MS));
    const revision = await revisionOf(this.#member);
    await this.#beside('compaction', () => kv.compact(revision, { physical: true, ...LONG }));
    await this.#beside('the time after it', () => sleep(afterMs));
    await this.#sizes('compacted');
  }

  async defragment(): Promise<void> {
    await this.#step('defragmentation', () => this.#etcdctl('defrag'));
    await this.#sizes('defragmented');
  }

  async verify(): Promise<void> {
    await this.#step('HashKV', () => this.#etcdctl('endpoint', 'hashkv'));
    await this.#step('scrub', () => this.#etcdctl('scrub'));
  }

  async restart(): Promise<void> {
    const revision = await revisionOf(this.#member);
    await this.#member.kill();
    await this.#step('start after kill -9', async () => {
      await this.#cluster.launch(this.#member);
      await whenAt(this.#member, revision);
    });
  }

  /** As an API server does when it starts. */
  async list(): Promise<void> {
    const connection = await Connection.open(this.#member.endpoint);
    const pods = { key: Buffer.from('/registry/pods/'), rangeEnd: Buffer.from('/registry/pods0') };
    const before = usageOf([this.#member.process.pid]);
    let sizeBytes = 0;
    const listing = (): Promise<void> =>
      new Promise((resolve, reject) => {
        connection.unary(Path.rangeStream, encodeRangeRequest(createRangeRequest(pods)), {
          onMessage: (_bytes, start, end) => {
            sizeBytes += end - start;
          },
          onEnd: (status, text) => (status === 0 ? resolve() : reject(new Error(text))),
        });
      });
    await this.#step('a list of all Pods', listing).finally(() => connection.close());
    const expectedBytes = this.#writers.count * this.#writers.pods.value(0).length;
    // The Pods differ a little in size.
    assert(sizeBytes > 0.95 * expectedBytes, 'the list is as large as the Pods');
    const seconds = usageOf([this.#member.process.pid]).cpuSeconds - before.cpuSeconds;
    printLine(`  ${gb(sizeBytes)} took ${seconds.toFixed(1)} s of processor time`);
  }

  /** `isBusy`: as many updates as there are Pods come first, faster than the learner takes them. */
  async join(isBusy: boolean = false): Promise<void> {
    const learner = await this.#cluster.create({ name: 'learner' });
    const all = this.#cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`);
    const { cluster } = this.#member.client;
    const added = await until('member add', () =>
      cluster.memberAdd([learner.peerUrl], { isLearner: true }),
    );
    await this.#beside('a learner joins', async () => {
      await learner.launch(all.join(), 'existing');
      if (isBusy) await this.#writers.churn();
      await whenAt(learner, await revisionOf(this.#member));
      await whenAt(learner, await revisionOf(this.#member));
    });
    const snapshots = learner.log.match(/"receiving database snapshot"/g)?.length ?? 0;
    const written = gb(writtenBytesOf([learner.process.pid]));
    printLine(`  the learner got ${snapshots} snapshots, and wrote ${written}`);
    const lastRevision = await revisionOf(this.#member);
    await this.#step('its last entries', () => whenAt(learner, lastRevision));
    await this.#step('hashes of all', () => this.#cluster.compareHashes());
    await cluster.memberRemove(added.member?.id ?? 0n);
    await this.#cluster.remove(learner);
  }

  /** The member's data makes way for its restored copy. `etcdutl` may be Go's. */
  async backUpAndRestore(etcdutl: string = ETCDUTL_BIN): Promise<void> {
    const member = this.#member;
    const file = join(this.#cluster.root, 'backup.db');
    const revision = await revisionOf(member);
    const hash = async (): Promise<number> =>
      (await member.client.maintenance.hashKv(member.url, revision, LONG)).hash;
    const before = await hash();
    await this.#step('snapshot save', () => this.#etcdctl('snapshot', 'save', file));
    printLine(`  the snapshot has ${gb(statSync(file).size)}`);
    await member.kill();
    member.wipe();
    const place = [
      `--data-dir=${member.dataDir}`,
      '--name=a',
      `--initial-cluster=a=${member.peerUrl}`,
    ];
    const peer = `--initial-advertise-peer-urls=${member.peerUrl}`;
    await this.#step('snapshot restore', () =>
      mustRun(etcdutl, ['snapshot', 'restore', file, ...place, peer], LONG),
    );
    rmSync(file);
    await this.#step('first start on it', async () => {
      await this.#cluster.launch(member);
      await whenAt(member, revision);
    });
    assert((await hash()) === before, 'the restored store has the hash of the saved one');
    rmSync(join(member.dataDir, 'member/snap/db.imported'), { force: true });
    await this.#sizes('restored');
  }

  #etcdctl(...args: readonly string[]): Promise<unknown> {
    const flags = [`--endpoints=${this.#member.url}`, '--command-timeout=1h'];
    return mustRun(ETCDCTL_BIN, [...flags, ...args], LONG);
  }

  #beside(name: string, task: () => Promise<unknown>): Promise<void> {
    return this.#step(name, () => this.#writers.beside(task, PUTS_PER_SECOND));
  }

  /** Memory is the most that a member had, without the page cache. */
  async #step(name: string, task: () => Promise<unknown>): Promise<void> {
    let peakBytes = 0;
    const look = (): void => {
      for (const member of this.#cluster.running) peakBytes = Math.max(peakBytes, memoryOf(member));
    };
    const timer = setInterval(look, 100);
    const startMs = performance.now();
    const result = await task().finally(() => clearInterval(timer));
    look();
    this.peakBytes = Math.max(this.peakBytes, peakBytes);
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const memory = `${Math.round(peakBytes / 2 ** 20)} MiB`;
    printLine(
      `${name.padEnd(22)}${seconds.padStart(7)} s${memory.padStart(10)}  ${writersText(result)}`,
    );
  }

  async #sizes(name: string): Promise<void> {
    const { dbSize, dbSizeInUse } = await this.#member.client.maintenance.status(LONG);
    // It fails if RocksDB deletes a file meanwhile, and still prints the sum.
    const diskBytes = Number.parseInt((await run('du', ['-sB1', this.#member.dataDir])).stdout, 10);
    const written = writtenBytesOf([this.#member.process.pid]);
    const sizes = `disk ${gb(diskBytes)}, dbSize ${gb(dbSize)}, in use ${gb(dbSizeInUse)}`;
    printLine(`  ${name}: ${sizes}, written by this process ${gb(written)}`);
  }
}

function writersText(result: unknown): string {
  if (typeof result !== 'object' || result === null || !('p99Ms' in result)) return '';
  const { perSecond, p99Ms, longestMs } = result as Written;
  return `${perSecond.toFixed(0)} puts/s, p99 ${p99Ms.toFixed(1)} ms, longest ${longestMs.toFixed(0)} ms`;
}

function memoryOf(member: TestMember): number {
  try {
    const status = readFileSync(`/proc/${member.process.pid}/status`, 'latin1');
    return 1024 * Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0);
  } catch {
    // It has just exited, which fails the step.
    return 0;
  }
}

async function revisionOf(member: TestMember): Promise<number> {
  return (await member.client.maintenance.status(LONG)).header?.revision ?? 0;
}

async function whenAt(member: TestMember, revision: number): Promise<void> {
  const isThere = async (): Promise<boolean> =>
    !member.isRunning || ((await member.status()).header?.revision ?? 0) >= revision;
  await until(`${member.name} at revision ${revision}`, isThere, LONG.timeoutMs);
  assert(member.isRunning, `${member.name} has exited`);
}
