// Condition reasons of EtcdUser. docs/operator/conditions.md is generated from them.

export const USER_CONDITION_MEANINGS = {
  Ready:
    'On an EtcdUser: the user matches its spec in etcd, and its Secret has all that is needed to connect.',
} as const;

export const USER_REASONS = {
  UserReady: 'The user may do what spec.permissions says, and nothing else. Nothing to do.',
  UserPending: 'The user, its role or its Secret is being created or changed. Wait.',
  ClusterMissing: 'There is no EtcdCluster of this name in the namespace.',
  ClusterUnavailable:
    'The EtcdCluster does not answer; the message says why. The operator retries. Ready turns Unknown for a user that was ready and cannot be checked.',
  ClusterTakingOver:
    'The EtcdCluster is taking over another cluster. Users, limits and quotas wait until that is done.',
  AuthNotEnabled:
    'The EtcdCluster has authentication disabled, so credentials would give access to all keys. Run the command in the message.',
  UsernameTaken:
    'Another EtcdUser has this username on the same cluster, and keeps it. Delete one, or create another with its own username.',
  SecretTaken:
    'There is a Secret with the name in the message that does not belong to this EtcdUser. It is left alone. Delete it, or create another EtcdUser with its own secretName.',
  SecretInvalid:
    'The Secret in the message is missing or has no usable password. Correct it. The last valid password stays in effect.',
  CertificateMissing:
    'Members require a certificate, and the Secret of this EtcdUser has no valid one. The message says what the operator needs to add it.',
  IssuerChanged:
    'cert-manager has renewed the certificate with a CA that members do not trust yet. The operator starts a CA rotation, and then delivers it. Wait.',
  SecretKeyUnavailable:
    'The user exists, but spec.secretKeys copies a key that its Secret does not have. Certificates exist only with TLS on the client port. Enable that, or change spec.secretKeys.',
  LimitsUnsupported:
    'The user exists, but the members run Go etcd or an older etcd-ts, which enforce no limits or quotas. Change the image, or remove spec.limits and spec.quotas.',
  InvalidSpec: 'The specification breaks a rule, named in the message.',
} as const;
export type UserReason = keyof typeof USER_REASONS;
