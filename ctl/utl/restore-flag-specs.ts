// The declarations of the flags of a restore. etcdctl imports them without the store's code.

import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { boolFlag, textFlag, uintFlag } from '../flag-specs.ts';

export const RESTORE_FLAGS: readonly FlagSpec[] = [
  textFlag('data-dir', 'data directory to create (default: <name>.etcd)'),
  textFlag('wal-dir', 'WAL directory, if separate'),
  textFlag('initial-cluster', 'members of the new cluster', 'default=http://localhost:2380'),
  textFlag(
    'initial-cluster-token',
    'token that distinguishes this cluster from others',
    'etcd-cluster',
  ),
  textFlag('initial-advertise-peer-urls', "this member's peer URLs", 'http://localhost:2380'),
  textFlag('name', 'name of this member', 'default'),
  textFlag(
    'bump-revision',
    'how much to increase the revision, or auto, which never reuses one (default: auto; 0 for a snapshot file)',
  ),
  boolFlag(
    'mark-compacted',
    'mark older revisions as compacted; goes with a --bump-revision above 0',
  ),
];

/** The flags of etcd's `snapshot restore`. */
export const SNAPSHOT_RESTORE_FLAGS: readonly FlagSpec[] = [
  ...RESTORE_FLAGS,
  boolFlag('skip-hash-check', 'accept a file without a hash, such as a copied database'),
  uintFlag('initial-memory-map-size', 'accepted for compatibility; no effect'),
];
