// Lists, adds, updates, promotes and removes members.
import {
  decodeMemberAddResponse,
  decodeMemberListResponse,
  decodeMemberPromoteResponse,
  decodeMemberRemoveResponse,
  decodeMemberUpdateResponse,
  encodeMemberAddRequest,
  encodeMemberListRequest,
  encodeMemberPromoteRequest,
  encodeMemberRemoveRequest,
  encodeMemberUpdateRequest,
  type MemberAddResponse,
  type MemberListResponse,
  type MemberPromoteResponse,
  type MemberRemoveResponse,
  type MemberUpdateResponse,
} from '../lib/proto/gen/rpc.ts';
import { BOOLEAN, check, checkOptions, ID, STRINGS } from './arguments.ts';
import type { Caller } from './caller.ts';
import { type CallOptions, reading, writing } from './method.ts';

const SERVICE = '/etcdserverpb.Cluster';
const ADD = writing(`${SERVICE}/MemberAdd`, encodeMemberAddRequest, decodeMemberAddResponse);
const REMOVE = writing(
  `${SERVICE}/MemberRemove`,
  encodeMemberRemoveRequest,
  decodeMemberRemoveResponse,
);
const UPDATE = writing(
  `${SERVICE}/MemberUpdate`,
  encodeMemberUpdateRequest,
  decodeMemberUpdateResponse,
);
const PROMOTE = writing(
  `${SERVICE}/MemberPromote`,
  encodeMemberPromoteRequest,
  decodeMemberPromoteResponse,
);
const LIST = reading(`${SERVICE}/MemberList`, encodeMemberListRequest, decodeMemberListResponse);

/** Lists and changes the members: `client.cluster`. */
export class Cluster {
  readonly #caller: Caller;

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /**
   * Lists the members. With `linearizable: false`, one member answers from its own state, which may
   * be stale.
   * @example
   * ```ts
   * const { members } = await client.cluster.memberList();
   * ```
   */
  async memberList(
    options: CallOptions & { readonly linearizable?: boolean } = {},
  ): Promise<MemberListResponse> {
    checkOptions(options, { linearizable: BOOLEAN });
    return this.#caller.unary(LIST, { linearizable: options.linearizable ?? true }, options);
  }

  /**
   * Adds a member. Start its process afterwards.
   * @throws EtcdError `unhealthy`, `tooManyLearners`.
   * @example
   * ```ts
   * await client.cluster.memberAdd(['http://10.0.0.4:2380'], { isLearner: true });
   * ```
   */
  async memberAdd(
    peerUrls: readonly string[],
    options: CallOptions & { readonly isLearner?: boolean } = {},
  ): Promise<MemberAddResponse> {
    check('peerUrls', peerUrls, STRINGS);
    checkOptions(options, { isLearner: BOOLEAN });
    const request = { peerUrls, isLearner: options.isLearner ?? false };
    return this.#caller.unary(ADD, request, options);
  }

  /**
   * Removes a member, which then stops.
   * @throws EtcdError `memberNotFound`, `unhealthy`.
   * @example
   * ```ts
   * await client.cluster.memberRemove(member.id);
   * ```
   */
  async memberRemove(id: bigint, options: CallOptions = {}): Promise<MemberRemoveResponse> {
    check('id', id, ID);
    return this.#caller.unary(REMOVE, { id }, options);
  }

  /**
   * Changes the peer URLs of a member.
   * @throws EtcdError `memberNotFound`.
   * @example
   * ```ts
   * await client.cluster.memberUpdate(member.id, ['http://10.0.0.5:2380']);
   * ```
   */
  async memberUpdate(
    id: bigint,
    peerUrls: readonly string[],
    options: CallOptions = {},
  ): Promise<MemberUpdateResponse> {
    check('id', id, ID);
    check('peerUrls', peerUrls, STRINGS);
    return this.#caller.unary(UPDATE, { id, peerUrls }, options);
  }

  /**
   * Promotes a learner that has caught up to a voting member.
   * @throws EtcdError `learnerNotReady`, `memberNotLearner`.
   * @example
   * ```ts
   * await client.cluster.memberPromote(member.id);
   * ```
   */
  async memberPromote(id: bigint, options: CallOptions = {}): Promise<MemberPromoteResponse> {
    check('id', id, ID);
    return this.#caller.unary(PROMOTE, { id }, options);
  }
}
