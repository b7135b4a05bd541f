// Builds the certificate of an EtcdUser: a template that the operator signs, or a request to
// cert-manager.
import { commonNameOf, type EtcdUser, usernameOf, userRequestName } from '../api/etcd-user.ts';
import { fingerprint } from '../api/hash.ts';
import { ANNOTATION_APPLIED_HASH, ANNOTATION_RENEW, clusterLabels } from '../api/labels.ts';
import type { ObjectMeta } from '../api/meta.ts';
import { parseDuration } from '../api/time.ts';
import { tlsSecretNames } from '../api/tls.ts';
import type { CertificateRequest } from '../model/cert-manager.ts';
import type { CertificateTemplate } from '../model/secrets.ts';
import { buildRequest, CLIENT_USAGES, type WantedCertificate } from './cert-manager.ts';
import { CERTIFICATE_LIFETIME_MS } from './limits.ts';

/** Its hash changes with everything that calls for a new certificate. */
export function buildUserCertificate(user: EtcdUser): CertificateTemplate {
  const certificate = {
    authority: tlsSecretNames(user.spec.clusterName).clientCa,
    commonName: commonNameOf(user),
    names: [],
    uses: ['clientAuth'],
    lifetimeMs: lifetimeMsOf(user),
  } as const;
  const hash = fingerprint({ ...certificate, renewal: renewalOf(user) });
  const annotations = { [ANNOTATION_APPLIED_HASH]: hash };
  return { ...certificate, metadata: { name: user.metadata.name, annotations } };
}

/**
 * cert-manager issues again when the subject changes. Its serial number therefore follows requests
 * to renew, and `signer`, the CA of the operator's own one, so that a rotation includes users.
 */
export function buildUserRequest(
  user: EtcdUser,
  issuerRef: WantedCertificate['issuerRef'],
  signer: string,
): CertificateRequest {
  const commonName = commonNameOf(user);
  // cert-manager requires at least one name.
  const name = commonName === '' ? { uris: [`urn:etcd-ts:${usernameOf(user)}`] } : { commonName };
  const subject = { serialNumber: fingerprint([signer, renewalOf(user)]) };
  const wanted = { issuerRef, ...name, subject, usages: CLIENT_USAGES };
  return buildRequest(userMetadata(user, userRequestName(user)), wanted, lifetimeMsOf(user));
}

/** For an object that belongs to the user, and is deleted with it. */
export function userMetadata(
  { apiVersion, kind, metadata, spec }: EtcdUser,
  name: string,
): ObjectMeta {
  const { namespace = 'default', uid = '' } = metadata;
  const owner = { apiVersion, kind, name: metadata.name, uid };
  return {
    name,
    namespace,
    labels: clusterLabels(spec.clusterName, 'user'),
    ownerReferences: [{ ...owner, controller: true, blockOwnerDeletion: true }],
  };
}

function lifetimeMsOf({ spec }: EtcdUser): number {
  return parseDuration(spec.certificate?.duration ?? '') ?? CERTIFICATE_LIFETIME_MS;
}

function renewalOf({ metadata }: EtcdUser): string | undefined {
  return metadata.annotations?.[ANNOTATION_RENEW];
}
