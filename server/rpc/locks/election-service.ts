// The Election service. Candidates form a queue, each with a value, and the first is the leader.
// etcd: server/etcdserver/api/v3election/election.go.

import { copyBytes } from '../../../lib/base/bytes.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import {
  decodeCampaignRequest,
  decodeLeaderRequest,
  decodeProclaimRequest,
  decodeResignRequest,
  encodeCampaignResponse,
  encodeLeaderResponse,
  encodeProclaimResponse,
  encodeResignResponse,
  type LeaderKey,
} from '../../../lib/proto/gen/election.ts';
import { decodeKeyValue } from '../../../lib/proto/gen/kv.ts';
import type { RangeResult } from '../../apply/result.ts';
import type { ServerStreamCall, ServiceTable, UnaryCall } from '../grpc/types.ts';
import { SESSION_TTL_SECONDS } from '../limits.ts';
import { failAsClient, unary } from '../status.ts';
import { LeaderObserver } from './leader-observer.ts';
import type { LocalStore } from './local-store.ts';
import { asCaller, type QueueServiceDeps } from './lock-service.ts';
import { QueuedCall, type QueueKind } from './queued-call.ts';
import { frontRequest, leaveRequest, proclaimRequest, queueRange } from './requests.ts';

const NOT_LEADER = 'election: not leader';
const NO_LEADER = 'election: no leader';
const MISSING_LEADER = '"leader" field must be provided';

export function createElectionService(deps: QueueServiceDeps): ServiceTable {
  return {
    '/v3electionpb.Election/Campaign': unary((call) => campaign(deps, call), failAsClient),
    '/v3electionpb.Election/Proclaim': unary((call) => proclaim(deps, call), failAsClient),
    '/v3electionpb.Election/Leader': unary((call) => leader(deps, call), failAsClient),
    '/v3electionpb.Election/Observe': {
      kind: 'serverStream',
      handle: (call) => observe(deps, call),
    },
    '/v3electionpb.Election/Resign': unary((call) => resign(deps, call), failAsClient),
  };
}

function campaign(deps: QueueServiceDeps, call: UnaryCall): void {
  // Copied, because the request outlives the read buffer.
  const request = decodeCampaignRequest(copyBytes(call.message));
  const kind: QueueKind = {
    // etcd reports success to a candidate whose lease expired while it waited.
    lostMessage: NOT_LEADER,
    answer: (_call, { key, createRevision, lease, revision }) => {
      const leaderKey = { name: request.name, key, rev: createRevision, lease };
      const header = deps.header.header(revision);
      call.respondBytes(encodeCampaignResponse({ header, leader: leaderKey }));
    },
  };
  new QueuedCall(asCaller(deps, call), call, request, kind).start();
}

function proclaim(deps: QueueServiceDeps, call: UnaryCall): void {
  const { leader: leaderKey, value } = decodeProclaimRequest(copyBytes(call.message));
  if (leaderKey === undefined) {
    failAsClient(call, new Error(MISSING_LEADER));
    return;
  }
  const { store, header } = asCaller(deps, call);
  withLease(store, call, leaderKey, (lease) => {
    const request = proclaimRequest(leaderKey.key, leaderKey.rev, { value, lease });
    const answer: Parameters<typeof store.txn>[1] = (result) => {
      if (isEtcdError(result)) failAsClient(call, result);
      else if (!result.succeeded) failAsClient(call, new Error(NOT_LEADER));
      else call.respondBytes(encodeProclaimResponse({ header: header.header(result.revision) }));
    };
    store.txn(request, answer, call);
  });
}

/** etcd: a value proclaimed without a lease gets a new one, which is left to expire. */
function withLease(
  store: LocalStore,
  call: UnaryCall,
  { lease }: LeaderKey,
  use: (lease: bigint) => void,
): void {
  if (lease !== 0n) {
    use(lease);
    return;
  }
  store.grantLease(SESSION_TTL_SECONDS, (granted) => {
    if (isEtcdError(granted)) failAsClient(call, granted);
    else use(granted);
  });
}

function resign(deps: QueueServiceDeps, call: UnaryCall): void {
  const { leader: leaderKey } = decodeResignRequest(copyBytes(call.message));
  if (leaderKey === undefined) {
    failAsClient(call, new Error(MISSING_LEADER));
    return;
  }
  deps.store.of(call).txn(leaveRequest(leaderKey.key, leaderKey.rev), (result) => {
    if (isEtcdError(result)) failAsClient(call, result);
    else call.respondBytes(encodeResignResponse({ header: deps.header.header(result.revision) }));
  });
}

function leader(deps: QueueServiceDeps, call: UnaryCall): void {
  const { name } = decodeLeaderRequest(call.message);
  deps.store.of(call).readLinearizable(frontRequest(queueRange(name)), call, (result) => {
    if (isEtcdError(result)) failAsClient(call, result);
    else respondLeader(deps, call, result);
  });
}

function respondLeader(deps: QueueServiceDeps, call: UnaryCall, result: RangeResult): void {
  const [row] = result.kvs;
  if (row === undefined) {
    failAsClient(call, new Error(NO_LEADER));
    return;
  }
  const header = deps.header.header(result.revision);
  call.respondBytes(encodeLeaderResponse({ header, kv: decodeKeyValue(row) }));
}

function observe(deps: QueueServiceDeps, call: ServerStreamCall): void {
  try {
    const { name } = decodeLeaderRequest(call.message);
    new LeaderObserver(asCaller(deps, call), call, queueRange(name)).start();
  } catch (error) {
    failAsClient(call, error);
  }
}
