// The key that a backup counts to confirm that its member is current. A learner serves its
// snapshots, so unlike in etcd it also serves this one linearizable read.

import { utf8Bytes } from './bytes.ts';

export const BACKUP_PROBE_KEY: Uint8Array = utf8Bytes('etcd-ts/backup-probe');
