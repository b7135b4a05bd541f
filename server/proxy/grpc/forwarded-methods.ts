// The methods that the proxy forwards unchanged: leases, maintenance, auth, locks, elections and
// membership changes. etcd: server/proxy/grpcproxy, one file for each service.

import type { KeySpace } from '../../../client/key-space.ts';
import { GrpcStatus } from '../../../lib/base/errors.ts';
import {
  decodeLeaseTimeToLiveResponse,
  encodeLeaseTimeToLiveResponse,
} from '../../../lib/proto/gen/rpc.ts';
import type { GrpcMethod, ServiceTable } from '../../rpc/grpc/types.ts';
import { METHOD_TRAITS } from '../../rpc/methods.ts';
import { relayBidiStream, streaming } from './relay.ts';
import { type Upstream, unaryHandler } from './upstream.ts';

export function createPassedOn(upstream: Upstream, keySpace: KeySpace | undefined): ServiceTable {
  const passOn = unaryHandler((call, message) => upstream.unary(call, message));
  const paths = [...METHOD_TRAITS].flatMap(([path, { proxy }]) =>
    proxy === 'forward' ? [path] : [],
  );
  const count = refusal('a gRPC proxy cannot count the requests of members');
  // A scan would name the keys outside the namespace.
  const scan = keySpace ? refusal('a gRPC proxy with a namespace does not forward top') : passOn;
  return {
    '/etcdtspb.Top/HotKeys': count,
    '/etcdtspb.Top/KeyBytes': count,
    '/etcdtspb.Top/Clients': count,
    '/etcdtspb.Top/History': scan,
    '/etcdtspb.Top/PrefixSizes': scan,
    ...Object.fromEntries(paths.map((path) => [path, passOn])),
    '/etcdserverpb.Lease/LeaseTimeToLive': unaryHandler(async (call, message) => {
      const answer = await upstream.unary(call, message);
      return keySpace === undefined ? answer : visibleLease(keySpace, answer);
    }),
    '/etcdserverpb.Lease/LeaseKeepAlive': relayBidiStream(upstream),
    '/etcdserverpb.Maintenance/Snapshot': streaming(upstream),
    '/v3electionpb.Election/Observe': streaming(upstream),
  };
}

function refusal(reason: string): GrpcMethod {
  const message = `${reason}: use the members' endpoints`;
  return { kind: 'unary', handle: (call) => call.fail(GrpcStatus.unimplemented, message) };
}

function visibleLease(keySpace: KeySpace, answer: Uint8Array): Uint8Array {
  const lease = decodeLeaseTimeToLiveResponse(answer);
  return encodeLeaseTimeToLiveResponse({ ...lease, keys: keySpace.visibleKeys(lease.keys) });
}
