// What a member tells its peers and consoles about itself: while it runs, and during a repair.

import { createServer, type Server } from 'node:http';
import type { Fitness, MemberReport } from '../../../lib/base/member-report.ts';
import { AlarmType } from '../../../lib/proto/gen/rpc.ts';
import { formatId } from '../../cluster/member.ts';
import { REPORTED_TEXT_LENGTH_MAX } from '../../cluster/transport/limits.ts';
import { STATUS_PATH } from '../../cluster/transport/member-routes.ts';
import type { PeerNodePort } from '../../cluster/transport/types.ts';
import type { ServerConfig } from '../../config/config.ts';
import { type Backlog, backlogOf } from '../../node/space/backlog.ts';
import type { SpaceState } from '../../node/space/plan-space.ts';
import type { RepairMachine } from '../../repair/repair-machine.ts';
import type { Parts } from '../parts/member-parts.ts';

export type Reporting = Parts<
  'config' | 'storage' | 'alarms' | 'raft' | 'node' | 'disk' | 'archive'
>;

const short = (text: string): string => text.slice(0, REPORTED_TEXT_LENGTH_MAX);

/** For duties/peer-spaces.ts. */
interface SpaceStatus {
  readonly fitness: Fitness;
  readonly space: SpaceState;
  /** On the leader, the members that it hears from, in hexadecimal. */
  readonly followerIds: readonly string[];
  readonly backlog: Backlog;
}

export function ownStatus(member: Reporting): ReturnType<PeerNodePort['status']> & SpaceStatus {
  const { config, storage, alarms, raft, node, disk, archive } = member;
  const { stalledMs, damage, advice, lastRepairMs } = disk.status();
  return {
    appliedIndex: node.appliedIndex,
    sizeBytes: storage.backend.sizeBytes(),
    diskBytes: storage.files?.backend.diskBytes(),
    quotaBytes: Math.max(config.quotaBackendBytes, 0),
    isHealthy: disk.isHealthy,
    corruptIds: alarms
      .list()
      .flatMap(({ alarm, memberId }) => (alarm === AlarmType.corrupt ? formatId(memberId) : [])),
    isLeader: node.isLeader,
    fitness: disk.fitness,
    space: disk.space,
    backlog: node.isLeader ? backlogOf(storage.log) : [],
    followerIds: raft
      .status()
      .members.flatMap(({ id, recentActive }) => (recentActive ? formatId(id) : [])),
    report: {
      stalledMs,
      damage: short(damage),
      advice: short(advice),
      lastRepairMs,
      hasLeader: node.leader !== 0n,
      isRepairing: false,
      priority: config.leaderPriority,
      archiveProblem: archive.problem(),
      isDiskNearlyFull: disk.space !== 'room',
    },
  };
}

/** To every other request the member is down, as it is for Raft. */
export function repairStatusServer(config: ServerConfig, repair: RepairMachine): Server {
  return createServer((request, response) => {
    if (request.url !== STATUS_PATH) return void request.socket.destroy();
    const { damage, repairedMs: lastRepairMs } = repair.record;
    const report: MemberReport = {
      stalledMs: 0,
      damage: short(damage),
      advice: short(repair.advice),
      lastRepairMs,
      hasLeader: false,
      isRepairing: true,
      priority: config.leaderPriority,
    };
    response.setHeader('Connection', 'close').end(JSON.stringify({ isHealthy: false, report }));
  });
}
