// Reports which cluster a restore has made. Flags at the start of a member cannot change it, so a
// restore with the default flags on three machines gives three separate clusters.

import { logLine } from '../../lib/command-line/log-line.ts';
import { formatId } from '../../server/cluster/member.ts';
import type { RestorePlan } from './restore-plan.ts';

export function reportMembership(plan: RestorePlan, sourceMemberCount: number): void {
  const { clusterId, memberId, members } = plan;
  const urls = members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  logLine('info', 'restored membership', {
    'cluster-id': formatId(clusterId),
    'local-member-id': formatId(memberId),
    members: urls.sort().join(','),
  });
  if (sourceMemberCount <= members.length) return;
  logLine('warn', 'the restored cluster has fewer members than its source', {
    'source-members': sourceMemberCount,
    'restored-members': members.length,
    advice:
      'add members with etcdctl member add, or restore again on every machine with --name, ' +
      '--initial-cluster and --initial-advertise-peer-urls; giving them at the start has no effect',
  });
}
