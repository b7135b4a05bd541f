// Reads the status that a member publishes on its peer port. Go etcd has none.

import {
  ARCHIVE_PROBLEMS,
  type Fitness,
  fitnessOf,
  type MemberReport,
} from '../../lib/base/member-report.ts';

/** member/peers/own-status.ts writes these fields. IDs are in hexadecimal. */
export interface PublishedStatus {
  readonly fitness: Fitness;
  readonly space: 'room' | 'short' | 'out';
  /** Undefined for Go etcd. */
  readonly isHealthy: boolean | undefined;
  readonly isLeader: boolean;
  readonly appliedIndex: number | undefined;
  readonly sizeBytes: number | undefined;
  readonly quotaBytes: number | undefined;
  /** The size of a copy of the store, which is less than `sizeBytes` if it is compressed. */
  readonly storeBytes: number;
  readonly backlog: readonly (readonly [index: number, sizeBytes: number])[];
  readonly memberIds: readonly unknown[];
  readonly followerIds: readonly unknown[];
  /** The members to which a leader has no connection. */
  readonly lostIds: readonly unknown[];
  /** A leader's quorum needs a voter that has no room for its snapshot. */
  readonly lacksWriteQuorum: boolean;
  readonly corruptIds: readonly unknown[];
  /** Undefined for Go etcd. */
  readonly report: MemberReport | undefined;
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const countOf = (value: unknown): number | undefined =>
  typeof value === 'number' && value >= 0 ? value : undefined;

export function readStatus(sent: Readonly<Record<string, unknown>>): PublishedStatus {
  const { fitness, space, isHealthy, sizeBytes, diskBytes } = sent;
  const report = sent['report'] === undefined ? undefined : reportOf(Object(sent['report']));
  return {
    fitness: fitnessOf({ fitness }),
    space: space === 'short' || space === 'out' ? space : 'room',
    isHealthy: isHealthy === undefined ? undefined : isHealthy !== false,
    isLeader: sent['isLeader'] === true,
    appliedIndex: countOf(sent['appliedIndex']),
    sizeBytes: countOf(sizeBytes),
    quotaBytes: countOf(sent['quotaBytes']),
    storeBytes: Math.min(countOf(sizeBytes) ?? Infinity, countOf(diskBytes) ?? Infinity),
    backlog: listOf(sent['backlog'])
      .map(listOf)
      .map(([index, bytes]) => [Number(index), Number(bytes)]),
    memberIds: listOf(sent['memberIds']),
    followerIds: listOf(sent['followerIds']),
    lostIds: listOf(sent['lostIds']),
    lacksWriteQuorum: sent['lacksWriteQuorum'] === true,
    corruptIds: listOf(sent['corruptIds']),
    report,
  };
}

function reportOf(fields: Partial<Record<keyof MemberReport, unknown>>): MemberReport {
  return {
    hasLeader: fields.hasLeader === true,
    stalledMs: countOf(fields.stalledMs) ?? 0,
    damage: String(fields.damage ?? ''),
    advice: String(fields.advice ?? ''),
    isRepairing: fields.isRepairing === true,
    lastRepairMs: Number(fields.lastRepairMs ?? 0),
    priority: Number(fields.priority ?? 0),
    release: typeof fields.release === 'string' ? fields.release : undefined,
    isDiskNearlyFull: fields.isDiskNearlyFull === true,
    // A later release may know more kinds.
    archiveProblem:
      fields.archiveProblem === undefined
        ? undefined
        : (ARCHIVE_PROBLEMS.find((kind) => kind === fields.archiveProblem) ?? 'failing'),
  };
}
