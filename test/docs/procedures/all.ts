// Every procedure of the manual.

import type { Procedure } from '../site.ts';
import { BACKUPS } from './backups.ts';
import { ENCRYPTION } from './encryption.ts';
import { ERASURE } from './erasure.ts';
import { FIRST_STEPS } from './first-steps.ts';
import { MIGRATIONS } from './migrations.ts';
import { MOVE_TO_TLS } from './move-to-tls.ts';
import { REPAIRS } from './repairs.ts';
import { STARTS } from './starts.ts';
import { TRIAL } from './trial.ts';
import { UPGRADES } from './upgrades.ts';
import { USERS } from './users.ts';

export const PROCEDURES: readonly Procedure[] = [
  ...BACKUPS,
  ENCRYPTION,
  ERASURE,
  ...UPGRADES,
  TRIAL,
  ...MIGRATIONS,
  ...REPAIRS,
  ...STARTS,
  MOVE_TO_TLS,
  ...USERS,
  ...FIRST_STEPS,
];
