// Chooses a user's credentials by the client port of its cluster: a certificate that the operator
// issues, the user's own, or a password.
import { usesCommonName } from '../../api/auth.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { type EtcdUser, usernameOf, userSecretName } from '../../api/etcd-user.ts';
import { fingerprint } from '../../api/hash.ts';
import { ANNOTATION_APPLIED_HASH, clusterLabels } from '../../api/labels.ts';
import type { ObjectMeta } from '../../api/meta.ts';
import { tlsSecretNames } from '../../api/tls.ts';
import { normal } from '../../model/action.ts';
import type { CertificateTemplate } from '../../model/secrets.ts';
import type { ObservedUser, UserAct } from '../../model/users.ts';
import { CERTIFICATE_LIFETIME_MS } from '../../specs/limits.ts';
import { isPremature } from '../tls/certificates.ts';
import { RENEWED_AT_FRACTION } from '../view/limits.ts';
import { wantedExtras } from './extra-keys.ts';

export type Credentials =
  /** The operator signs it. */
  | 'certificate'
  /** Members require a certificate that the operator cannot sign, so the user supplies it. */
  | 'brought'
  | 'password';

export function credentialsOf(cluster: EtcdCluster): Credentials {
  if (!usesCommonName(cluster)) return 'password';
  return cluster.spec.tls?.client?.auto === true ? 'certificate' : 'brought';
}

/** The actions that create or renew the user's Secret, if needed. */
export function keepSecret(seen: ObservedUser, nowMs: number): readonly UserAct[] {
  const { user, cluster } = seen;
  if (cluster === undefined) return [];
  const metadata = metadataOf(user, cluster);
  const wanted = wantedExtras(seen);
  const extras = wanted === undefined ? {} : { extras: wanted };
  if (credentialsOf(cluster) === 'password') {
    if (seen.login?.kind !== 'missing') return [];
    const event = normal('SecretCreated', `${metadata.name}: name and password of the user`);
    return [{ kind: 'createLogin', user: usernameOf(user), metadata, ...extras, event }];
  }
  const change = credentialsOf(cluster) === 'certificate' ? changeOf(seen, nowMs) : undefined;
  if (change === undefined) return [];
  const { why, ...how } = change;
  const uid = seen.certificate?.kind === 'present' ? { uid: seen.certificate.uid } : {};
  const event = normal('CertificateIssued', `${metadata.name}: ${why}`);
  const template = templateOf(user, cluster);
  return [{ kind: 'issueCertificate', template, ...uid, ...how, ...extras, event }];
}

type Change = { readonly why: string } & Pick<IssueAct, 'isTrustOnly' | 'others'>;
type IssueAct = UserAct & { readonly kind: 'issueCertificate' };

/**
 * Follows the signer and CAs of the operator's client certificate, because members trust that
 * signer even during a CA rotation.
 */
function changeOf({ certificate, example }: ObservedUser, nowMs: number): Change | undefined {
  if (certificate === undefined || certificate.kind === 'unknown') return undefined;
  if (certificate.kind === 'missing') return { why: 'created' };
  const { certificate: own, trusted, problem } = certificate;
  if (own === undefined) return { why: `recreated: ${problem}` };
  if (isPremature(certificate, nowMs)) return { why: 'renewed: it is not valid yet' };
  const { notBeforeMs, notAfterMs } = own;
  if (nowMs >= notBeforeMs + (notAfterMs - notBeforeMs) * RENEWED_AT_FRACTION) {
    return { why: 'renewed' };
  }
  if (example?.kind !== 'present' || example.certificate === undefined) return undefined;
  const { trusted: wanted } = example;
  if (wanted.some((print) => !trusted.includes(print))) {
    return { why: 'trusts a new CA', isTrustOnly: true };
  }
  if (example.certificate.signer !== own.signer) return { why: 'renewed by the new CA' };
  if (trusted.every((print) => wanted.includes(print))) return undefined;
  return { why: 'trusts only the new CA', isTrustOnly: true, others: 'dropped' };
}

function templateOf(user: EtcdUser, cluster: EtcdCluster): CertificateTemplate {
  const certificate = {
    authority: tlsSecretNames(cluster.metadata.name).clientCa,
    commonName: usernameOf(user),
    names: [],
    uses: ['clientAuth'],
    lifetimeMs: CERTIFICATE_LIFETIME_MS,
  } as const;
  const metadata = metadataOf(user, cluster);
  const annotations = { [ANNOTATION_APPLIED_HASH]: fingerprint(certificate) };
  return { ...certificate, metadata: { ...metadata, annotations } };
}

function metadataOf(user: EtcdUser, cluster: EtcdCluster): ObjectMeta {
  const { apiVersion, kind, metadata } = user;
  const { name, namespace = 'default', uid = '' } = metadata;
  return {
    name: userSecretName(user),
    namespace,
    labels: clusterLabels(cluster.metadata.name, 'user'),
    ownerReferences: [{ apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }],
  };
}
