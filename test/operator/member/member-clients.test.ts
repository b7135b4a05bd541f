// Goal: each member has one client for as long as it exists, however many there are. A failure
// means a large fleet that reconnects in every round, or clients that dial removed members forever.
import { afterEach, expect, it } from 'vitest';
import { ClusterUsers } from '../../../operator/member/cluster-users.ts';
import { MemberClients } from '../../../operator/member/member-clients.ts';
import type { MemberEndpoint } from '../../../operator/model/observed.ts';

const clients = new MemberClients(() => undefined, new ClusterUsers(() => undefined));

afterEach(() => clients.close());

/** A client connects only at its first call. */
function endpointOf(cluster: string, port: number): MemberEndpoint {
  const login = { cluster, urls: [], secrets: [], isCertified: true };
  return { name: `m${port}`, url: `http://127.0.0.1:${port}`, login };
}

it('keeps the clients and tokens of 1,100 clusters', () => {
  const endpoints = Array.from({ length: 1_100 }, (_, index) =>
    endpointOf(`db/c${index}`, index + 1),
  );
  const first = endpoints.map((endpoint) => clients.get(endpoint));
  expect(endpoints.filter((each, index) => clients.get(each) !== first[index])).toHaveLength(0);
  expect(first.filter(({ closed }) => closed.aborted)).toHaveLength(0);
});

it("closes those of removed members and of a former source, and no other cluster's", () => {
  const all = ['db/main', 'db/main', 'db/main/source', 'db/main2', 'other/main'].map(
    (cluster, index) => clients.get(endpointOf(cluster, index + 1)),
  );
  clients.keepOnly('db/main', ['http://127.0.0.1:1']);
  expect(all.map(({ closed }) => closed.aborted)).toEqual([false, true, true, false, false]);
  expect(clients.get(endpointOf('db/main', 2)).closed.aborted).toBe(false);
});
