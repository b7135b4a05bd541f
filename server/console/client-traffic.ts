// Counts load, watchers, leases and connections by client. Nothing is kept between counts.

import { cpuUsage } from 'node:process';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import {
  decodeLeaseGrantRequest,
  decodeLeaseKeepAliveRequest,
  decodeLeaseRevokeRequest,
} from '../../lib/proto/gen/rpc.ts';
import type { ClientsResponse } from '../../lib/proto/gen/top.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { GrpcServer } from '../rpc/grpc/grpc-server.ts';
import type { GrpcCall, GrpcPeer } from '../rpc/grpc/types.ts';
import type { ClientQuery } from './api.ts';
import type { Counts } from './counts.ts';
import { HeavyRows } from './heavy-rows.ts';
import {
  LISTED_KEY_BYTES_MAX,
  RENEWED_LEASES_MAX,
  STREAMS_PER_TURN,
  WEIGHED_TTL_SECONDS_MAX,
} from './limits.ts';
import { NO_LOAD, rounded, timeTap } from './time-tap.ts';
import type { Viewer } from './viewer.ts';

export interface ClientDeps {
  readonly grpc: Pick<GrpcServer, 'addTap' | 'streams' | 'peers'>;
  readonly access: { nameOf(call: GrpcCall): string };
  readonly lessor: Pick<Lessor, 'grantedTtlSeconds'>;
  readonly scheduler: Scheduler;
}

const ZERO = { ...NO_LOAD, watchers: 0, leases: 0, leaseSeconds: 0, connections: 0 };

const WEIGHED: Readonly<Record<ClientQuery['sortBy'], readonly (keyof typeof ZERO)[]>> = {
  bytes: ['receivedBytes', 'sentBytes'],
  time: ['timeUs'],
  requests: ['requests'],
  watchers: ['watchers'],
  leases: ['leaseSeconds'],
  connections: ['connections'],
};

/** A viewer without the root role sees only its own user's calls, also in the totals. */
export async function countClients(
  { grpc, access, lessor, scheduler }: ClientDeps,
  counts: Counts,
  viewer: Viewer,
  { durationMs, limit, sortBy, byPort }: ClientQuery,
): Promise<ClientsResponse> {
  const rows = new HeavyRows(ZERO, WEIGHED[sortBy]);
  const names = new WeakMap<GrpcPeer, { readonly user: string; readonly name: string }>();
  const addTo = (peer: GrpcPeer, user: string, field: keyof typeof ZERO, amount: number): void => {
    if (!viewer.isAdmin && user !== viewer.user) return;
    let known = names.get(peer);
    if (known?.user !== user) {
      const { remoteAddress, commonName } = peer;
      const address = byPort ? remoteAddress : remoteAddress.replace(/:\d+$/, '');
      known = { user, name: JSON.stringify([address, clipped(commonName), clipped(user)]) };
      names.set(peer, known);
    }
    rows.add(known.name, field, amount);
  };
  const add = (call: GrpcCall, field: keyof typeof ZERO, amount: number): void =>
    addTo(call.peer, call.account?.user ?? access.nameOf(call), field, amount);
  const tap = timeTap(add);
  const countLeases = leaseCounter(lessor, (call, sign, ttlSeconds) => {
    add(call, 'leases', sign);
    add(call, 'leaseSeconds', sign * Math.min(Math.max(ttlSeconds, 0), WEIGHED_TTL_SECONDS_MAX));
  });
  const onReceived = (call: GrpcCall, sizeBytes: number, message: Uint8Array): void => {
    tap.onReceived(call, sizeBytes, message);
    try {
      countLeases(call, message);
    } catch {
      // The handler refuses a malformed request.
    }
  };
  const usageBefore = cpuUsage();
  await counts.run(viewer, durationMs, () => {
    const removeTap = grpc.addTap({ ...tap, onReceived });
    return async () => {
      removeTap();
      let seen = 0;
      for (const call of grpc.streams()) {
        const count = call.kind === 'bidi' ? (call.watches?.watcherCount ?? 0) : 0;
        if (count > 0) add(call, 'watchers', count);
        if (++seen % STREAMS_PER_TURN === 0)
          await new Promise<void>((done) => scheduler.soon(done));
        viewer.signal.throwIfAborted();
      }
      // Other orders would gain a row for each idle client.
      for (const peer of sortBy === 'connections' ? grpc.peers() : []) {
        addTo(peer, '', 'connections', 1);
        if (++seen % STREAMS_PER_TURN === 0)
          await new Promise<void>((done) => scheduler.soon(done));
      }
    };
  });
  const clients = rows.top(limit).map(({ name, sums }) => {
    const [address, certificate, user]: [string, string, string] = JSON.parse(name);
    return { address, certificate, user, ...rounded(sums) };
  });
  const usage = cpuUsage(usageBefore);
  const processorUs = viewer.isAdmin ? usage.user + usage.system : 0;
  return { clients, ...rounded(rows.total), processorUs };
}

/** Counts a lease when it is granted or first renewed, and takes it off when it is revoked. */
function leaseCounter(
  lessor: ClientDeps['lessor'],
  add: (call: GrpcCall, sign: 1 | -1, ttlSeconds: number) => void,
): (call: GrpcCall, message: Uint8Array) => void {
  const renewed = new Set<bigint>();
  const grants = new WeakMap<GrpcPeer, { unrenewed: number; lastTtlSeconds: number }>();
  return (call, message) => {
    if (!call.path.startsWith('/etcdserverpb.Lease/')) return;
    const own = grants.getOrInsert(call.peer, { unrenewed: 0, lastTtlSeconds: 0 });
    if (call.path.endsWith('Grant')) {
      own.lastTtlSeconds = Number(decodeLeaseGrantRequest(message).ttl);
      own.unrenewed++;
      add(call, 1, own.lastTtlSeconds);
    } else if (call.path.endsWith('Revoke')) {
      const { id } = decodeLeaseRevokeRequest(message);
      if (!renewed.has(id) && own.unrenewed > 0) own.unrenewed--;
      // A member may get a revocation before it has applied the grant.
      add(call, -1, lessor.grantedTtlSeconds(id) ?? own.lastTtlSeconds);
    } else if (call.path.endsWith('KeepAlive') && renewed.size < RENEWED_LEASES_MAX) {
      const { id } = decodeLeaseKeepAliveRequest(message);
      const ttlSeconds = lessor.grantedTtlSeconds(id);
      if (ttlSeconds === undefined || renewed.has(id)) return;
      renewed.add(id);
      // A grant does not name its lease, so the client's next new renewal is taken to be for it.
      if (own.unrenewed > 0) own.unrenewed--;
      else add(call, 1, ttlSeconds);
    }
  };
}

function clipped(name: string): string {
  return name.slice(0, LISTED_KEY_BYTES_MAX);
}
