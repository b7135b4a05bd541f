// Types for requested and observed cert-manager Certificates (cert-manager.io/v1). cert-manager
// writes a Secret with the Certificate's name.
import type { ObjectMeta } from '../api/meta.ts';

export interface IssuerRef {
  readonly name: string;
  readonly kind: string;
  readonly group: string;
}

export interface CertificateRequest {
  readonly apiVersion: 'cert-manager.io/v1';
  readonly kind: 'Certificate';
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly secretName: string;
    readonly issuerRef: IssuerRef;
    /** The etcd user of a client certificate. Ignored for servers. */
    readonly commonName?: string;
    readonly subject?: { readonly serialNumber: string };
    readonly uris?: readonly string[];
    readonly dnsNames?: readonly string[];
    readonly ipAddresses?: readonly string[];
    readonly usages: readonly string[];
    readonly duration: string;
    readonly renewBefore: string;
    readonly privateKey: {
      readonly algorithm: 'ECDSA';
      readonly size: 256;
      readonly rotationPolicy: 'Always';
    };
    readonly revisionHistoryLimit: number;
    readonly secretTemplate: { readonly labels: Readonly<Record<string, string>> };
  };
}

export type ObservedRequest =
  /** The API server has no Certificates. */
  | { readonly kind: 'notInstalled' }
  | { readonly kind: 'missing' }
  | { readonly kind: 'unknown'; readonly message: string }
  | {
      readonly kind: 'present';
      /** The cluster is its owner. */
      readonly isOwn: boolean;
      /** Fingerprint of the requested spec. */
      readonly template?: string;
      /** cert-manager's message while the Certificate is not ready; otherwise empty. */
      readonly problem: string;
    };
