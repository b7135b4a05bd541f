// Types for the observed state of an EtcdUser, and for actions on it. Users are planned separately
// from their cluster: they change no member, and there may be hundreds.
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EtcdUser } from '../api/etcd-user.ts';
import type { EtcdUserStatus } from '../api/gen/etcd-user.ts';
import type { ObjectMeta, StringMap } from '../api/meta.ts';
import type { Action, EventText } from './action.ts';
import type { SeenAccount } from './auth.ts';
import type { ObservedRequest } from './cert-manager.ts';
import type { CertificateFacts, CertificateTemplate, ObservedSecret } from './secrets.ts';

/** The state available from the caches. */
export interface KnownUser {
  readonly user: EtcdUser;
  /** Undefined when there is no cluster of this name. */
  readonly cluster?: EtcdCluster;
  /** All EtcdUsers of the cluster. */
  readonly all: readonly EtcdUser[];
}

/** What an EtcdUser's Secret has beside its credentials. */
export interface Extras {
  /** Keys with these values, which are not secret. */
  readonly values: StringMap;
  /** Keys with the value of another key. A copy is left alone while that key is absent. */
  readonly copies: StringMap;
  /** Those of spec.secretTemplate. */
  readonly labels: StringMap;
  readonly annotations: StringMap;
}

/** A copy that differs from its source has an empty text in `copies`. */
export interface ObservedExtras extends Extras {
  /** The sources of copies that the Secret lacks. */
  readonly absent: readonly string[];
}

type Unread = { readonly kind: 'missing' } | { readonly kind: 'unknown'; readonly message: string };

/** An EtcdUser's Secret, without its password and its private key. */
export interface UserSecret {
  readonly kind: 'present';
  readonly isOwn: boolean;
  /** Its resourceVersion, which changes with the password. */
  readonly version: string;
  readonly username: string | undefined;
  readonly hasPassword: boolean;
  /** Why its password cannot be used. */
  readonly passwordProblem?: string;
  /** Undefined if the certificate is unusable; `problem` gives the reason. */
  readonly certificate?: CertificateFacts;
  readonly problem?: string;
  /** Fingerprints of the CAs in ca.crt. */
  readonly trusted: readonly string[];
  /** Fingerprint of the certificate's template, if the operator signed it. */
  readonly template?: string;
  readonly extras: ObservedExtras;
}

/** The Secret of spec.passwordSecret. */
export type GivenPassword =
  Unread | { readonly kind: 'present'; readonly problem?: string; readonly isCopied: boolean };

/** Where the next certificate of a user comes from. */
export type UserIssuer =
  /** The operator signs with the key in this Secret. `signer` is the CA's fingerprint. */
  | { readonly kind: 'key'; readonly secret: string; readonly signer: string }
  /** cert-manager has written a certificate into this Secret. */
  | { readonly kind: 'issued'; readonly secret: string; readonly certificate: CertificateFacts }
  | { readonly kind: 'none'; readonly problem: string };

/** The Secrets that concern a user. The last five are read only if the client port has TLS. */
export interface UserSecrets {
  readonly secret: Unread | UserSecret;
  readonly given?: GivenPassword;
  /** The record of api/usernames.ts; undefined without its Secret. */
  readonly usernames?: readonly string[] | undefined;
  /** The Secret that members mount for the client port. */
  readonly server?: ObservedSecret;
  /** The operator's client certificate. In a rotation, users change their CA when it does. */
  readonly caller?: ObservedSecret;
  readonly issuer?: UserIssuer;
  /** The fingerprints of the clients' CAs whose certificates the peer port would accept too. */
  readonly peerSigners?: readonly string[];
  /** The user's Certificate, with cert-manager. */
  readonly request?: ObservedRequest;
}

/** Adds the state that needs requests: Secrets from the API server, and the account from etcd. */
export interface ObservedUser extends KnownUser, UserSecrets {
  readonly account: SeenAccount;
}

/** Creates or updates a user's Secret in one write. What it does not name stays as it is. */
export interface SecretWrite {
  readonly kind: 'writeUserSecret';
  readonly metadata: ObjectMeta;
  readonly extras: Extras;
  /** The password is copied from `source`. Without one it is generated, if the Secret has none. */
  readonly login?: { readonly username: string; readonly source?: string };
  /** The Secret whose ca.crt is copied. */
  readonly trust?: string;
  /** `source` has the key that signs `template`, or without one the certificate to copy. */
  readonly certificate?: { readonly source: string; readonly template?: CertificateTemplate };
  readonly event: EventText;
}

export type UserAct =
  | { readonly kind: 'addUserFinalizer' | 'removeUserFinalizer'; readonly event: EventText }
  | SecretWrite
  | Extract<Action, { readonly kind: 'applyCertificate' | 'changeAuth' | 'recordUsernames' }>;

export interface UserStep {
  /** Executed in order, up to the first failure. */
  readonly acts: readonly UserAct[];
  readonly status: EtcdUserStatus;
}
