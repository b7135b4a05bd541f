// The kinds of call that need many watchers or leases.

import { setTimeout as sleep } from 'node:timers/promises';
import { encodeLeaseKeepAliveRequest } from '../../lib/proto/gen/rpc.ts';
import { Path } from '../load/task.ts';
import { type Prepared, SMALL_VALUE } from './call-kind.ts';
import { MemberClient } from './member-client.ts';

const CROWD = 200;
const LEASES_EACH = 10;
/** As clientv3 renews leases of 15 s. Ours last longer, to survive a slow setup. */
const RENEWAL_SECONDS = 5;
const TTL_SECONDS = 600;

export async function watchedOnMany(client: MemberClient): Promise<Prepared> {
  const crowd = await openCrowd(client);
  const { call } = await watchedPuts(client, crowd, { key: Buffer.from('wide'), prevKv: false });
  return { call, finish: () => closeCrowd(crowd) };
}

export function watchedOnOne(client: MemberClient): Promise<Prepared> {
  const watchers = Array.from({ length: CROWD }, () => client);
  return watchedPuts(client, watchers, { key: Buffer.from('deep'), prevKv: true });
}

/** A call is a second, in which a fifth of the connections renew their leases. */
export async function keptLeases(client: MemberClient): Promise<Prepared> {
  const crowd = await openCrowd(client);
  const holders = await Promise.all(crowd.map(holdLeases));
  return {
    call: (second) => {
      const due = holders.filter((_, i) => i % RENEWAL_SECONDS === second % RENEWAL_SECONDS);
      return Promise.all([sleep(1000), ...due.map(({ call }) => call(second))]);
    },
    finish: async () => {
      await Promise.all(holders.map(({ finish }) => finish?.()));
      closeCrowd(crowd);
    },
  };
}

/** A put ends when every watcher has its event. */
async function watchedPuts(
  writer: MemberClient,
  watchers: readonly MemberClient[],
  request: { key: Uint8Array; prevKv: boolean },
): Promise<Prepared> {
  const open = await Promise.all(watchers.map(({ watches }) => watches.open(request)));
  return {
    call: async (number) => {
      await writer.put(request.key, SMALL_VALUE);
      for (const watch of open) await watch.received(number + 1);
    },
  };
}

async function holdLeases(client: MemberClient): Promise<Prepared> {
  const ids: bigint[] = [];
  while (ids.length < LEASES_EACH) ids.push(await client.grant(TTL_SECONDS));
  const waiting: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const stream = client.connection.stream(Path.leaseKeepAlive, {
    onMessage: () => waiting.shift()?.resolve(),
    onEnd: (status, text) =>
      waiting.shift()?.reject(new Error(`renewals ended with status ${status}: ${text}`)),
  });
  const renew = (id: bigint): Promise<void> =>
    new Promise((resolve, reject) => {
      waiting.push({ resolve, reject });
      stream.send(encodeLeaseKeepAliveRequest({ id }), false);
    });
  return {
    call: () => Promise.all(ids.map(renew)),
    finish: async () => {
      for (const id of ids) await client.revoke(id);
    },
  };
}

async function openCrowd({ address }: MemberClient): Promise<MemberClient[]> {
  const crowd: MemberClient[] = [];
  while (crowd.length < CROWD) crowd.push(await MemberClient.open(address));
  return crowd;
}

function closeCrowd(crowd: readonly MemberClient[]): void {
  for (const client of crowd) client.close();
}
