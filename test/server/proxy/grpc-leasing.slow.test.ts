// Goal: proxies with a leasing prefix answer for keys without the cluster, and never with an old
// value. Method: two proxies in front of a member that write and read the same keys in turns and at
// once, and one whose member is gone. A failure means that an application acts on what was
// overwritten long ago, though it asked for the newest.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { putOp } from '../../../client/op.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { Proxies, type ProxyProcess } from '../../support/grpc-proxy.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const WRITES = 60;

let member: ServerProcess;
let direct: EtcdClient;
let one: ProxyProcess;
let other: ProxyProcess;
const proxies = new Proxies();

beforeAll(async () => {
  member = await ServerProcess.start();
  direct = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  const args = ['--experimental-leasing-prefix', 'leasing/'];
  [one, other] = await Promise.all([
    proxies.start(member.endpoint, args),
    proxies.start(member.endpoint, args),
  ]);
});

afterAll(async () => {
  await proxies.stop();
  direct.close();
  await member.remove();
});

async function read({ client }: ProxyProcess, key: string): Promise<string | undefined> {
  const { kvs } = await client.kv.get(key);
  return kvs[0] && utf8Text(kvs[0].value);
}

/** Reads until the proxy owns the key. */
async function own(proxy: ProxyProcess, key: string): Promise<void> {
  const isOwned = async (): Promise<boolean> => {
    await proxy.client.kv.get(key);
    return (await direct.kv.get(`leasing/${key}`)).kvs.length === 1;
  };
  await expect.poll(isOwned).toBe(true);
}

describe('a key that a proxy owns', () => {
  it('has the value that was written last, by whichever proxy and request', async () => {
    await own(one, 'a/1');
    await one.client.kv.put('a/1', 'own');
    expect(await read(one, 'a/1')).toBe('own');
    await other.client.kv.put('a/1', 'put');
    expect(await read(one, 'a/1')).toBe('put');
    await own(one, 'a/1');
    await other.client.kv.txn({ success: [putOp('a/1', 'txn')] });
    expect(await read(one, 'a/1')).toBe('txn');
    await own(one, 'a/1');
    expect((await other.client.kv.delete('a/', { prefix: true })).deleted).toBe(1);
    expect(await read(one, 'a/1')).toBeUndefined();
    await own(one, 'a/1');
    expect((await one.client.kv.delete('a/', { prefix: true })).deleted).toBe(0);
  });

  it('never goes back while both proxies write and read at once', async () => {
    let [begun, ended] = [0, 0];
    const readAlways = async (proxy: ProxyProcess): Promise<void> => {
      while (ended < WRITES) {
        const atLeast = ended;
        const value = Number((await read(proxy, 'counter')) ?? 0);
        expect(value).toBeGreaterThanOrEqual(atLeast);
        expect(value).toBeLessThanOrEqual(begun);
      }
    };
    const write = async (): Promise<void> => {
      while (ended < WRITES) {
        begun++;
        await (begun % 3 === 0 ? other : one).client.kv.put('counter', String(begun));
        ended = begun;
      }
    };
    await Promise.all([write(), readAlways(one), readAlways(one), readAlways(other)]);
    expect(await read(one, 'counter')).toBe(String(WRITES));
  });

  it('can be read while the cluster is away, and is written once it is back', async () => {
    await own(one, 'kept');
    await one.client.kv.put('kept', 'here');
    await own(one, 'kept');
    await member.kill();
    expect(await read(one, 'kept')).toBe('here');
    await member.restart();
    await other.client.kv.put('kept', 'there');
    expect(await read(one, 'kept')).toBe('there');
  });

  it('may be in a namespace', async () => {
    const args = ['--namespace', 'team/', '--experimental-leasing-prefix', 'leasing/'];
    const { client } = await proxies.start(member.endpoint, args);
    const isOwned = async (): Promise<boolean> => {
      await client.kv.get('a');
      return (await direct.kv.get('team/leasing/a')).kvs.length === 1;
    };
    await expect.poll(isOwned).toBe(true);
    await client.kv.put('a', '1');
    expect((await client.kv.get('a')).kvs).toHaveLength(1);
    await client.kv.delete('', { prefix: true });
    expect((await client.kv.get('a')).kvs).toHaveLength(0);
  });

  it('is free when the proxy stops', async () => {
    await own(other, 'left');
    await other.command.stop('SIGTERM');
    expect((await direct.kv.get('leasing/left')).count).toBe(0);
  });
});
