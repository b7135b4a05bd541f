// Types for the observed state of an EtcdUser, and for actions on it. Users are planned separately
// from their cluster: they change no member, and there may be hundreds.
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EtcdUser } from '../api/etcd-user.ts';
import type { EtcdUserStatus } from '../api/gen/etcd-user.ts';
import type { Action, ActionKind, EventText } from './action.ts';
import type { ObservedLogin, SeenAccount } from './auth.ts';
import type { ExtraKeys, ObservedSecret } from './secrets.ts';

/** The state available from the caches. */
export interface KnownUser {
  readonly user: EtcdUser;
  /** Undefined when there is no cluster of this name. */
  readonly cluster?: EtcdCluster;
  /** All EtcdUsers of the cluster. */
  readonly all: readonly EtcdUser[];
}

/** Adds the state that needs requests: Secrets from the API server, and the account from etcd. */
export interface ObservedUser extends KnownUser {
  /** The user's password Secret. */
  readonly login?: ObservedLogin;
  /** The user's certificate Secret. `example` is the operator's own client certificate. */
  readonly certificate?: ObservedSecret;
  readonly example?: ObservedSecret;
  readonly account: SeenAccount;
}

export type UserAct =
  | { readonly kind: 'addUserFinalizer' | 'removeUserFinalizer'; readonly event: EventText }
  | { readonly kind: 'setExtraKeys'; readonly extras: ExtraKeys; readonly event: EventText }
  | Extract<Action, { readonly kind: UserActKind }>;
type UserActKind = ActionKind & ('createLogin' | 'issueCertificate' | 'changeAuth');

export interface UserStep {
  /** Executed in order, up to the first failure. */
  readonly acts: readonly UserAct[];
  readonly status: EtcdUserStatus;
}
