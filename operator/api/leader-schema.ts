// The schemas of spec.leadership and status.leadership.
import { DEFAULTS } from './defaults.ts';
import { list, record, type Schema, text, whole } from './schema.ts';
import { DURATION_PATTERN } from './time.ts';

/** More zones than a cluster has members. */
const PREFERRED_ZONES_MAX = 16;

export const LEADERSHIP_SCHEMA: Schema = record(
  'Where the leader should run. A change restarts no member.',
  {
    preferredZones: list(
      'Zones for the leader, the best first. Members in other zones come last, but can still be elected.',
      text('A value of the label topology.kubernetes.io/zone.', { minLength: 1, maxLength: 63 }),
      PREFERRED_ZONES_MAX,
    ),
    moveAfter: text(
      'Time for which a member in a better zone must be healthy under the same leader before leadership moves to it.',
      { pattern: DURATION_PATTERN, maxLength: 16, default: DEFAULTS.leaderMoveAfter },
    ),
  },
);

export const LEADERSHIP_STATUS_SCHEMA: Schema = record('State of spec.leadership.', {
  message: text('Why the leader is not in the first of the preferred zones.'),
  successor: text('Name of the member in a better zone that leadership will move to.'),
  since: text('Time since which it has been healthy under the current leader.', { maxLength: 32 }),
  recentMoves: whole('Number of recent transfers. Each doubles the wait before the next.'),
  lastMove: text('Time of the last transfer.', { maxLength: 32 }),
});
