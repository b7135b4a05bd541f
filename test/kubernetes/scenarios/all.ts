// The list of scenarios, in the order they are begun: those that wait longest first, so that
// they wait side by side.
import type { Scenario } from '../scenario.ts';
import { ARCHIVE_SCENARIOS } from './archives.ts';
import { BACKUP_SCENARIOS } from './backups.ts';
import { CHANGE_SCENARIOS } from './changes.ts';
import { DRAIN_SCENARIOS } from './drains.ts';
import { ENCRYPTION_SCENARIOS } from './encryption.ts';
import { HEALING_SCENARIOS } from './healing.ts';
import { MEMBER_SCENARIOS } from './members.ts';
import { OPERATOR_SCENARIOS } from './operators.ts';
import { OTHERS_SCENARIOS } from './others.ts';
import { QUORUM_SCENARIOS } from './quorums.ts';
import { RECOVERY_SCENARIOS } from './recoveries.ts';
import { ROTATION_SCENARIOS } from './rotation.ts';
import { TLS_SCENARIOS } from './tls.ts';
import { USER_SCENARIOS } from './users.ts';
import { VOLUME_SCENARIOS } from './volumes.ts';

const LONGEST: readonly string[] = ['S1', 'S9', 'S10', 'S18', 'S7d', 'S6a', 'S13', 'S11', 'S5'];

export const SCENARIOS: readonly Scenario[] = [
  ...OPERATOR_SCENARIOS,
  ...MEMBER_SCENARIOS,
  ...HEALING_SCENARIOS,
  ...QUORUM_SCENARIOS,
  ...RECOVERY_SCENARIOS,
  ...VOLUME_SCENARIOS,
  ...CHANGE_SCENARIOS,
  ...DRAIN_SCENARIOS,
  ...OTHERS_SCENARIOS,
  ...TLS_SCENARIOS,
  ...ENCRYPTION_SCENARIOS,
  ...USER_SCENARIOS,
  ...ROTATION_SCENARIOS,
  ...BACKUP_SCENARIOS,
  ...ARCHIVE_SCENARIOS,
].sort((a, b) => rank(a) - rank(b));

function rank({ id }: Scenario): number {
  const place = LONGEST.indexOf(id);
  return place < 0 ? LONGEST.length : place;
}
