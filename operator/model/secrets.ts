// Types for observed certificate Secrets and for certificate templates. They hold no keys or
// certificates, which stay in operator/kube.
import type { ObjectMeta } from '../api/meta.ts';

export interface Lifetime {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export interface CertificateFacts extends Lifetime {
  /** SHA-256 of the certificate, hexadecimal. */
  readonly fingerprint: string;
  /** Fingerprint of the trusted CA that it chains to. */
  readonly signer: string;
  /** Set if that CA ends first. `notAfterMs` is then the CA's end. */
  readonly authority?: Lifetime;
  /** Undefined if its subject has none. */
  readonly commonName?: string;
  /** The DNS names and IP addresses that it is valid for. */
  readonly names: readonly string[];
}

export interface Owners {
  /** An operator wrote the Secret, and no cluster owns it. */
  readonly isOrphan?: true;
  /** The claims that co-own it. */
  readonly claimUids?: readonly string[];
  /** The record of api/usernames.ts. */
  readonly usernames?: readonly string[];
}

/** A Secret with tls.crt, tls.key and ca.crt, as far as it could be read. */
export type ObservedSecret =
  | { readonly kind: 'missing' }
  | { readonly kind: 'unknown'; readonly message: string }
  | (Owners & {
      readonly kind: 'present';
      readonly uid: string;
      /** The cluster is its owner. */
      readonly isOwn: boolean;
      /** The cluster in its label, since cert-manager's Secrets have no owner reference. */
      readonly cluster?: string;
      /** Fingerprint of its template, if the operator issued it. */
      readonly template?: string;
      /** Undefined if the certificate is unusable; `problem` gives the reason. */
      readonly certificate?: CertificateFacts;
      readonly problem?: string;
      /** Fingerprints of the authorities that it trusts (ca.crt). */
      readonly trusted: readonly string[];
      /** Fingerprints of the CAs dropped last, which an abort can restore. */
      readonly former: readonly string[];
      /** The Secret's keys that hold a revocation list in PEM. */
      readonly pemLists?: readonly string[];
      /** The ANNOTATION_ROTATE_CA value that requested this CA. */
      readonly request?: string;
    });

export type PresentSecret = ObservedSecret & { readonly kind: 'present' };

/** A certificate's purpose: signing others, server authentication, or client authentication. */
export type CertificateUse = 'sign' | 'serverAuth' | 'clientAuth';

export interface CertificateTemplate {
  /** Name, namespace, labels and owner of the Secret. */
  readonly metadata: ObjectMeta;
  /** The Secret of the signing CA; undefined for a self-signed certificate. */
  readonly authority?: string;
  /** Empty for a certificate that names no user. */
  readonly commonName: string;
  readonly names: readonly string[];
  readonly uses: readonly CertificateUse[];
  readonly lifetimeMs: number;
}

/** An externally issued certificate, copied into a Secret that the operator owns. */
export interface CertificateCopy {
  readonly metadata: ObjectMeta;
  /** The Secret that it comes from. */
  readonly source: string;
}
