// Turns TLS on and off under a running cluster, so that no call fails:
//
//    open    members accept both plain text and TLS on the same port          Pods are rolled
//    move    peers, the operator and clients switch to the new scheme, one at a time
//    close   members accept only the new scheme                               Pods are rolled
//
// The old scheme is disabled when no client has used it for spec.tls.client.reloadWithin. If the
// spec is reverted meanwhile, the change is reversed from its current step.
import type { Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_IMAGE } from '../../api/labels.ts';
import { peerUrl } from '../../api/names.ts';
import { formatDuration, formatTime, parseTime } from '../../api/time.ts';
import { isChangingEncryption, SURFACES, wantedEncryption } from '../../api/tls.ts';
import { isOurImage } from '../../api/versions.ts';
import { normal } from '../../model/action.ts';
import { hasOldConfig } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { awaitCertificates } from './certificates.ts';

export function changeEncryption(view: ClusterView): Step | undefined {
  const { cluster, context, nowMs, members } = view;
  if (view.clusterId === undefined || view.list === undefined) return undefined;
  if (!isChangingEncryption(cluster)) return undefined;
  const { encrypted, opened } = context;
  const wanted = wantedEncryption(cluster.spec);
  const changing = SURFACES.filter((port) => wanted.includes(port) !== encrypted.includes(port));
  const since = formatTime(nowMs);
  if (changing.some((port) => !opened.includes(port))) {
    // Other work goes on meanwhile, and may be the remedy. `reportEncryption` names the obstacle.
    if (reportEncryption(view) !== undefined) return undefined;
    const ports = SURFACES.filter((port) => opened.includes(port) || changing.includes(port));
    const message = `members will accept TLS and plain text for ${ports.join(' and ')} traffic`;
    return { ...wait(message), encryption: { encrypted, opened: { ports, since } } };
  }
  // Wait for the roll: outdated members still accept the previous set of schemes.
  if (members.some((member) => hasOldConfig(view, member))) return undefined;
  const away = members.filter((member) => !member.isHealthy || !member.isPodReady);
  if (away.length > 0) return wait(`waiting for ${away.map(({ name }) => name).join(', ')}`);
  // Needed even if the change was reverted, since some peer URLs may already have been updated.
  const moved = opened.includes('peer') ? movePeer(view, wanted) : undefined;
  if (moved !== undefined) return moved;
  if (changing.length > 0) {
    const message = 'members now use the new URL scheme';
    return {
      ...wait(message),
      encryption: { encrypted: wanted, opened: { ports: opened, since } },
    };
  }
  // Other work does not wait for clients to switch.
  if (whyStillOpen(view) !== undefined) return undefined;
  return { ...wait('members will accept only the new URL scheme'), encryption: { encrypted } };
}

/** Reports what keeps a change from starting. */
export function reportEncryption(view: ClusterView): Step | undefined {
  const { cluster, context, list } = view;
  if (list === undefined) return undefined;
  const isChanging =
    wantedEncryption(cluster.spec).includes('peer') !== context.encrypted.includes('peer');
  const refusal = isChanging && !context.opened.includes('peer') ? whyNotBoth(view) : undefined;
  return (
    awaitCertificates(view, SURFACES) ?? (refusal === undefined ? refusal : wait(refusal, false))
  );
}

/** Why the client port must still accept both schemes; undefined if it need not. */
export function whyStillOpen({
  cluster,
  context,
  spec,
  observed,
  nowMs,
  members,
}: ClusterView): string | undefined {
  if (!context.opened.includes('client')) return undefined;
  const waitMs = spec.tls.client?.reloadWithinMs ?? 0;
  const isSecure = context.encrypted.includes('client');
  const old = isSecure ? 'plain text' : 'TLS';
  const late = members.filter(({ name }) =>
    observed.loaded
      ?.get(name)
      ?.lastCalls.some(
        (call) =>
          call.surface === 'client' && call.isSecure !== isSecure && nowMs - call.atMs < waitMs,
      ),
  );
  if (late.length > 0) return `clients of ${late.map(({ name }) => name).join(', ')} use ${old}`;
  const sinceMs = parseTime(cluster.status?.opened?.since) ?? nowMs;
  if (nowMs - sinceMs >= waitMs) return undefined;
  return `clients may use ${old} until it has been unused for ${formatDuration(waitMs)}`;
}

/** Updates the leader last, since each update briefly breaks one member's connections. */
function movePeer(
  view: ClusterView,
  wanted: ReturnType<typeof wantedEncryption>,
): Step | undefined {
  const urlOf = ({ place }: MemberView): string => peerUrl({ ...place, encrypted: wanted });
  const late = view.members.filter(
    (member) => member.listed !== undefined && member.listed.peerUrls.join(' ') !== urlOf(member),
  );
  const next = late.find(({ isLeader }) => !isLeader) ?? late[0];
  if (next?.listed === undefined) return undefined;
  const url = urlOf(next);
  const event = normal('MemberUpdated', `${next.name} is called at ${url}`);
  const action = { kind: 'memberUpdate', memberId: next.listed.id, peerUrl: url, event } as const;
  return { ...wait(`${late.length} members still use the old URL scheme`), actions: [action] };
}

/** etcd's own image serves either TLS or plain text on a peer port, never both. */
function whyNotBoth({ members, observed }: ClusterView): string | undefined {
  if (observed.pods.every(runsOurImage)) return undefined;
  const others = members.filter(({ name }) => observed.loaded?.get(name)?.lastCalls.length === 0);
  const [first] = others;
  if (first !== undefined) {
    return `${first.name} runs an image that cannot accept both on the peer port: change spec.image first`;
  }
  const isKnown = members.every(({ name }) => observed.loaded?.has(name) === true);
  return isKnown ? undefined : 'waiting for the metrics of all members';
}

export function runsOurImage({ metadata }: Pod): boolean {
  return isOurImage(metadata.annotations?.[ANNOTATION_IMAGE] ?? '');
}

function wait(message: string, isMoving = true): Step {
  return { actions: [], reason: 'ChangingEncryption', message, isMoving };
}
