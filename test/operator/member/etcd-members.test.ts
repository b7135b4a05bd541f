// Goal: what the operator asks of members is what they answer. Method: a real member, and addresses
// where there is none. A failure means an operator that decides on wrong facts, or waits for a dead
// member.

import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { EtcdMembers } from '../../../operator/member/etcd-members.ts';
import { DIAL_TIMEOUT_MS } from '../../../operator/member/limits.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const DEAD = { name: 'dead', url: 'http://127.0.0.1:1' };

let server: ServerProcess;
let members: EtcdMembers;
let alive: { readonly name: string; readonly url: string };

beforeAll(async () => {
  server = await ServerProcess.start();
  members = new EtcdMembers();
  alive = { name: 'alive', url: `http://${server.endpoint}` };
});

afterAll(async () => {
  members.close();
  await server.remove();
});

function soon(): AbortSignal {
  return AbortSignal.timeout(120_000);
}

describe('members', () => {
  it('tell their status, and fail when they are not there', async () => {
    const status = await members.status(alive, soon());
    expect(status).toMatchObject({ kind: 'answered', isLearner: false });
    expect(status.version).toMatch(/^3\.7\./);
    expect(status.leaderId).toBe(status.memberId);
    expect(status.memberId).toMatch(/^[1-9a-f][0-9a-f]*$/);
    await expect(members.status(DEAD, soon())).rejects.toThrow(/connection refused$/);
  });

  it('tell whether they were ever compacted, and refuse a read for it only once', async () => {
    const client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
    const { header } = await client.kv.put('a', '1');
    expect(await members.isCompacted(alive, soon())).toBe(false);
    await client.kv.compact(header.revision);
    client.close();
    expect(await members.isCompacted(alive, soon())).toBe(true);
    expect(await members.isCompacted(alive, soon())).toBe(true);
    const metrics = await (await fetch(`${alive.url}/metrics`)).text();
    expect(metrics).toMatch(/^grpc_server_handled_total\{.*OutOfRange.*"Range".*\} 1$/m);
    await expect(members.isCompacted(DEAD, soon())).rejects.toThrow(/connection refused$/);
  });

  it('cannot be listed when nobody is there, with the reason for the condition', async () => {
    const list = members.memberList([DEAD], undefined, soon());
    await expect(list).rejects.toThrow(/connection refused$/);
  });

  it('are listed by whoever answers', async () => {
    const status = await members.status(alive, soon());
    const list = await members.memberList([DEAD, alive], status.clusterId, soon());
    expect(list.clusterId).toBe(status.clusterId);
    expect(list.entries).toMatchObject([{ id: status.memberId, isLearner: false }]);
    const other = await members.memberList([DEAD, alive], 'f00', soon());
    expect(other.clusterId).toBe(status.clusterId);
    await expect(members.memberList([DEAD], undefined, soon())).rejects.toThrow();
    await expect(members.memberList([], undefined, soon())).rejects.toThrow('no member to ask');
  });

  it('are listed by another when the first hangs, and name that cause when all do', async () => {
    const sockets: Socket[] = [];
    const silent = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    onTestFinished(() => {
      silent.close();
      for (const socket of sockets) socket.destroy();
    });
    const hung = {
      name: 'hung',
      url: `http://127.0.0.1:${(silent.address() as AddressInfo).port}`,
    };
    expect((await members.memberList([hung, alive], undefined, soon())).entries).toHaveLength(1);
    // The status gives up first, and closes the client that the list waits for.
    const status = members.status(hung, AbortSignal.timeout(50)).catch(() => undefined);
    await expect(members.memberList([hung], undefined, soon())).rejects.toThrow(/i\/o timeout$/);
    await status;
  });

  it('are reached although the process stands still for longer than a connection may take', async () => {
    const fresh = new EtcdMembers();
    onTestFinished(() => fresh.close());
    const asked = [fresh.status(alive, soon()), fresh.memberList([alive], undefined, soon())];
    await new Promise(setImmediate);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, DIAL_TIMEOUT_MS + 100);
    expect(await Promise.all(asked)).toMatchObject([{ kind: 'answered' }, { kind: 'known' }]);
  });

  it('are added once and removed once, however often it is asked', async () => {
    const peerUrl = 'http://127.0.0.1:2';
    const add = { kind: 'memberAdd', peerUrl } as const;
    await members.perform([DEAD, alive], add, soon());
    await members.perform([alive], add, soon());
    const list = await members.memberList([alive], undefined, soon());
    const learner = list.entries.find((entry) => entry.isLearner);
    expect(learner?.peerUrls).toEqual([peerUrl]);
    const memberId = learner?.id ?? '';
    await members.perform([alive], { kind: 'memberPromote', memberId }, soon());
    for (let count = 0; count < 2; count++) {
      await members.perform([alive], { kind: 'memberRemove', memberId }, soon());
    }
    expect((await members.memberList([alive], undefined, soon())).entries).toHaveLength(1);
  });

  it('are one, however their address is spelled', async () => {
    for (const peerUrl of ['http://[0:0:0:0:0:0:0:1]:3', 'http://[::1]:3', 'http://[0::1]:03']) {
      await members.perform([alive], { kind: 'memberAdd', peerUrl }, soon());
    }
    const { entries } = await members.memberList([alive], undefined, soon());
    const added = entries.filter((entry) => entry.isLearner);
    expect(added.map(({ peerUrls }) => peerUrls)).toEqual([['http://[::1]:3']]);
    const memberId = added[0]?.id ?? '';
    await members.perform([alive], { kind: 'memberRemove', memberId }, soon());
  });

  it('report on their disks', async () => {
    const { disk } = await members.status(alive, soon());
    expect(disk).toMatchObject({ isStalled: false, damage: '', lastRepairMs: 0 });
  });

  it('tell their alarms, which can be disarmed', async () => {
    const { memberId } = await members.status(alive, soon());
    const client = new EtcdClient({ endpoints: [alive.url], ...PATIENT });
    await client.maintenance.activateAlarm({ memberId: BigInt(`0x${memberId}`), alarm: 1 });
    client.close();
    expect(await members.status(alive, soon())).toMatchObject({ hasAlarms: true });
    const alarm = { memberId, type: 'NOSPACE' } as const;
    expect(await members.alarms([DEAD, alive], soon())).toEqual([alarm]);
    await members.perform([alive], { kind: 'disarmAlarm', alarm }, soon());
    expect(await members.alarms([alive], soon())).toEqual([]);
    expect(await members.status(alive, soon())).toMatchObject({ hasAlarms: false });
  });

  it('keep their databases small, and tell what fills them', async () => {
    const client = new EtcdClient({ endpoints: [alive.url], ...PATIENT });
    for (let i = 0; i < 20; i++) await client.kv.put(`/registry/pods/${i}`, 'x'.repeat(1000));
    await client.kv.put('/registry/leases/a', 'x');
    client.close();
    const work = (kind: 'survey' | 'compact' | 'compare'): Promise<string | undefined> =>
      members.perform([alive], { kind: 'maintain', work: { kind } }, soon());
    expect(await work('survey')).toMatch(/^about \/registry\/pods\/ 19.*, \/registry\/leases\/ /);
    expect(await work('compare')).toMatch(/^equal at revision \d+$/);
    expect(await work('compact')).toMatch(/^revision \d+$/);
    const { memberId } = await members.status(alive, soon());
    const defragment = { kind: 'defragment', memberId } as const;
    await members.perform([alive], { kind: 'maintain', work: defragment }, soon());
    const { dbSizeBytes, dbInUseBytes } = await members.status(alive, soon());
    // Sizes are counted in pages.
    expect(dbSizeBytes - dbInUseBytes).toBeLessThan(4096);
  });

  it('get ready for an older version, and stay as they are', async () => {
    const downgrade = (version?: string): Promise<string | undefined> => {
      const work = { kind: 'downgrade', ...(version === undefined ? {} : { version }) } as const;
      return members.perform([alive], { kind: 'maintain', work }, soon());
    };
    await downgrade('3.6.0');
    expect((await members.status(alive, soon())).downgradeTarget).toBe('3.6.0');
    await downgrade();
    expect((await members.status(alive, soon())).downgradeTarget).toBeUndefined();
  });

  it('hand over leadership only when they lead', async () => {
    const change = { kind: 'moveLeader', leaderId: '1', targetId: '2' } as const;
    await expect(members.perform([alive], change, soon())).rejects.toThrow('does not lead');
  });
});
