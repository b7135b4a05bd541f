// Parses the scheduler's message on a Pending Pod, as in "0/3 nodes are available: 1 node(s) were
// unschedulable, 2 Insufficient cpu." It counts each node for the first filter that refused it, and
// names none. Volumes are filtered after cordons, taints, node affinity and resources.
import type { Pod } from '../../api/kube-objects.ts';

const CORDONED = /^node\(s\) were unschedulable/;
const TAINTED = /^node\(s\) had (?:untolerated )?taint/;
const FULL = /^(?:Insufficient |Too many pods)/;
const VOLUME =
  /volume node affinity conflict|PersistentVolume's node affinity|no available volume zone/;
const REPELLED = /affinity rules|topology spread/;
/** Some versions of Kubernetes examine only the node of a local volume. */
const SKIPPED = /didn't satisfy plugin|filtered out by the prefilter/;

export interface SchedulerReport {
  readonly cordoned: number;
  readonly tainted: number;
  /** At most this many nodes lack room: a node counts once for each resource that it lacks. */
  readonly full: number;
  /** Nodes that refuse the Pod because of other Pods. Its labels may be the cause. */
  readonly repelled: number;
  /** Nodes that would take the Pod with a new volume; undefined if the message does not tell. */
  readonly fitting: number | undefined;
}

export function schedulerReportOf({ status }: Pod): SchedulerReport {
  const [filters = ''] = (status?.problem ?? '').split('preemption:');
  const total = Number(/0\/(\d+) nodes/.exec(filters)?.[1]);
  const reasons = [...filters.matchAll(/[:,] (\d+) ([^,]+)/g)];
  const count = (pattern: RegExp): number =>
    reasons.reduce(
      (sum, [, nodes, text = '']) => sum + (pattern.test(text) ? Number(nodes) : 0),
      0,
    );
  const isComplete = count(SKIPPED) === 0 && count(/./) >= total;
  return {
    cordoned: count(CORDONED),
    tainted: count(TAINTED),
    full: count(FULL),
    repelled: count(REPELLED),
    fitting: isComplete || count(VOLUME) > 0 ? count(VOLUME) : undefined,
  };
}
