// The declarations of the flags of a restore. etcdctl imports them without the store's code.

import type { FlagSpec } from '../../lib/command-line/flag-set.ts';

export const RESTORE_FLAGS: readonly FlagSpec[] = [
  {
    name: 'data-dir',
    kind: 'text',
    initial: '',
    usage: 'data directory to create (default: <name>.etcd)',
  },
  {
    name: 'wal-dir',
    kind: 'text',
    initial: '',
    usage: 'WAL directory, if separate',
  },
  {
    name: 'initial-cluster',
    kind: 'text',
    initial: 'default=http://localhost:2380',
    usage: 'members of the new cluster',
  },
  {
    name: 'initial-cluster-token',
    kind: 'text',
    initial: 'etcd-cluster',
    usage: 'token that distinguishes this cluster from others',
  },
  {
    name: 'initial-advertise-peer-urls',
    kind: 'text',
    initial: 'http://localhost:2380',
    usage: "this member's peer URLs",
  },
  { name: 'name', kind: 'text', initial: 'default', usage: 'name of this member' },
  {
    name: 'bump-revision',
    kind: 'text',
    initial: '',
    usage:
      'how much to increase the revision, or auto, which never reuses one (default: auto; 0 for a snapshot file)',
  },
  {
    name: 'mark-compacted',
    kind: 'bool',
    initial: 'false',
    usage: 'mark older revisions as compacted; goes with a --bump-revision above 0',
  },
];

/** The flags of etcd's `snapshot restore`. */
export const SNAPSHOT_RESTORE_FLAGS: readonly FlagSpec[] = [
  ...RESTORE_FLAGS,
  {
    name: 'skip-hash-check',
    kind: 'bool',
    initial: 'false',
    usage: 'accept a file without a hash, such as a copied database',
  },
  {
    name: 'initial-memory-map-size',
    kind: 'uint',
    initial: '0',
    usage: 'accepted for compatibility; no effect',
  },
];
