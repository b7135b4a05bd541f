// The rules of network-rules.ts, each in the situation that tests it hardest.
// A failure means availability that etcd keeps on the same network, and we lose.

import { describe, expect, it } from 'vitest';
import { createPutRequest, encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import { Clients } from './client.ts';
import { KvWorkload } from './kv-workload.ts';
import { checkNetworkRules, Proxies } from './network-rules.ts';
import { drawScenario } from './scenario.ts';
import { SimWorld } from './sim-world.ts';

async function start(seed: number, changes = {}) {
  const world = new SimWorld({
    ...drawScenario({ seed, ticks: 0, members: 3, mild: true }),
    ...{
      clients: 2,
      thinkUs: 200_000,
      syncMaxUs: 2000,
      snapshotCount: 10_000,
      catchupEntries: 5000,
    },
    ...{ walSegmentBytes: 1 << 20, compactions: false, scrubIntervalMs: 0, ...changes },
  });
  const run = async (seconds: number) => {
    await world.run(seconds * 1e6);
    expect(world.failure).toBeUndefined();
  };
  const clients = new Clients(world);
  new KvWorkload(clients).start();
  checkNetworkRules(world);
  for (const machine of world.machines) machine.boot();
  await run(5);
  const follower = world.machines.find((machine) => machine !== world.leader.machine);
  const cut = ({ id }, isBlocked: boolean) => {
    for (const other of world.machines) {
      world.network.block(id, other.id, isBlocked);
      world.network.block(other.id, id, isBlocked);
    }
  };
  return { world, clients, run, follower, cut };
}

describe.each([1, 2])('seed %i', (seed) => {
  it('writes at a member that is cut off may be repeated, except those that it has sent', async () => {
    const { world, clients, run, follower, cut } = await start(seed);
    const raw = encodePutRequest(createPutRequest({ key: Uint8Array.of(1) }));
    const put = () => clients.write('cut', follower, PayloadField.put, raw, () => undefined);
    // The leader gets what is sent, but its answers are lost.
    world.network.block(world.leader.machine.id, follower.id, true);
    put();
    await run(0.7);
    put();
    cut(follower, true);
    await run(8);
    cut(follower, false);
    await run(3);
    expect(['timeout', 'deadlineExceeded'].map((end) => clients.counts.get(`cut ${end}`))).toEqual([
      1, 1,
    ]);
  });

  it('proxies that restart cost one election', async () => {
    const { world, run } = await start(seed);
    const { elections } = world.raftChecker;
    const proxies = new Proxies(world);
    for (let i = 0; i < 10; i++) {
      proxies.restart(world.leader.machine);
      await run(3);
    }
    expect(world.raftChecker.elections - elections).toBe(1);
  });

  it('reads that wait for a frozen leader are served by the next', async () => {
    const { world, run, follower } = await start(seed);
    const ends = new Set<string>();
    const { process } = follower;
    world.leader.pause(4_000_000);
    for (let i = 0; i < 100; i++) {
      process.run(() =>
        process.parts.node.readIndex({ onReadable: (error) => ends.add(error?.code ?? 'ok') }),
      );
      await run(0.04);
    }
    expect([...ends]).toEqual(['ok']);
  });

  it('a member whose link pauses again and again catches up after one snapshot', async () => {
    const { world, clients, run, follower, cut } = await start(seed, {
      ...{ catchupEntries: 20, maxSizePerMessageBytes: 200, maxInflightMessages: 3 },
    });
    const leader = world.leader.machine;
    const raw = encodePutRequest(createPutRequest({ key: Uint8Array.of(1) }));
    const write = (count: number) => {
      for (let i = 0; i < count; i++) clients.write('bulk', leader, PayloadField.put, raw, () => 0);
    };
    clients.isStopped = true;
    cut(follower, true);
    await run(3);
    write(200);
    await run(1);
    cut(follower, false);
    world.network.degrade(follower.id, { delayUs: 50_000, lossChance: 0 });
    const { snapshotsSent } = world.stats;
    while (world.stats.snapshotsSent === snapshotsSent) await run(0.001);
    write(900);
    await run(1.5);
    const lag = () =>
      leader.process.parts.raft.committed - follower.process.parts.node.appliedIndex;
    let pauses = 0;
    for (; lag() > 100 && pauses < 20; pauses++) {
      cut(follower, true);
      await run(2.5);
      write(30);
      await run(0.5);
      cut(follower, false);
      await run(1);
    }
    expect(pauses).toBeGreaterThan(1);
    await run(10);
    expect(lag()).toBe(0);
    expect(world.stats.snapshotsSent - snapshotsSent).toBe(1);
  });
});
