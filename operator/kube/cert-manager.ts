// Reads and applies cert-manager Certificates. cert-manager may be installed or removed while the
// operator runs, so they are polled instead of watched.

import { messageOf } from '../../lib/base/message-of.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_APPLIED_HASH } from '../api/labels.ts';
import { requestsOf } from '../api/tls.ts';
import type { CertificateRequest, ObservedRequest } from '../model/cert-manager.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { FOREIGN, KubeError, unlessMissing } from './kube-error.ts';
import type { Place } from './resource.ts';
import { ownerUidOf } from './secret-reader.ts';

const API_VERSION = 'cert-manager.io/v1';
const CERTIFICATES = { apiVersion: API_VERSION, plural: 'certificates' } as const;

export class CertManager {
  readonly #api: KubeApi;

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** Reads all Certificates that the spec requires. Never throws: errors yield `unknown`. */
  async observe(
    cluster: EtcdCluster,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, ObservedRequest>> {
    const { namespace = 'default', uid = '' } = cluster.metadata;
    const names = requestsOf(cluster);
    const found = await Promise.all(
      names.map(async (name) => [name, await this.look({ namespace, name }, uid, signal)] as const),
    );
    return new Map(found);
  }

  /** Reads one Certificate and checks its owner. Never throws: errors yield `unknown`. */
  async look(
    { namespace, name }: { readonly namespace: string; readonly name: string },
    ownerUid: string,
    signal: AbortSignal,
  ): Promise<ObservedRequest> {
    try {
      return await this.#look({ ...CERTIFICATES, namespace, name }, ownerUid, signal);
    } catch (error) {
      return { kind: 'unknown', message: messageOf(error) };
    }
  }

  /** Throws isForeign if a Certificate of this name has another owner. */
  async apply(certificate: CertificateRequest, signal: AbortSignal): Promise<void> {
    const { namespace = 'default', name, ownerReferences = [] } = certificate.metadata;
    const place = { ...CERTIFICATES, namespace, name };
    const seen = await this.#look(place, ownerReferences[0]?.uid ?? '', signal);
    if (seen.kind === 'present' && !seen.isOwn) {
      const words = `Certificate ${name} is not this cluster's`;
      throw new KubeError(words, { status: 409, reason: FOREIGN });
    }
    await this.#api.apply(place, { body: certificate, force: true }, signal);
  }

  async #look(place: Place, ownerUid: string, signal: AbortSignal): Promise<ObservedRequest> {
    const raw = await this.#api.get(place, signal).catch(unlessMissing);
    if (raw !== undefined) return decodeRequest(raw, ownerUid);
    // The API server returns 404 both for a missing object and for a missing API.
    const api = await this.#api.getPath(`/apis/${API_VERSION}`, signal).catch(unlessMissing);
    const isInstalled = listAt(recordAt(api), 'resources').some(
      ({ name }) => name === 'certificates',
    );
    return { kind: isInstalled ? 'missing' : 'notInstalled' };
  }
}

function decodeRequest(raw: unknown, ownerUid: string): ObservedRequest {
  const template = textAt(recordAt(raw, 'metadata', 'annotations'), ANNOTATION_APPLIED_HASH);
  return {
    kind: 'present',
    isOwn: ownerUidOf(raw) === ownerUid,
    ...(template === undefined ? {} : { template }),
    problem: problemOf(listAt(recordAt(raw, 'status'), 'conditions')),
  };
}

function problemOf(conditions: readonly Json[]): string {
  const ready = conditions.find(({ type }) => type === 'Ready');
  if (ready?.['status'] === 'True') return '';
  return textAt(ready ?? {}, 'message') ?? 'cert-manager has not answered yet';
}
