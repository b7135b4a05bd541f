// The Cluster service: lists and changes members. etcd: server/etcdserver/api/v3rpc/member.go.

import { type EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import {
  decodeMemberAddRequest,
  decodeMemberListRequest,
  decodeMemberPromoteRequest,
  decodeMemberRemoveRequest,
  decodeMemberUpdateRequest,
  encodeMemberAddResponse,
  encodeMemberListResponse,
  encodeMemberPromoteResponse,
  encodeMemberRemoveResponse,
  encodeMemberUpdateResponse,
  type Member,
  type ResponseHeader,
} from '../../lib/proto/gen/rpc.ts';
import type { Proposer } from '../node/api.ts';
import type { Caller } from '../node/propose/proposals.ts';
import { type CallAccess, requireAdmin, requireUser } from './access.ts';
import type { ServiceTable, UnaryCall } from './grpc/types.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { failCall, unary } from './status.ts';

type Members = readonly Member[];

/** Validates and proposes membership changes. Calls `done` when one is applied or refused. */
export interface ClusterPort {
  /** Sorted by id. */
  members(): Members;
  /** Throws memberBadUrls. */
  checkUrls(peerUrls: readonly string[]): void;
  add(
    peerUrls: readonly string[],
    isLearner: boolean,
    done: (result: { readonly member: Member; readonly members: Members } | EtcdError) => void,
    caller?: Caller,
  ): void;
  remove(id: bigint, done: (result: Members | EtcdError) => void, caller?: Caller): void;
  update(
    id: bigint,
    peerUrls: readonly string[],
    done: (result: Members | EtcdError) => void,
    caller?: Caller,
  ): void;
  /** `authorization` is the caller's token, used if the request is forwarded to the leader. */
  promote(id: bigint, authorization: string, done: (result: Members | EtcdError) => void): void;
}

export interface ClusterServiceDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly header: ResponseHeaderWriter;
  readonly cluster: ClusterPort;
}

export function createClusterService(deps: ClusterServiceDeps): ServiceTable {
  const { cluster } = deps;
  return {
    '/etcdserverpb.Cluster/MemberList': unary((call) => list(deps, call)),
    '/etcdserverpb.Cluster/MemberAdd': unary((call) => add(deps, call)),
    '/etcdserverpb.Cluster/MemberRemove': unary((call) =>
      change(deps, call, encodeMemberRemoveResponse, (done) =>
        cluster.remove(decodeMemberRemoveRequest(call.message).id, done, call),
      ),
    ),
    '/etcdserverpb.Cluster/MemberUpdate': unary((call) =>
      change(deps, call, encodeMemberUpdateResponse, (done) => {
        const { id, peerUrls } = decodeMemberUpdateRequest(call.message);
        cluster.update(id, peerUrls, done, call);
      }),
    ),
    '/etcdserverpb.Cluster/MemberPromote': unary((call) =>
      change(deps, call, encodeMemberPromoteResponse, (done) => {
        const { id } = decodeMemberPromoteRequest(call.message);
        cluster.promote(id, call.metadata('token') ?? call.metadata('authorization') ?? '', done);
      }),
    ),
  };
}

function list(deps: ClusterServiceDeps, call: UnaryCall): void {
  const respond = (error: EtcdError | undefined): void => {
    try {
      if (error !== undefined) throw error;
      requireUser(deps.access, call);
      const members = [...deps.cluster.members()];
      call.respondBytes(encodeMemberListResponse({ header: headerOf(deps), members }));
    } catch (refusal) {
      failCall(call, refusal);
    }
  };
  const { linearizable } = decodeMemberListRequest(call.message);
  if (linearizable) deps.proposer.readIndex({ caller: call, onReadable: respond });
  else respond(undefined);
}

function add(deps: ClusterServiceDeps, call: UnaryCall): void {
  const { peerUrls, isLearner } = decodeMemberAddRequest(call.message);
  // etcd: URLs are validated before permissions.
  deps.cluster.checkUrls(peerUrls);
  requireAdmin(deps.access, call);
  const answer: Parameters<ClusterPort['add']>[2] = (result) => {
    if (isEtcdError(result)) {
      failCall(call, result);
      return;
    }
    const { member, members } = result;
    const response = { header: headerOf(deps), member, members: [...members] };
    call.respondBytes(encodeMemberAddResponse(response));
  };
  deps.cluster.add(peerUrls, isLearner, answer, call);
}

/** Runs a change and responds with the resulting member list. */
function change(
  deps: ClusterServiceDeps,
  call: UnaryCall,
  encode: (response: { header: ResponseHeader; members: Member[] }) => Uint8Array,
  run: (done: (result: Members | EtcdError) => void) => void,
): void {
  requireAdmin(deps.access, call);
  run((result) => {
    if (isEtcdError(result)) failCall(call, result);
    else call.respondBytes(encode({ header: headerOf(deps), members: [...result] }));
  });
}

/** etcd: the Cluster service leaves the revision out. */
function headerOf(deps: ClusterServiceDeps): ResponseHeader {
  return deps.header.header(0);
}
