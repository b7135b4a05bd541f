// Turns TLS on and off under a running cluster, so that no call fails:
//
//    open    members take both, plain text and TLS, at the same port          Pods are rolled
//    move    the others, the operator and clients call members in the new way, one after the other
//    close   members take nothing but the new way                             Pods are rolled
//
// The old way is closed when no client has used it for spec.tls.client.reloadWithin. A
// specification that is changed back meanwhile is followed from where the change stands.
import { peerUrl } from '../../api/names.ts';
import { formatDuration, formatTime, parseTime } from '../../api/time.ts';
import { isChangingEncryption, SURFACES, wantedEncryption } from '../../api/tls.ts';
import { normal } from '../../model/action.ts';
import { hasOldConfig } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

export function changeEncryption(view: ClusterView): Step | undefined {
  const { cluster, context, nowMs, members } = view;
  if (view.clusterId === undefined || view.list === undefined) return undefined;
  if (!isChangingEncryption(cluster)) return undefined;
  const { encrypted, opened } = context;
  const wanted = wantedEncryption(cluster.spec);
  const changing = SURFACES.filter((port) => wanted.includes(port) !== encrypted.includes(port));
  const since = formatTime(nowMs);
  if (changing.some((port) => !opened.includes(port))) {
    const refusal = changing.includes('peer') ? whyNotBoth(view) : undefined;
    if (refusal !== undefined) return wait(refusal, false);
    const ports = SURFACES.filter((port) => opened.includes(port) || changing.includes(port));
    const message = `members will accept TLS and plain text for ${ports.join(' and ')} traffic`;
    return { ...wait(message), encryption: { encrypted, opened: { ports, since } } };
  }
  // Whoever was not rolled yet does not take both, or takes both still.
  if (members.some((member) => hasOldConfig(view, member))) return undefined;
  const away = members.filter((member) => !member.isHealthy || !member.isPodReady);
  if (away.length > 0) return wait(`waiting for ${away.map(({ name }) => name).join(', ')}`);
  // Also where nothing is to change any more: some may have been moved before that was decided.
  const moved = opened.includes('peer') ? movePeer(view, wanted) : undefined;
  if (moved !== undefined) return moved;
  if (changing.length > 0) {
    const message = 'members now use the new URL scheme';
    return {
      ...wait(message),
      encryption: { encrypted: wanted, opened: { ports: opened, since } },
    };
  }
  // The rest of the work does not wait for programs.
  if (whyStillOpen(view) !== undefined) return undefined;
  return { ...wait('members will accept only the new URL scheme'), encryption: { encrypted } };
}

/** Why a port takes both still, though nothing more is to be done; undefined when it need not. */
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

/** The leader last: each change breaks the connections of one member, for the moment of a dial. */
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

/** etcd's own image opens a port for members once, in one way or the other. */
function whyNotBoth({ members, observed }: ClusterView): string | undefined {
  const others = members.filter(({ name }) => observed.loaded?.get(name)?.lastCalls.length === 0);
  const [first] = others;
  if (first !== undefined) {
    return `${first.name} runs an image that cannot accept both on the peer port: change spec.image first`;
  }
  const isKnown = members.every(({ name }) => observed.loaded?.has(name) === true);
  return isKnown ? undefined : 'waiting for the metrics of all members';
}

function wait(message: string, isMoving = true): Step {
  return { actions: [], reason: 'ChangingEncryption', message, isMoving };
}
