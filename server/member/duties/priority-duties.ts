// Connects leader priority to a member: records what peers announce, and supplies its own health.

import type { IncomingHttpHeaders } from 'node:http';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { AlarmType } from '../../../lib/proto/gen/rpc.ts';
import { announcedPriority, senderOf } from '../../cluster/transport/peer-headers.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<'host' | 'config' | 'alarms' | 'membership' | 'raft' | 'node' | 'disk'>;

export function notePriority({ membership, raft }: Member, headers: IncomingHttpHeaders): void {
  const id = senderOf(headers, membership.clusterId);
  if (id !== undefined && id !== membership.localId)
    raft.priorities.set(id, announcedPriority(headers));
}

/** To be called once the member serves. Returns a function that stops it. */
export function startPriorityDuties(member: Member): Cancel {
  const { host, config, node, disk, alarms, membership } = member;
  return host.scheduler.every(config.electionTimeoutMs, () => {
    const isCorrupt = alarms
      .list()
      .some(
        ({ alarm, memberId }) => alarm === AlarmType.corrupt && memberId === membership.localId,
      );
    const isFit = disk.problem === undefined && disk.space === 'room' && !node.stalls.isSlow;
    node.priority.look(isFit && !isCorrupt);
    node.wake();
  });
}
