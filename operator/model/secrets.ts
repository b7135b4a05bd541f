// Owns what is known about Secrets with certificates, and what a certificate to be made is like. No
// key and no certificate is here: the edge keeps them to itself.
import type { ObjectMeta } from '../api/meta.ts';

export interface CertificateFacts {
  /** SHA-256 of the certificate, hexadecimal. */
  readonly fingerprint: string;
  /** Fingerprint of the trusted authority that it leads to. */
  readonly signer: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** DNS names and addresses it is for. */
  readonly names: readonly string[];
}

/** A Secret with tls.crt, tls.key and ca.crt, as far as it could be read. */
export type ObservedSecret =
  | { readonly kind: 'missing' }
  | { readonly kind: 'unknown'; readonly message: string }
  | {
      readonly kind: 'present';
      readonly uid: string;
      /** The cluster is its owner. */
      readonly isOwn: boolean;
      /** The cluster that its label names. Secrets of cert-manager have no owner to tell by. */
      readonly cluster?: string;
      /** Fingerprint of the template it was made from, where the operator made it. */
      readonly template?: string;
      /** Undefined when there is none that could be used: `problem` says why. */
      readonly certificate?: CertificateFacts;
      readonly problem?: string;
      /** Fingerprints of the authorities that it trusts (ca.crt). */
      readonly trusted: readonly string[];
      /** Of those that were taken away from it last, and could be trusted again. */
      readonly former: readonly string[];
      /** What an authority was asked for with (ANNOTATION_ROTATE_CA). */
      readonly request?: string;
    };

export type PresentSecret = ObservedSecret & { readonly kind: 'present' };

/** What a certificate is good for: to sign others, to answer calls, to make them. */
export type CertificateUse = 'sign' | 'serve' | 'call';

export interface CertificateTemplate {
  /** Name, namespace, labels and owner of the Secret. */
  readonly metadata: ObjectMeta;
  /** The Secret of the authority that signs it; undefined when it signs itself. */
  readonly authority?: string;
  readonly commonName: string;
  readonly names: readonly string[];
  readonly uses: readonly CertificateUse[];
  readonly lifetimeMs: number;
}

/** A certificate that somebody else brings, in a Secret of the operator's own. */
export interface CertificateCopy {
  readonly metadata: ObjectMeta;
  /** The Secret that it comes from. */
  readonly source: string;
}
