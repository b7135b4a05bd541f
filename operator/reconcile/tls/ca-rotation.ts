// Rotates the CAs of a running cluster without failing a request. At all times, every party trusts
// the CA of each certificate that is presented to it:
//
//    Overlap   the new authority is trusted beside the old one, by members, operator and clients
//    Reissue   the new one signs all certificates
//    Retire    the old one is no longer trusted
//
// A step begins when every member is ready and reports that it has loaded the files of the previous
// step. Clients are given spec.tls.client.reloadWithin, and Reissue waits for those that still use
// an old certificate (old-clients.ts). etcd's own image reads CAs only at startup, so its Pods are
// rolled, once in Overlap and once in Retire.
//
// The desired state is read from the Secrets in every round, so the cause of a new CA does not
// matter: a request, an aging or lost CA, or a CA that the user supplied.

import type { ConditionDraft } from '../../api/conditions.ts';
import { fingerprint } from '../../api/hash.ts';
import {
  ANNOTATION_AUTHORITIES,
  ANNOTATION_FILES,
  ANNOTATION_ROTATE_CA,
} from '../../api/labels.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { formatDuration, formatTime, parseTime } from '../../api/time.ts';
import {
  ROTATION_ABORTED,
  type RotationPhase,
  type Surface,
  tlsSecretNames,
} from '../../api/tls.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import type { LoadedAs, LoadedCertificates } from '../../model/loaded.ts';
import type { PresentSecret } from '../../model/secrets.ts';
import {
  authoritiesMark,
  type Leaf,
  leafOf,
  memberLeaf,
  type Side,
  sidesOf,
} from '../view/authorities.ts';
import { type ClusterView, type MemberView, namesOf } from '../view/view.ts';
import { namesOfOldClients, whyOldClients, whyServerKept } from './old-clients.ts';

/**
 * Time for a Secret to reach a container that does not report its files. The kubelet syncs once a
 * minute, from a cache that may be another minute old.
 */
const FILES_ARRIVE_MS = 150_000;

export interface Rotation {
  readonly phase: RotationPhase;
  /** STARTING_OVER in a rotation that starts over, until the Secrets trust its new CA. */
  readonly since: string;
  /** What the next step waits for. */
  readonly waitsFor: string;
  /** The user aborted the rotation: both CAs remain trusted, and it does not advance. */
  readonly isAborted: boolean;
  /** Members keep their old certificate on the client port, for clients of the old CA. */
  readonly keepsServer?: true;
}

/** A time rather than an empty text, for which 0.6.0 would wait without end after a rollback. */
export const STARTING_OVER = '1970-01-01T00:00:00Z';

const WRITTEN = 'Secrets to be written';

/** True while no member of a takeover uses the certificates, so a wrong CA is simply replaced. */
export function isBeforeJoin({ cluster, members }: ClusterView): boolean {
  return isTakingOver(cluster) && members.length === 0;
}

/** Undefined when no authority is being replaced. */
export function rotationOf(view: ClusterView): Rotation | undefined {
  if (isBeforeJoin(view)) return undefined;
  const before = view.cluster.status?.caRotation;
  const started = (before?.since !== STARTING_OVER && before?.since) || undefined;
  const sides = sidesOf(view);
  const isLacking = some(sides, ({ wanted }, { trusted }) =>
    wanted.some((print) => !trusted.includes(print)),
  );
  const isOld = some(sides, ({ wanted }, { certificate }) => !wanted.includes(certificate.signer));
  const isSpare = some(sides, ({ wanted }, { trusted }) =>
    trusted.some((print) => !wanted.includes(print)),
  );
  if (before === undefined && !isLacking && !isOld && !isSpare) return undefined;
  const isAborted =
    before !== undefined &&
    view.cluster.metadata.annotations?.[ANNOTATION_ROTATE_CA] === ROTATION_ABORTED;
  const at = (phase: RotationPhase, waitsFor = WRITTEN): Rotation => {
    const isStartingOver = before !== undefined && phase === 'Overlap' && isLacking;
    const stored = before?.phase === phase ? started : undefined;
    const since = isStartingOver ? STARTING_OVER : (stored ?? formatTime(view.nowMs));
    return { phase, since, waitsFor, isAborted };
  };
  // The source would not trust certificates of a new CA.
  if (isTakingOver(view.cluster)) return at('Overlap', 'the end of the takeover');
  if (isAborted) {
    const isGoingBack = before.phase === 'Retire' && some(sides, (_side, leaf) => hasLost(leaf));
    return at(isGoingBack ? 'Retire' : 'Overlap', whyNotTrusted(view, sides) ?? '');
  }
  if (isLacking || (before === undefined && isOld)) return at('Overlap');
  // The only remnant of an earlier rotation is an unused CA that is still trusted.
  if (before === undefined) return at('Reissue');
  if (before.phase === 'Overlap') {
    const held = whyNotTrusted(view, sides) ?? whyNotReloaded(view, started);
    return held === undefined ? reissuing(view, sides, at('Reissue')) : at('Overlap', held);
  }
  if (isOld) return reissuing(view, sides, at('Reissue'));
  if (before.phase === 'Reissue') {
    const { since } = at('Reissue');
    const held =
      whyNotShown(view, sides, since) ??
      whyOldClients(view, sides, since) ??
      whyNotReloaded(view, since);
    return held === undefined ? at('Retire') : at('Reissue', held);
  }
  const held = isSpare ? WRITTEN : whyNotTrusted(view, sides);
  return held === undefined ? undefined : at('Retire', held);
}

/** The members' certificate on the client port is reissued last. */
function reissuing(view: ClusterView, sides: readonly Side[], rotation: Rotation): Rotation {
  const held = whyServerKept(view, sides, rotation.since);
  if (held === undefined) return rotation;
  const server = leafOf(view, tlsSecretNames(view.context.name).server);
  const isWritten = !some(
    sides,
    ({ wanted }, { uid, certificate }) =>
      uid !== server?.uid && !wanted.includes(certificate.signer),
  );
  return { ...rotation, keepsServer: true, ...(isWritten && { waitsFor: held }) };
}

/** True if Retire dropped a CA that an abort must restore. */
export function hasLost({ former, trusted }: PresentSecret): boolean {
  return former.some((print) => !trusted.includes(print));
}

/**
 * The kubelet refreshes a Pod's Secrets once a minute, but immediately when the Pod changes.
 * Annotating Pods with a hash of their expected files triggers that refresh.
 */
export function refreshSecrets(
  view: ClusterView,
  rotation: Rotation | undefined,
): readonly Action[] {
  if (rotation === undefined || rotation.waitsFor === WRITTEN) return [];
  const mark = fingerprint(
    sidesOf(view).map(({ leaves }) =>
      leaves.map(({ certificate, trusted }) => [certificate.fingerprint, trusted]),
    ),
  );
  return view.members.flatMap(({ name, pod }) => {
    const { uid = '', annotations, deletionTimestamp } = pod?.metadata ?? {};
    if (pod === undefined || deletionTimestamp !== undefined) return [];
    if (annotations?.[ANNOTATION_FILES] === mark) return [];
    const event = normal('PodUpdated', `${name}: its certificates have changed`);
    const patch = { labels: {}, annotations: { [ANNOTATION_FILES]: mark }, event };
    const action: Action = { kind: 'patchPod', name, uid, ...patch, isRoutine: true };
    return inChain(`files of ${name}`, [action]);
  });
}

/** The RotatingAuthorities condition, present only during a rotation. */
export function evaluateRotation(view: ClusterView): ConditionDraft | undefined {
  const rotation = rotationOf(view);
  if (rotation === undefined) return undefined;
  const { phase, isAborted, waitsFor } = rotation;
  const message = waitsFor === '' ? '' : `waiting for ${waitsFor}`;
  const reason = isAborted ? 'RotationAborted' : phase;
  return { type: 'RotatingAuthorities', status: 'True', reason, message };
}

const TOLD: Readonly<Record<RotationPhase, string>> = {
  Overlap: 'new certificate authorities are trusted alongside the old ones',
  Reissue: 'the new certificate authorities sign all certificates',
  Retire: 'the old certificate authorities are no longer trusted',
};

/** An event for each step. */
export function noteRotation(view: ClusterView): readonly Action[] {
  const before = view.cluster.status?.caRotation?.phase;
  const phase = rotationOf(view)?.phase;
  if (phase === before) return [];
  const message = phase === undefined ? 'certificate authorities have been replaced' : TOLD[phase];
  const late = phase === 'Retire' ? namesOfOldClients(view, sidesOf(view)) : undefined;
  const event =
    late === undefined
      ? normal('AuthorityRotation', message)
      : warning('AuthorityRotation', `${message}; these clients cannot connect again: ${late}`);
  return [{ kind: 'recordEvent', event }];
}

function some(sides: readonly Side[], holds: (side: Side, leaf: Leaf) => boolean): boolean {
  return sides.some((side) => side.leaves.some((leaf) => holds(side, leaf)));
}

/** The reason to wait until members trust exactly the CAs in their Secrets. */
function whyNotTrusted(view: ClusterView, sides: readonly Side[]): string | undefined {
  const mark = authoritiesMark(view);
  return whyHeld(view, ({ pod }, loaded) => {
    if (!loaded.isTold) return pod?.metadata.annotations?.[ANNOTATION_AUTHORITIES] === mark;
    return sides
      .filter(({ surface }) => verifiesClients(view, surface))
      .every((side) => {
        const trusted = new Set(memberLeaf(view, side)?.trusted);
        const prints = fingerprintsOf(loaded, side.surface, 'authority');
        return prints.size === trusted.size && [...trusted].every((print) => prints.has(print));
      });
  });
}

/** The reason to wait until members present the certificates in their Secrets. */
function whyNotShown(
  view: ClusterView,
  sides: readonly Side[],
  since: string | undefined,
): string | undefined {
  const { peerClient } = tlsSecretNames(view.context.name);
  const calling = leafOf(view, peerClient);
  return whyHeld(view, (_member, loaded) => {
    if (!loaded.isTold) return view.nowMs - (parseTime(since) ?? 0) >= FILES_ARRIVE_MS;
    return sides.every((side) => {
      const shown = memberLeaf(view, side)?.certificate.fingerprint ?? '';
      if (!fingerprintsOf(loaded, side.surface, 'server').has(shown)) return false;
      const called = side.surface === 'peer' ? (calling?.certificate.fingerprint ?? shown) : shown;
      return side.surface === 'client' || fingerprintsOf(loaded, 'peer', 'client').has(called);
    });
  });
}

/** Every member must complete a step, or the next one would cut it off from the others. */
function whyHeld(
  view: ClusterView,
  isDone: (member: MemberView, loaded: LoadedCertificates) => boolean,
): string | undefined {
  const { members, list, observed, clusterId } = view;
  // The seed and hibernating members load the current files when they start.
  const isRunning = members.some(({ pod }) => pod !== undefined);
  if (clusterId === undefined || !isRunning) return undefined;
  if (list === undefined) return 'the member list cannot be read';
  const isReady = (member: MemberView): boolean =>
    member.isHealthy && member.isPodReady && member.listed !== undefined;
  const away = members.filter((member) => !isReady(member));
  if (away.length > 0) return `${namesOf(away)} not ready`;
  const late = members.filter((member) => {
    const loaded = observed.loaded?.get(member.name);
    return loaded === undefined || !isDone(member, loaded);
  });
  return late.length === 0 ? undefined : `${namesOf(late)} to load new files`;
}

/** The operator does not know the clients, and each reloads its files on its own schedule. */
function whyNotReloaded(
  { nowMs, spec }: ClusterView,
  since: string | undefined,
): string | undefined {
  const waitMs = spec.tls.client?.reloadWithinMs ?? 0;
  if (nowMs - (parseTime(since) ?? nowMs) >= waitMs) return undefined;
  return `clients to read their files again, for ${formatDuration(waitMs)}`;
}

/** Without a CA file, etcd does not request client certificates. */
function verifiesClients({ spec }: ClusterView, surface: Surface): boolean {
  return surface === 'peer' || spec.tls.client?.clientCertAuth === true;
}

function fingerprintsOf(
  { certificates }: LoadedCertificates,
  surface: Surface,
  use: LoadedAs,
): ReadonlySet<string> {
  const found = certificates.filter((each) => each.surface === surface && each.use === use);
  return new Set(found.map(({ fingerprint: print }) => print));
}
