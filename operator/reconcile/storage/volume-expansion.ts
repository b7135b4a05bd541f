// Expands volumes when storage.size has been raised. Kubernetes refuses this permanently if the
// storage class does not allow it, and temporarily while a claim is unbound. Expansion therefore
// runs last, blocks nothing, and is retried only after a delay. The request is latched in the
// status, and claims that remain too small are reported.
import { parseQuantity } from '../../api/quantity.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import { isAwake, shallRun } from '../objects/pods.ts';
import { GROWTH_RETRY_MS, WAIT_REPORT_MS } from '../view/limits.ts';
import type { Latches } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

export function expandVolumes(view: ClusterView): readonly Action[] {
  const { cluster, spec, nowMs } = view;
  const askedMs = parseTime(cluster.status?.lastGrowth);
  const isNew = askedMs === undefined || cluster.status?.growthSize !== spec.storage.size;
  if (!isNew && nowMs - askedMs < GROWTH_RETRY_MS) return [];
  return tooSmall(view).flatMap((member) =>
    inChain(`volume of ${member.name}`, growClaim(view, member)),
  );
}

/** Records in the status that an expansion was requested. */
export function noteGrowth({ spec, nowMs }: ClusterView): Latches {
  return { growthSize: spec.storage.size, lastGrowth: formatTime(nowMs) };
}

/** Keeps that record until the expansion is complete. */
export function keptGrowth(view: ClusterView): Latches {
  const { growthSize, lastGrowth } = view.cluster.status ?? {};
  const isOver = tooSmall(view).length === 0 && !view.members.some(isLagging);
  if (growthSize === undefined || lastGrowth === undefined || isOver) return {};
  return { growthSize, lastGrowth };
}

/** Members whose volumes failed to expand to the current desired size. */
export function notGrown(view: ClusterView): readonly MemberView[] {
  const { lastGrowth } = view.cluster.status ?? {};
  const refused = refusedGrowth(view);
  const isRecent = view.nowMs - (parseTime(lastGrowth) ?? 0) < WAIT_REPORT_MS;
  return view.members.filter(
    (member) => refused.includes(member) || (!isRecent && isLagging(member)),
  );
}

export function refusedGrowth(view: ClusterView): readonly MemberView[] {
  return view.cluster.status?.growthSize === view.spec.storage.size ? tooSmall(view) : [];
}

/** Includes the claim's conditions: "m2 (1Gi of 2Gi, FileSystemResizePending)". */
export function whyNotGrown(member: MemberView): string {
  const { name, claim } = member;
  if (claim === undefined || !isLagging(member)) return name;
  const sizes = `${claim.status?.capacity?.storage} of ${claim.spec.resources.requests.storage}`;
  const steps = (claim.status?.conditions ?? [])
    .filter(({ status }) => status === 'True')
    .map(({ type, message }) =>
      message === undefined || message === '' ? type : `${type}: ${message}`,
    );
  return `${name} (${[sizes, ...steps].join(', ')})`;
}

/** Its claim asks for more than the volume has. File systems grow only while they are mounted. */
function isLagging({ claim, phase }: MemberView): boolean {
  const has = parseQuantity(claim?.status?.capacity?.storage ?? '');
  const asked = parseQuantity(claim?.spec.resources.requests.storage ?? '');
  return phase === 'Voter' && has !== undefined && asked !== undefined && has < asked;
}

function tooSmall(view: ClusterView): readonly MemberView[] {
  const { size, medium } = view.spec.storage;
  const wanted = parseQuantity(size) ?? 0;
  if (medium !== 'Disk') return [];
  return view.members.filter((member) => {
    const { claim } = member;
    // An unbound claim cannot be resized, and is provisioned with its original size.
    if (claim?.status?.phase !== 'Bound' || claim.metadata.deletionTimestamp !== undefined)
      return false;
    const has = parseQuantity(claim.spec.resources.requests.storage) ?? Number.MAX_SAFE_INTEGER;
    return has < wanted && isAwake(view, member) && shallRun(view, member);
  });
}

function growClaim({ spec }: ClusterView, { claim, name }: MemberView): readonly Action[] {
  if (claim === undefined) return [];
  const [has, wants] = [claim.spec.resources.requests.storage, spec.storage.size];
  const event = normal(
    'VolumeGrown',
    `requested expansion of the volume of ${name} from ${has} to ${wants}`,
  );
  const refusal = warning('VolumeNotGrown', `the volume of ${name} remains at ${has}`);
  const { name: claimName, uid = '' } = claim.metadata;
  return [{ kind: 'growClaim', name: claimName, uid, size: wants, event, refusal }];
}
