// The status that a member reports to peers and consoles, while it runs and during a repair.

import { createServer, type Server } from 'node:http';
import type { MemberReport } from '../../../lib/base/member-report.ts';
import { RELEASE } from '../../../lib/base/release.ts';
import { AlarmType } from '../../../lib/proto/gen/rpc.ts';
import { formatId } from '../../cluster/member.ts';
import type { PublishedStatus } from '../../cluster/member-status.ts';
import { STATUS_PATH } from '../../cluster/transport/member-routes.ts';
import type { PeerNodePort } from '../../cluster/transport/types.ts';
import type { ServerConfig } from '../../config/config.ts';
import { backlogOf } from '../../node/space/backlog.ts';
import type { RepairMachine } from '../../repair/repair-machine.ts';
import type { Parts } from '../parts/member-parts.ts';
import { lacksWriteQuorum } from './write-quorum.ts';

/** Of a text in a member's status. Two of them must fit the 4 KiB that a console accepts. */
const REPORTED_TEXT_LENGTH_MAX = 300;

export type Reporting = Parts<
  'config' | 'storage' | 'alarms' | 'raft' | 'node' | 'disk' | 'archive'
>;

const short = (text: string): string => text.slice(0, REPORTED_TEXT_LENGTH_MAX);

type Surveyed = Pick<
  PublishedStatus,
  'fitness' | 'space' | 'backlog' | 'memberIds' | 'followerIds' | 'lostIds' | 'lacksWriteQuorum'
>;

export function ownStatus(
  member: Reporting,
  isConnected?: (id: bigint) => boolean,
): ReturnType<PeerNodePort['status']> & Surveyed {
  const { config, storage, alarms, raft, node, disk, archive } = member;
  const { stalledMs, damage, advice, lastRepairMs } = disk.status();
  // Only a leader lists members here. Its followers are those that it has heard from lately.
  const { members, id: localId } = raft.status();
  const lost = members.filter(({ id }) => id !== localId && isConnected?.(id) === false);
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
    backlog: backlogOf(storage.log),
    memberIds: members.map(({ id }) => formatId(id)),
    followerIds: members.flatMap(({ id, recentActive }) => (recentActive ? formatId(id) : [])),
    lostIds: lost.map(({ id }) => formatId(id)),
    lacksWriteQuorum: isConnected !== undefined && lacksWriteQuorum(member, isConnected),
    report: {
      stalledMs,
      damage: short(damage),
      advice: short(advice),
      lastRepairMs,
      hasLeader: node.leader !== 0n,
      isRepairing: false,
      priority: config.leaderPriority,
      release: RELEASE,
      archiveProblem: archive.problem(),
      isDiskNearlyFull: disk.space !== 'room',
    },
  };
}

/** To every other request the member is down, as it is for Raft. */
export function repairStatusServer(
  config: ServerConfig,
  repair: RepairMachine,
  ticketDigest: string,
): Server {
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
      release: RELEASE,
    };
    response
      .setHeader('Connection', 'close')
      .end(JSON.stringify({ isHealthy: false, report, ticketDigest }));
  });
}
