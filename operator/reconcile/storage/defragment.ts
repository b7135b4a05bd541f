// Defragments the members of a healthy, idle cluster (maintenance.defrag), if that frees enough
// space, and only at the configured time of day.
import { DEFAULTS } from '../../api/defaults.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { preflight } from '../checks/preflight.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { defragmentNext } from './space.ts';

const MINUTE_MS = 60_000;
const DAY_MINUTES = 1_440;

export function defragment(view: ClusterView): Step | undefined {
  const { spec, members, nowMs } = view;
  if (spec.defrag === undefined) return undefined;
  if (members.some((member) => preflight(view, member, 'defragment'))) return undefined;
  const { minFree = DEFAULTS.defragMinFree, from, until } = spec.defrag;
  if (!isWithin(nowMs, from, until)) return undefined;
  const freedMin = parseQuantity(minFree) ?? Number.MAX_SAFE_INTEGER;
  return defragmentNext(
    view,
    'Defragmenting',
    ({ sizeBytes, inUseBytes }) => sizeBytes - inUseBytes >= freedMin,
  );
}

/** The range may span midnight, as in 22:00 to 04:00. */
function isWithin(nowMs: number, from: string | undefined, until: string | undefined): boolean {
  if (from === undefined || until === undefined) return true;
  const now = Math.floor(nowMs / MINUTE_MS) % DAY_MINUTES;
  const [start, end] = [minutesOf(from), minutesOf(until)];
  return start <= end ? now >= start && now < end : now >= start || now < end;
}

function minutesOf(time: string): number {
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  return hours * 60 + minutes;
}
