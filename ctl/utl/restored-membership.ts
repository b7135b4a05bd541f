// Reports which cluster a restore has made. Flags at the start of a member cannot change it.

import { logLine } from '../../lib/command-line/log-line.ts';
import { formatId } from '../../server/cluster/member.ts';
import type { RestorePlan } from './restore-plan.ts';

export function reportMembership(plan: RestorePlan): void {
  const { clusterId, memberId, members } = plan;
  const urls = members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  logLine('info', 'restored membership', {
    'cluster-id': formatId(clusterId),
    'local-member-id': formatId(memberId),
    members: urls.sort().join(','),
  });
}
