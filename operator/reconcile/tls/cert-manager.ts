// Requests certificates from cert-manager when spec.tls names an issuer, and reports those that are
// not issued. A cluster whose members have certificates does not need it to run.
import { ANNOTATION_APPLIED_HASH } from '../../api/labels.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { type Action, inChain, normal } from '../../model/action.ts';
import { buildRequests } from '../../specs/cert-manager.ts';
import { renewalMsOf } from '../view/authorities.ts';
import type { ClusterView } from '../view/view.ts';

/** An issuer whose CA is due for renewal is asked this often, since it may charge for each time. */
const ISSUER_ASKED_MS = 86_400_000;
/** The same on the CA's last day and after it, and while an EtcdUser waits for the new CA. */
const ISSUER_URGED_MS = 3_600_000;

export function reconcileRequests(view: ClusterView): readonly Action[] {
  return buildRequests(view.context, (name) => serialOf(view, name)).flatMap((certificate) => {
    const { name, annotations } = certificate.metadata;
    const seen = view.observed.requests?.get(name);
    if (seen === undefined || seen.kind === 'unknown' || seen.kind === 'notInstalled') return [];
    const isThere = seen.kind === 'present';
    // Never write to an object of another owner.
    if (isForeignRequest(view, name)) return [];
    if (!isThere && view.observed.secrets.get(name)?.kind === 'unknown') return [];
    if (isThere && seen.template === annotations?.[ANNOTATION_APPLIED_HASH]) return [];
    const event = normal('CertificateRequested', `${name}: requested from cert-manager`);
    const action: Action = { kind: 'applyCertificate', certificate, event };
    return inChain(name, [isThere ? { ...action, isRoutine: true } : action]);
  });
}

/**
 * cert-manager issues again when the subject changes, but not when its CA does. While a new CA is
 * expected, the subject's serial number therefore changes from time to time.
 */
function serialOf({ observed, nowMs }: ClusterView, name: string): string | undefined {
  const seen = observed.secrets.get(name);
  const { authority } = (seen?.kind === 'present' && seen.certificate) || {};
  const isExpected = authority !== undefined && nowMs >= renewalMsOf(authority);
  const hasChanged = observed.users?.some(
    ({ status }) => status?.conditions?.[0]?.reason === 'IssuerChanged',
  );
  if (!isExpected && !hasChanged) return undefined;
  const hasTime = !hasChanged && (authority?.notAfterMs ?? 0) - nowMs > ISSUER_ASKED_MS;
  return String(nowMs - (nowMs % (hasTime ? ISSUER_ASKED_MS : ISSUER_URGED_MS)));
}

/** True when the Certificate, or the Secret that cert-manager would overwrite, is not ours. */
export function isForeignRequest({ observed, context }: ClusterView, name: string): boolean {
  const seen = observed.requests?.get(name);
  if (seen?.kind === 'present') return !seen.isOwn;
  const secret = observed.secrets.get(name);
  return seen?.kind === 'missing' && secret?.kind === 'present' && secret.cluster !== context.name;
}

/** Why cert-manager has not written a Secret; undefined for a user-supplied Secret. */
export function problemWithRequest(
  view: ClusterView,
  name: string,
): { readonly reason: ConditionReason; readonly message: string } | undefined {
  const seen = view.observed.requests?.get(name);
  if (isForeignRequest(view, name)) {
    const kind = seen?.kind === 'present' ? 'Certificate' : 'Secret';
    return {
      reason: 'NameTaken',
      message: `${kind} ${name} is not this cluster's and is left alone`,
    };
  }
  switch (seen?.kind) {
    case undefined:
      return undefined;
    case 'notInstalled':
      return {
        reason: 'CertManagerNotInstalled',
        message: 'the API server does not know Certificates of cert-manager.io/v1',
      };
    case 'unknown':
      return { reason: 'SecretUnreadable', message: `Certificate ${name}: ${seen.message}` };
    case 'missing':
      return { reason: 'CertificatesPending', message: `Certificate ${name} is being created` };
    case 'present':
      if (seen.problem === '') return undefined;
      return { reason: 'CertificatesPending', message: `Certificate ${name}: ${seen.problem}` };
  }
}
