// Reads certificate Secrets by name, and writes those that the operator issues. There is no
// informer: watching requires permission to list all Secrets, while `get` exposes only those whose
// names are known. Reads are cached briefly. The planner gets only facts, and keys are passed only
// to operator/member.

import { fingerprintOf } from '../../lib/process/pem-bundle.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_APPLIED_HASH, ANNOTATION_ROTATE_CA, LABEL_CLUSTER } from '../api/labels.ts';
import { sourceTlsOf } from '../api/takeover.ts';
import { listsForGoEtcd, secretsOf } from '../api/tls.ts';
import { certificatesOf, fingerprintsOf, inspect } from '../certificates/inspect.ts';
import { issueCertificate, type KeyPair } from '../certificates/issue.ts';
import type { KubeAct } from '../model/action.ts';
import type { CertificateTemplate, ObservedSecret, PresentSecret } from '../model/secrets.ts';
import { recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { ownersOf } from './name-holder.ts';
import {
  ageFor,
  materialIn,
  ownerUidOf,
  type SecretName,
  SecretReader,
  secretsIn,
  secretText,
  secretValue,
} from './secret-reader.ts';

/** The PEM data for a TLS client. */
export interface CallMaterial {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

type IssueAct = KubeAct & { readonly kind: 'issueCertificate' };

/** Previously trusted CAs that an abort may restore. Members and clients do not read this entry. */
const FORMER = 'former.crt';
const PEM_LIST = '-----BEGIN X509 CRL-----';

interface Known {
  readonly resourceVersion: string;
  readonly ownerUid: string | undefined;
  readonly facts: Omit<PresentSecret, 'isOwn'>;
  readonly material: CallMaterial;
  readonly former: string;
}

/** The source of a certificate, and the CAs that its holders should trust. */
interface Origin {
  readonly make: () => Promise<KeyPair>;
  /** CAs in PEM: `wanted` holds the required ones, `known` others from the same source. */
  readonly wanted: string;
  readonly known: string;
}

export class TlsSecrets {
  readonly #api: KubeApi;
  readonly #reader: SecretReader<Known>;

  constructor(api: KubeApi) {
    this.#api = api;
    this.#reader = new SecretReader(api);
  }

  /** Reads all Secrets that the spec names or requires. Never throws: errors yield `unknown`. */
  async observe(
    cluster: EtcdCluster,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, ObservedSecret>> {
    const { namespace = 'default', uid } = cluster.metadata;
    const lists = listsForGoEtcd(cluster).map(({ name }) => name);
    const names = [...new Set([secretsOf(cluster), sourceTlsOf(cluster) ?? [], lists].flat())];
    return new Map(
      await Promise.all(
        names.map(async (name): Promise<[string, ObservedSecret]> => {
          const ageMs = ageFor(cluster, this.#reader.known(`${namespace}/${name}`));
          return [name, await this.look({ namespace, name }, uid, signal, ageMs)];
        }),
      ),
    );
  }

  /** Reads one Secret and checks its owner. Never throws: errors yield `unknown`. */
  async look(
    place: SecretName,
    ownerUid: string | undefined,
    signal: AbortSignal,
    ageMs?: number,
  ): Promise<ObservedSecret> {
    const found = await this.#reader.look(place, decodeSecret, signal, ageMs);
    if (found.kind !== 'present') return found;
    return { ...found.content.facts, isOwn: found.content.ownerUid === ownerUid };
  }

  /** Returns the same object until the Secret changes. `secret` is "namespace/name". */
  materialOf(secret: string): CallMaterial | undefined {
    return this.#reader.known(secret)?.material;
  }

  /** Invalidates a cached Secret that was changed elsewhere. `secret` is "namespace/name". */
  forget(secret: string): void {
    this.#reader.forget(secret);
  }

  /** Creates the Secret, or updates it if it still has the observed UID. */
  async issue(act: IssueAct, signal: AbortSignal): Promise<void> {
    const { template, uid, isTrustOnly, others } = act;
    const { namespace = 'default', name } = template.metadata;
    const before = uid === undefined ? undefined : await this.#read(namespace, name, signal);
    if (before?.facts.uid !== uid) {
      throw new KubeError(`the Secret ${name} has been replaced`, { status: 409 });
    }
    const origin =
      'source' in template
        ? await this.#copied(namespace, template.source, signal)
        : await this.#issued(namespace, template, signal);
    const isKept = isTrustOnly === true && before !== undefined;
    const pair = isKept ? pairOf(before) : await origin.make();
    // A CA trusts itself.
    const wanted = origin.wanted === '' ? pair.certificate : origin.wanted;
    const trustedBefore = before?.material.ca ?? '';
    const former = before?.former ?? '';
    const also =
      act.alsoTrusts && (await this.#usable(namespace, act.alsoTrusts, signal)).material.ca;
    const rest = [trustedBefore, others === 'restored' ? former : origin.known, also ?? ''];
    const dropped = others === 'dropped' ? trustedBefore : '';
    const data = {
      'tls.crt': secretValue(pair.certificate),
      'tls.key': secretValue(pair.key),
      'ca.crt': secretValue(others === 'dropped' ? wanted : joined(wanted, rest.join('\n'))),
      ...(dropped === former ? {} : { [FORMER]: secretValue(dropped) }),
    };
    const place = secretsIn(namespace);
    // A patch with the template's owner would remove the claims that co-own the Secret.
    const known = before && {
      uid,
      resourceVersion: before.resourceVersion,
      ownerReferences: undefined,
    };
    const metadata = { ...template.metadata, ...known };
    const body = { metadata, data };
    const head = { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls' };
    const answer =
      before === undefined
        ? await this.#api.create(place, { ...head, ...body }, signal)
        : await this.#api.patch({ ...place, name }, body, signal);
    this.#reader.remember({ namespace, name }, decodeSecret, answer);
  }

  async #issued(
    namespace: string,
    template: CertificateTemplate,
    signal: AbortSignal,
  ): Promise<Origin> {
    const { authority } = template;
    if (authority === undefined) {
      const make = (): Promise<KeyPair> => issueCertificate(template, undefined, Date.now());
      return { make, wanted: '', known: '' };
    }
    const signer = await this.#usable(namespace, authority, signal);
    const pair = pairOf(signer);
    return {
      make: () => issueCertificate(template, pair, Date.now()),
      wanted: pair.certificate,
      // During a rotation, the CA's Secret holds both the old and the new CA.
      known: signer.material.ca,
    };
  }

  async #copied(namespace: string, source: string, signal: AbortSignal): Promise<Origin> {
    const found = await this.#usable(namespace, source, signal);
    return { make: async () => pairOf(found), wanted: found.material.ca, known: '' };
  }

  async #usable(namespace: string, name: string, signal: AbortSignal): Promise<Known> {
    const found = await this.#read(namespace, name, signal);
    if (found?.facts.certificate === undefined) {
      throw new KubeError(`there is no certificate in ${name} yet`, { status: 409 });
    }
    return found;
  }

  #read(namespace: string, name: string, signal: AbortSignal): Promise<Known | undefined> {
    return this.#reader.read({ namespace, name }, decodeSecret, signal);
  }
}

/** Returns the same object for an unchanged Secret, because clients compare it by identity. */
function decodeSecret(raw: unknown, before: Known | undefined): Known {
  const metadata = recordAt(raw, 'metadata');
  const resourceVersion = textAt(metadata, 'resourceVersion') ?? '';
  if (before?.resourceVersion === resourceVersion) return before;
  const data = recordAt(raw, 'data');
  const { certificate, key, authorities } = materialIn(data);
  const annotations = recordAt(metadata, 'annotations');
  const template = textAt(annotations, ANNOTATION_APPLIED_HASH);
  const request = textAt(annotations, ANNOTATION_ROTATE_CA);
  const cluster = textAt(recordAt(metadata, 'labels'), LABEL_CLUSTER);
  const former = secretText(data, FORMER) ?? '';
  const pemLists = Object.keys(data).filter((name) => secretText(data, name)?.includes(PEM_LIST));
  return {
    resourceVersion,
    ownerUid: ownerUidOf(raw),
    facts: {
      kind: 'present',
      uid: textAt(metadata, 'uid') ?? '',
      ...(cluster === undefined ? {} : { cluster }),
      ...(template === undefined ? {} : { template }),
      ...(request === undefined ? {} : { request }),
      ...inspect({ certificate, key, authorities }),
      ...ownersOf(raw),
      former: fingerprintsOf(former),
      ...(pemLists.length === 0 ? {} : { pemLists }),
    },
    // Frozen, so that the clients of a cluster share one TLS context.
    material: Object.freeze({ ca: authorities ?? '', cert: certificate ?? '', key: key ?? '' }),
    former,
  };
}

/** A bundle of the required CAs, followed by the others that have not expired. */
function joined(wanted: string, others: string): string {
  const known = new Set(fingerprintsOf(wanted));
  const added = certificatesOf(others).filter((each) => {
    const print = fingerprintOf(each);
    const isNew = !known.has(print) && Date.parse(each.validTo) > Date.now();
    known.add(print);
    return isNew;
  });
  return [wanted.trimEnd(), ...added.map((each) => each.toString().trimEnd()), ''].join('\n');
}

function pairOf({ material }: Known): KeyPair {
  return { certificate: material.cert, key: material.key };
}
