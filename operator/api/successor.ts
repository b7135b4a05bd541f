// The one ranking of the voters that could take over the leadership.
import { compareFitness, type Fitness } from '../../lib/base/member-report.ts';

export interface Successor {
  readonly fitness: Fitness;
  /** The position of its zone in spec.leadership.preferredZones, if the caller knows zones. */
  readonly zoneRank?: number;
  readonly raftIndexLag?: number;
}

/** Sorts the best first: by fitness, then by preferred zone, then by lag. */
export function compareSuccessors(a: Successor, b: Successor): number {
  return (
    compareFitness(a.fitness, b.fitness) ||
    (a.zoneRank ?? 0) - (b.zoneRank ?? 0) ||
    (a.raftIndexLag ?? 0) - (b.raftIndexLag ?? 0)
  );
}
