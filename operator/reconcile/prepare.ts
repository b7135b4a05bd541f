// Turns what was observed into what decisions may rest on: a valid spec, no times from the future,
// and no members that came from another cluster.
import { withValidSpec } from '../api/valid-spec.ts';
import type { Observed } from '../model/observed.ts';
import { withoutRestoredMembers } from './lifecycle/earlier-cluster.ts';
import { withoutFutureOutcomes, withoutFutureTimes } from './view/future-times.ts';

export function prepare(seen: Observed, nowMs: number): Observed {
  const valid = seen.invalidSpec === undefined ? withValidSpec(seen.cluster) : seen;
  const { status } = valid.cluster;
  const timely = status === undefined ? {} : { status: withoutFutureTimes(status, nowMs) };
  return withoutRestoredMembers({
    ...seen,
    ...valid,
    cluster: { ...valid.cluster, ...timely },
    outcomes: withoutFutureOutcomes(seen.outcomes, nowMs),
  });
}
