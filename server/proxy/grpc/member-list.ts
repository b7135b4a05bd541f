// Serves MemberList with the proxies instead of the members, so that clients that sync endpoints
// keep using proxies. With an empty --advertise-client-url, the call is forwarded. etcd:
// server/proxy/grpcproxy/cluster.go.
import { hostname } from 'node:os';
import {
  createMember,
  createMemberListResponse,
  encodeMemberListResponse,
} from '../../../lib/proto/gen/rpc.ts';
import type { ServiceTable } from '../../rpc/grpc/types.ts';
import type { ProxyEntry } from './registration.ts';
import { type Upstream, unaryHandler } from './upstream.ts';

export function createMemberList(
  upstream: Upstream,
  advertised: string,
  registered: () => readonly ProxyEntry[],
): ServiceTable {
  return {
    '/etcdserverpb.Cluster/MemberList': unaryHandler((call, message) => {
      if (advertised === '') return upstream.unary(call, message);
      const known = registered();
      const entries = known.length > 0 ? known : [{ name: hostname(), address: advertised }];
      const members = entries.map(({ name, address }) =>
        createMember({ name, clientUrls: [address] }),
      );
      return Promise.resolve(encodeMemberListResponse(createMemberListResponse({ members })));
    }),
  };
}
