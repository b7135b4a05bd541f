// A member that has stepped back for its full disk takes no part in Raft. To the others it is like
// one that is down, which every version of them can bear.

import { DISK_NEARLY_FULL } from '../../../lib/base/member-report.ts';
import type { DiskHealth } from '../disk/disk-health.ts';
import type { PeerPorts } from '../parts/member-edges.ts';

type Ports = Pick<PeerPorts, 'raft' | 'snapshots' | 'node'>;

export function unlessOut({ raft, snapshots, node }: Ports, disk: DiskHealth): Ports {
  return {
    node,
    raft: {
      ...raft,
      step: (message) => (disk.space === 'out' ? { kind: 'taken' } : raft.step(message)),
    },
    snapshots: {
      ...snapshots,
      receive: (message, body) =>
        disk.space === 'out'
          ? Promise.reject(new Error(DISK_NEARLY_FULL))
          : snapshots.receive(message, body),
    },
  };
}
