// Issues and renews the certificates of a cluster, and decides whether members can start with them.
//
// ca-rotation.ts describes how a CA is replaced.

import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { ANNOTATION_APPLIED_HASH, ANNOTATION_ROTATE_CA } from '../../api/labels.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { formatTime } from '../../api/time.ts';
import {
  issuedNames,
  listsForGoEtcd,
  ROTATION_ABORTED,
  type Surface,
  secretsOf,
  tlsSecretNames,
} from '../../api/tls.ts';
import { compareVersions, isOurImage } from '../../api/versions.ts';
import { type Action, inChain, normal } from '../../model/action.ts';
import type {
  CertificateCopy,
  CertificateTemplate,
  ObservedSecret,
  PresentSecret,
} from '../../model/secrets.ts';
import { buildCertificates, buildCopies, memberWildcard } from '../../specs/certificates.ts';
import { leafOf, renewalMsOf, wantedAuthorities } from '../view/authorities.ts';
import { RENEWED_AT_FRACTION } from '../view/limits.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { hasLost, isBeforeJoin, type Rotation, rotationOf, STARTING_OVER } from './ca-rotation.ts';
import { isForeignRequest, problemWithRequest } from './cert-manager.ts';

export interface Trouble {
  readonly reason: ConditionReason;
  readonly message: string;
}

/** Issues or reissues certificates, CAs first. */
export function reconcileCertificates(view: ClusterView): readonly Action[] {
  const rotation = rotationOf(view);
  const actions = templatesOf(view).flatMap((template) => {
    const seen = view.observed.secrets.get(template.metadata.name);
    // An unreadable Secret may still be valid.
    if (seen === undefined || seen.kind === 'unknown') return [];
    const change = changeOf(view, rotation, { template, seen });
    if (change === undefined) return [];
    const { why, ...rest } = change;
    const marked = withRequest(view, template);
    const event = normal('CertificateIssued', `${template.metadata.name}: ${why}`);
    const named = seen.kind === 'present' ? { uid: seen.uid } : {};
    const routine = seen.kind === 'present' && seen.certificate ? { isRoutine: true as const } : {};
    const action = {
      kind: 'issueCertificate',
      template: marked,
      event,
      ...named,
      ...rest,
    } as const;
    return [{ ...action, ...routine }];
  });
  return inChain('certificates', actions);
}

type Template = CertificateTemplate | CertificateCopy;

function templatesOf({ context }: ClusterView): readonly Template[] {
  return [...buildCertificates(context), ...buildCopies(context)];
}

/** What is written, and why. */
type Change = { readonly why: string } & Pick<
  Action & { readonly kind: 'issueCertificate' },
  'isTrustOnly' | 'others' | 'alsoTrusts'
>;

interface Kept {
  readonly template: Template;
  readonly seen: Exclude<ObservedSecret, { readonly kind: 'unknown' }>;
}

function changeOf(
  view: ClusterView,
  rotation: Rotation | undefined,
  { template, seen }: Kept,
): Change | undefined {
  // Members keep the certificate they have until a valid one takes its place.
  if ('source' in template && problemWith(view, template.source) !== undefined) return undefined;
  if (hasForeignOrigin(view, template)) return undefined;
  if (seen.kind === 'missing') return { why: 'created' };
  // Never write to a Secret of another owner.
  if (!seen.isOwn) return undefined;
  const { certificate, problem } = seen;
  if (certificate === undefined) return { why: `recreated: ${problem}` };
  const isAuthority = !('source' in template) && template.authority === undefined;
  const hasExpired = certificate.notAfterMs <= view.nowMs;
  if (!('source' in template) && isPremature(seen, view.nowMs)) {
    // Keep a CA that clients have used successfully, regardless of this clock.
    const isUnused = view.clusterId === undefined || rotation !== undefined;
    if (!isAuthority || isUnused) return { why: 'renewed: it is not valid yet' };
  }
  if (isAuthority && (rotation === undefined || hasExpired)) return newAuthority(view, seen);
  const wanted = isAuthority
    ? [certificate.fingerprint]
    : wantedAuthorities(view, surfaceOf(view, template));
  if (wanted === undefined) return undefined;
  // An expired certificate is useless, so do not wait for a rotation step.
  if (hasExpired) return { why: 'renewed: it has expired' };
  if (isBeforeJoin(view) && seen.trusted.some((print) => !wanted.includes(print))) {
    return { why: 'replaced for another CA', others: 'dropped' };
  }
  if (wanted.some((print) => !seen.trusted.includes(print))) {
    // Once it is trusted, only the status shows that a rotation has started over. That is stored
    // first, or the new CA could sign before anybody has loaded it.
    const stored = view.cluster.status?.caRotation?.since;
    if (rotation?.since === STARTING_OVER && stored !== STARTING_OVER) return undefined;
    return { why: 'trusts a new CA', isTrustOnly: true };
  }
  const alsoTrusts = untrustedMembers(view, template, seen);
  if (alsoTrusts !== undefined)
    return { why: "trusts the members' CA", isTrustOnly: true, alsoTrusts };
  if (rotation?.isAborted === true && rotation.phase === 'Retire' && hasLost(seen)) {
    return { why: 'trusts the former CA again', isTrustOnly: true, others: 'restored' };
  }
  const why = isAuthority ? undefined : reissueReason(view, rotation, { template, seen });
  if (why !== undefined) return { why };
  const isSpare = seen.trusted.some((print) => !wanted.includes(print));
  if (rotation?.phase !== 'Retire' || rotation.isAborted || !isSpare) return undefined;
  return { why: 'trusts only the new CA', isTrustOnly: true, others: 'dropped' };
}

/**
 * The members' Secret, if that of clients does not trust its certificate. After a change from
 * secretRef to another source, the two come from different CAs until the rotation has ended.
 */
function untrustedMembers(
  view: ClusterView,
  { metadata }: Template,
  { trusted }: PresentSecret,
): string | undefined {
  const { server, client } = tlsSecretNames(view.context.name);
  const leaf = metadata.name === client ? leafOf(view, server) : undefined;
  const { signer = '', notAfterMs = 0 } = leaf?.certificate ?? {};
  const isLacking = leaf?.trusted.includes(signer) === true && !trusted.includes(signer);
  return isLacking && notAfterMs > view.nowMs ? server : undefined;
}

/** A Secret of another owner is never copied or used for signing. */
function hasForeignOrigin(view: ClusterView, template: Template): boolean {
  if ('source' in template) return isForeignRequest(view, template.source);
  const authority = view.observed.secrets.get(template.authority ?? '');
  return authority?.kind === 'present' && !authority.isOwn;
}

/**
 * Decides whether to replace a CA. A new rotation starts only after the previous one has finished.
 */
function newAuthority({ cluster, nowMs }: ClusterView, seen: PresentSecret): Change | undefined {
  if (isTakingOver(cluster)) return undefined;
  const request = cluster.metadata.annotations?.[ANNOTATION_ROTATE_CA];
  if (request !== undefined && request !== ROTATION_ABORTED && request !== seen.request) {
    return { why: `replaced, as ${ANNOTATION_ROTATE_CA} asks` };
  }
  return isDue(seen, nowMs)
    ? { why: 'replaced: two thirds of its lifetime have passed' }
    : undefined;
}

/** The reason to reissue a certificate, provided that all parties trust its new signer. */
function reissueReason(
  view: ClusterView,
  rotation: Rotation | undefined,
  { template, seen }: { readonly template: Template; readonly seen: PresentSecret },
): string | undefined {
  if (rotation?.phase === 'Overlap' && !rotation.isAborted) return undefined;
  const isOld = isDue(seen, view.nowMs);
  // After an abort, reissue only certificates that are due for renewal.
  if (rotation?.isAborted === true && !isOld) return undefined;
  const isServer = template.metadata.name === tlsSecretNames(view.context.name).server;
  const hasNames = seen.template === template.metadata.annotations?.[ANNOTATION_APPLIED_HASH];
  if (rotation?.keepsServer === true && isServer && hasNames) return undefined;
  if ('source' in template) {
    const source = view.observed.secrets.get(template.source);
    const print = source?.kind === 'present' ? source.certificate?.fingerprint : undefined;
    return print === seen.certificate?.fingerprint ? undefined : `copied from ${template.source}`;
  }
  if (isOld) return 'renewed';
  const wanted = wantedAuthorities(view, surfaceOf(view, template));
  if (wanted?.includes(seen.certificate?.signer ?? '') !== true) {
    return 'renewed by the new CA';
  }
  return hasNames ? undefined : 'renewed for other names';
}

function surfaceOf({ context }: ClusterView, { metadata }: Template): Surface {
  const { server, client, clientCa } = tlsSecretNames(context.name);
  return [server, client, clientCa].includes(metadata.name) ? 'client' : 'peer';
}

/**
 * Records the rotation request on the CA's Secret, so that it does not trigger a second rotation.
 */
function withRequest({ cluster }: ClusterView, template: Template): Template {
  const request = cluster.metadata.annotations?.[ANNOTATION_ROTATE_CA];
  const isAuthority = !('source' in template) && template.authority === undefined;
  if (!isAuthority || request === undefined || request === ROTATION_ABORTED) return template;
  const annotations = { ...template.metadata.annotations, [ANNOTATION_ROTATE_CA]: request };
  return { ...template, metadata: { ...template.metadata, annotations } };
}

/**
 * True if the certificate was issued by a clock that was ahead. This clock may be behind instead,
 * so it counts only if a certificate issued now would also be valid at that other time.
 */
export function isPremature(
  { certificate }: Pick<PresentSecret, 'certificate'>,
  nowMs: number,
): boolean {
  const { notBeforeMs = 0, notAfterMs = 0 } = certificate ?? {};
  const aheadMs = notBeforeMs - nowMs;
  return aheadMs > 0 && aheadMs < (notAfterMs - notBeforeMs) * (1 - RENEWED_AT_FRACTION);
}

/** A certificate that ends with its CA gains nothing from a renewal by that CA. */
export function isDue({ certificate }: Pick<PresentSecret, 'certificate'>, nowMs: number): boolean {
  if (certificate === undefined) return true;
  return certificate.authority === undefined && nowMs >= renewalMsOf(certificate);
}

/**
 * Blocks all work that stops or adds a member while new Pods would fail to start or be unreachable
 * for lack of certificates. A port that is yet to change to TLS needs none for that.
 */
export function awaitCertificates(
  view: ClusterView,
  ports: readonly Surface[] = [...view.context.encrypted, ...view.context.opened],
): Step | undefined {
  const templates = templatesOf(view).filter((each) => ports.includes(surfaceOf(view, each)));
  const isHeld = templates.some(({ metadata }) => problemWithIssued(view, metadata.name));
  // A problem with a source Secret explains why its copy is missing.
  const trouble = isHeld ? problemWithCertificates(view) : problemWithList(view);
  if (trouble === undefined) return undefined;
  const isMoving = trouble.reason === 'CertificatesPending';
  return { actions: [], ...trouble, isMoving };
}

const UNREAD: ObservedSecret = { kind: 'unknown', message: 'not read yet' };

/** The first problem with the Secrets that members and the operator need. */
export function problemWithCertificates(view: ClusterView): Trouble | undefined {
  const made = new Set(templatesOf(view).map(({ metadata }) => metadata.name));
  for (const name of secretsOf(view.cluster)) {
    const trouble = made.has(name)
      ? problemWithIssued(view, name)
      : (problemWithRequest(view, name) ?? problemWith(view, name));
    if (trouble !== undefined) return trouble;
  }
  return undefined;
}

function problemWithIssued({ nowMs, observed }: ClusterView, name: string): Trouble | undefined {
  const seen = observed.secrets.get(name) ?? UNREAD;
  if (seen.kind === 'unknown') return unreadable(name, seen.message);
  if (seen.kind === 'present' && !seen.isOwn) {
    const message = `Secret ${name} is not this cluster's and is left alone`;
    return { reason: 'NameTaken', message };
  }
  const isGood = seen.kind === 'present' && (seen.certificate?.notAfterMs ?? 0) > nowMs;
  return isGood ? undefined : { reason: 'CertificatesPending', message: `${name} is being issued` };
}

/** Checks a Secret that the user or cert-manager provides. */
function problemWith({ nowMs, context, observed }: ClusterView, name: string): Trouble | undefined {
  const seen = observed.secrets.get(name) ?? UNREAD;
  if (seen.kind === 'unknown') return unreadable(name, seen.message);
  if (seen.kind === 'missing') {
    return { reason: 'SecretMissing', message: `there is no Secret ${name}` };
  }
  const invalid = (problem: string): Trouble => ({
    reason: 'SecretInvalid',
    message: `Secret ${name}: ${problem}`,
  });
  const { certificate, problem } = seen;
  if (certificate === undefined) return invalid(problem ?? 'it has no certificate');
  if (certificate.notAfterMs <= nowMs) {
    const file = certificate.authority === undefined ? 'tls.crt' : 'the CA of tls.crt';
    return invalid(`${file} has expired on ${formatTime(certificate.notAfterMs)}`);
  }
  const needed = memberWildcard(context);
  const isOfClients = name === issuedNames(context.name).client;
  if (!isOfClients && !certificate.names.includes(needed))
    return invalid(`tls.crt is not for ${needed}`);
  return undefined;
}

/**
 * Detects a revocation list in PEM, with which Go etcd refuses every client. Only a change of image
 * waits, since an image that already runs may be etcd-ts under another name.
 */
function problemWithList({ cluster, observed, context }: ClusterView): Trouble | undefined {
  const list = listsForGoEtcd(cluster).find(({ name, key }) => {
    const seen = observed.secrets.get(name);
    return seen?.kind === 'present' && seen.pemLists?.includes(key);
  });
  if (list === undefined || compareVersions(context.targetVersion, '3.6.0') < 0) return undefined;
  if (!observed.pods.some(({ spec }) => isOurImage(spec.containers[0].image))) return undefined;
  const message = `Secret ${list.name}: ${list.key} is PEM, and Go etcd reads only DER; convert it with openssl crl -outform DER`;
  return { reason: 'SecretInvalid', message };
}

function unreadable(name: string, message: string): Trouble {
  return { reason: 'SecretUnreadable', message: `Secret ${name}: ${message}` };
}

/** The order is stable, so that unchanged certificates cause no status write. */
export function certificatesIn(view: ClusterView): Pick<EtcdClusterStatus, 'certificates'> {
  const found = secretsOf(view.cluster).flatMap((secret) => {
    const seen = view.observed.secrets.get(secret);
    if (seen?.kind !== 'present' || seen.certificate === undefined) return [];
    return [{ secret, expires: formatTime(seen.certificate.notAfterMs) }];
  });
  return found.length === 0 ? {} : { certificates: found };
}
