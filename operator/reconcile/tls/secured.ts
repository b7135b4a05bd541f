// Computes the condition Secured: whether both ports use TLS and require a credential.

import { wantsAuth } from '../../api/auth.ts';
import type { ConditionDraft } from '../../api/conditions.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { type Surface, wantedEncryption } from '../../api/tls.ts';
import type { ClusterView } from '../view/view.ts';
import { problemWithCertificates } from './certificates.ts';
import { runsOurImage, whyStillOpen } from './encryption.ts';

export function securedCondition(view: ClusterView): ConditionDraft {
  const { encrypted, opened } = view.context;
  const trouble = problemWithCertificates(view);
  if (trouble !== undefined) return notSecured(trouble.reason, trouble.message);
  // The plain client port matters more than a switch of the peers.
  const open = whyOpen(view, 'client') ?? whyOpen(view, 'peer');
  if (open !== undefined && !opened.includes('client')) return notSecured('PortOpen', open);
  if (opened.length > 0) {
    const both = `members accept TLS and plain text for ${opened.join(' and ')} traffic`;
    return notSecured('PlainTextAccepted', whyStillOpen(view) ?? both);
  }
  if (encrypted.length < 2) return notSecured('PlainTextAccepted', 'TLS is about to be turned on');
  const message = 'client and peer traffic is encrypted';
  return { type: 'Secured', status: 'True', reason: 'CertificatesValid', message };
}

/** What the spec leaves open on a port, and the command that closes it. */
function whyOpen(view: ClusterView, port: Surface): string | undefined {
  const { cluster, context, observed } = view;
  const isPlain = !wantedEncryption(cluster.spec).includes(port);
  const hasLogin = port === 'client' && wantsAuth(cluster);
  const takesAnyone = port === 'client' && cluster.spec.tls?.client?.clientCertAuth === false;
  if (!isPlain && (hasLogin || !takesAnyone)) return undefined;
  const harm = hasLogin
    ? 'passwords and data cross the network in plain text'
    : `anybody who reaches the ${port} port can read and write everything`;
  const section = {
    ...(isPlain && { enabled: true }),
    ...(takesAnyone && !hasLogin && { clientCertAuth: true }),
  };
  const needs = [
    isTakingOver(cluster) && 'the takeover is done',
    port === 'client' && !isPlain && 'clients have certificates',
    port === 'peer' && !observed.pods.every(runsOurImage) && 'members run the image of etcd-ts',
  ].filter((each) => each !== false);
  const when = needs.length === 0 ? '' : ` once ${needs.join(' and ')}`;
  const patch = JSON.stringify({ spec: { tls: { [port]: section } } });
  const command = `kubectl patch etcdcluster ${context.name} -n ${context.namespace} --type merge -p '${patch}'`;
  return `${harm}. To close the port${when}: ${command}`;
}

function notSecured(reason: ConditionReason, message: string): ConditionDraft {
  return { type: 'Secured', status: 'False', reason, message };
}
