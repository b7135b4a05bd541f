// The weights that keep an innocent client out of the first row of `top clients`.
import { expect, it } from 'vitest';
import {
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseRevokeRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { countClients } from '../../../server/console/client-traffic.ts';
import { passwordClient } from '../../../server/rpc/authenticate.ts';

/** Ranks the requests that `act` sends to a member that has only the leases from 100 on. */
async function leaseSeconds(act) {
  let tap = { onReceived: undefined };
  const addTap = (added) => {
    tap = added;
    return () => undefined;
  };
  const deps = {
    grpc: { addTap, streams: () => [], peers: () => [] },
    access: { nameOf: () => '' },
    lessor: { grantedTtlSeconds: (id) => (id >= 100n ? 60 : undefined) },
  };
  const clientAt = (address: string) => {
    const peer = { remoteAddress: `${address}:1`, commonName: '' };
    const send = (method: string, message: Uint8Array) =>
      tap.onReceived({ peer, path: `/etcdserverpb.Lease/${method}` }, message.length, message);
    return {
      grant: (ttl: number) => send('LeaseGrant', encodeLeaseGrantRequest({ ttl, id: 0n })),
      revoke: (id = 1n) => send('LeaseRevoke', encodeLeaseRevokeRequest({ id })),
      renew: (id: bigint) => send('LeaseKeepAlive', encodeLeaseKeepAliveRequest({ id })),
    };
  };
  const run = (_viewer, _durationMs, begin) => {
    const end = begin();
    act(clientAt);
    return end();
  };
  const query = { limit: 10, sortBy: 'leases' };
  const { clients } = await countClients(deps, { run }, { isAdmin: true }, query);
  return clients.map((row) => [row.address, row.leaseSeconds]);
}

it('ranks many leaked leases above one of a month', async () => {
  const rows = await leaseSeconds((clientAt) => {
    clientAt('holder').grant(30 * 86_400);
    const leaker = clientAt('leaker');
    for (let i = 0; i < 20; i++) leaker.grant(60);
  });
  expect(rows).toEqual([
    ['leaker', 1200],
    ['holder', 600],
  ]);
});

it('lets a revocation cancel a grant that the member has not applied', async () => {
  const rows = await leaseSeconds((clientAt) => {
    const tidy = clientAt('tidy');
    for (let i = 0; i < 20; i++) {
      tidy.grant(60);
      tidy.revoke();
    }
    clientAt('leaker').grant(60);
  });
  expect(rows).toEqual([
    ['leaker', 60],
    ['tidy', 0],
  ]);
});

it('counts each lease that a client renews once, also a new one', async () => {
  const rows = await leaseSeconds((clientAt) => {
    const [holder, taker, tidy] = ['holder', 'taker', 'tidy'].map(clientAt);
    for (const id of [100n, 101n, 102n, 100n, 1n]) holder.renew(id);
    taker.grant(60);
    taker.renew(200n);
    tidy.grant(60);
    tidy.renew(300n);
    tidy.revoke(300n);
  });
  expect(rows).toEqual([
    ['holder', 180],
    ['taker', 60],
    ['tidy', 0],
  ]);
});

it('charges a login a quarter of its password check', () => {
  const charged = [];
  const call = { peer: { remoteAddress: '127.0.0.1:1' }, addWork: (ms) => charged.push(ms) };
  passwordClient(call).addWork(80);
  expect(charged).toEqual([20]);
});
