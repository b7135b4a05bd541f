// Goal: with --corrupt-auto-recover a member whose store was changed behind its back has the data
// of the quorum again, while clients write, and a leader's own data or a cluster without an equal
// quorum is left to people. Method: simulated members with the checks that real ones run; stores
// are changed while their members are down. A failure means an alarm that stops all writes for
// nothing, or good data replaced by bad.

import { setImmediate as microtasksDone } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { must } from '../../lib/base/assert.ts';
import { isEtcdError } from '../../lib/base/errors.ts';
import { MetricRegistry } from '../../lib/base/metrics.ts';
import { decodeKeyValue, encodeKeyValue } from '../../lib/proto/gen/kv.ts';
import type { PeerHashKv } from '../../server/cluster/transport/types.ts';
import { CorruptionChecks } from '../../server/member/duties/corruption-checks.ts';
import { Clients } from './client.ts';
import { KvWorkload } from './kv-workload.ts';
import { drawScenario } from './scenario.ts';
import type { Machine } from './sim-machine.ts';
import type { SimProcess } from './sim-process.ts';
import { SimWorld } from './sim-world.ts';

const SECOND_US = 1_000_000;
const SLICE_US = 20_000;
const CHECK_MS = 1000;

/** A cluster whose members check each other's data. */
class CheckedCluster {
  readonly world: SimWorld;
  readonly logs: string[] = [];
  readonly registry: MetricRegistry = new MetricRegistry();
  readonly clients: Clients;
  readonly #checked: Set<SimProcess> = new Set();
  /** While false, no member answers a question for its hash. */
  isChecking = true;

  constructor(seed: number) {
    this.world = new SimWorld({
      ...drawScenario({ seed, ticks: 0 }),
      members: 3,
      electionTicks: 10,
      clients: 4,
      thinkUs: 50_000,
      syncMaxUs: 10_000,
      snapshotCount: 10_000,
      catchupEntries: 10_000,
      compactions: false,
    });
    this.world.echoLog = (text) => this.logs.push(text);
    this.clients = new Clients(this.world);
    new KvWorkload(this.clients).start();
    for (const machine of this.world.machines) machine.boot();
  }

  async run(seconds: number): Promise<void> {
    for (let leftUs = seconds * SECOND_US; leftUs > 0; leftUs -= SLICE_US) {
      for (const { process } of this.world.machines)
        if (process !== undefined) this.#check(process);
      await this.world.run(SLICE_US);
      await microtasksDone();
    }
    expect(this.world.failure).toBeUndefined();
  }

  /**
   * The first value that a key ever had is another one after the next start: nobody reads it, so
   * nobody decides by it. Every member gets another one.
   */
  corrupt(...machines: readonly Machine[]): void {
    for (const [mark, machine] of machines.entries()) {
      machine.crash('kill');
      const image = machine.store.open();
      const first = must(image.scan(0, 0, Number.MAX_SAFE_INTEGER, 1)[0], 'a record');
      const kv = decodeKeyValue(first.value);
      const value = encodeKeyValue({ ...kv, value: Uint8Array.of(mark) });
      image.apply({ kind: 'addRecord', record: { ...first, value } });
      machine.store.replace(image);
    }
    for (const machine of machines) machine.boot();
  }

  hashes(): readonly (number | undefined)[] {
    const { processes } = this;
    const revision = Math.min(...processes.map(({ parts }) => parts?.store.revision ?? 0));
    return processes.map((process) => answerOf(process, revision)?.hash);
  }

  get processes(): readonly SimProcess[] {
    return this.world.machines.map(({ process }) => must(process, 'a process'));
  }

  followers(): readonly Machine[] {
    const leader = must(this.world.leader, 'a leader').machine;
    return this.world.machines.filter((machine) => machine !== leader);
  }

  #check(process: SimProcess): void {
    const { parts, machine } = process;
    if (parts === undefined || this.#checked.has(process)) return;
    this.#checked.add(process);
    new CorruptionChecks({
      member: { ...parts, registry: this.registry },
      settings: {
        corruptCheckTimeMs: CHECK_MS,
        compactHashCheckTimeMs: CHECK_MS,
        corruptAutoRecover: true,
        features: { initialCorruptCheck: false, compactHashCheck: false },
      },
      askHash: async ({ id }, revision) => {
        const peer = this.isChecking ? this.world.machineOf(id)?.process : undefined;
        return must(peer === undefined ? undefined : answerOf(peer, revision), 'an answer');
      },
      clock: machine.clock,
      scheduler: process.scheduler,
      logger: this.world.loggerOf(process),
    }).start();
  }
}

function answerOf({ parts }: SimProcess, revision: number): PeerHashKv | undefined {
  if (parts === undefined || !parts.store.isReady) return undefined;
  try {
    const job = parts.store.hashKv(revision);
    while (!job.step(1000));
    const result = must(job.result, 'a hash');
    return { ...result, revision: parts.store.revision, hashRevision: result.revision };
  } catch (error) {
    if (isEtcdError(error)) return undefined;
    throw error;
  }
}

describe('a store that was changed', () => {
  it.each([1, 2, 3])('gets the data of the quorum, under seed %i', async (seed) => {
    const cluster = new CheckedCluster(seed);
    await cluster.run(4);
    const [victim] = cluster.followers();
    cluster.corrupt(must(victim, 'a follower'));
    await cluster.run(10);
    expect(new Set(cluster.hashes()).size).toBe(1);
    expect(cluster.logs.join('\n')).toContain('recovered a member that had diverged');
    expect(cluster.registry.print()).toContain('etcd_server_corrupt_members_recovered_total 1');
    expect(victim?.process?.parts?.alarms.list()).toEqual([]);
  });

  it('is sent to nobody when it is that of the leader', async () => {
    const cluster = new CheckedCluster(5);
    await cluster.run(4);
    cluster.clients.isStopped = true;
    await cluster.run(1);
    const victim = must(cluster.followers()[0], 'a follower');
    cluster.isChecking = false;
    cluster.corrupt(victim);
    await cluster.run(3);
    const { raft, node } = must(cluster.world.leader?.parts, 'a leader');
    raft.transferLeadership(must(victim.process?.parts, 'a member').membership.localId);
    node.wake();
    await cluster.run(1);
    expect(cluster.followers()).not.toContain(victim);
    const before = cluster.hashes();
    expect(new Set(before).size).toBe(2);
    cluster.isChecking = true;
    await cluster.run(3);
    expect(cluster.hashes()).toEqual(before);
    expect(cluster.logs.join('\n')).toContain('found data corruption; raising alarm');
    expect(cluster.logs.join('\n')).not.toContain('sending it the data of the leader');
  });

  it('raises the alarm when every member has its own', async () => {
    const cluster = new CheckedCluster(4);
    await cluster.run(4);
    const [first, second] = cluster.followers();
    // The model knows no alarms, which refuse writes.
    cluster.clients.isStopped = true;
    await cluster.run(1);
    cluster.corrupt(must(first, 'a follower'), must(second, 'another one'));
    await cluster.run(5);
    expect(cluster.logs.join('\n')).toContain('found data corruption; raising alarm');
    expect(new Set(cluster.hashes()).size).toBe(3);
  });
});
