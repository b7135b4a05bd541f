// Fetches another member's status from its peer port, for which this member has a certificate. The
// browser then needs to reach only one member.

import { ARCHIVE_PROBLEMS, type MemberReport } from '../../lib/base/member-report.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { STATUS_PATH } from '../cluster/transport/member-routes.ts';
import type { PeerConnector } from '../cluster/transport/peer-connector.ts';
import { answerText, askPeer } from '../cluster/transport/peer-question.ts';
import type { MemberRow, MemberStatus } from './api.ts';
import { integer, text } from './fields.ts';
import { PEER_ANSWER_BYTES_MAX, PEER_TIMEOUT_MS } from './limits.ts';

const GET = {
  method: 'GET',
  timeoutMs: PEER_TIMEOUT_MS,
  answerBytesMax: PEER_ANSWER_BYTES_MAX,
} as const;

/** Its status, or why none of its URLs answers. */
export function askStatus(
  connector: PeerConnector,
  urls: readonly string[],
): Promise<Pick<MemberRow, 'status' | 'outage'>> {
  const sinceMs = Date.now();
  return Promise.any(urls.map((url) => askAt(connector, url))).then(
    (status) => ({ status }),
    (error: unknown) => ({ status: undefined, outage: { sinceMs, reason: reasonOf(error) } }),
  );
}

/** A host name with several addresses fails with an AggregateError too. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join('; ');
  return messageOf(error);
}

async function askAt(connector: PeerConnector, url: string): Promise<MemberStatus> {
  const startMs = performance.now();
  const answer = await askPeer(connector, { ...GET, url, path: STATUS_PATH });
  const roundTripMs = performance.now() - startMs;
  // Go etcd does not have the path.
  const status: unknown = answer.status === 200 ? JSON.parse(answerText(answer)) : undefined;
  const report = reportOf(Object(status).report);
  if (report?.isRepairing) return { version: '', roundTripMs, report };
  const versions = await askPeer(connector, { ...GET, url, path: '/version' });
  const version = text(JSON.parse(answerText(versions)), 'etcdserver');
  if (status === undefined) return { version, roundTripMs };
  return {
    version,
    roundTripMs,
    appliedIndex: integer(status, 'appliedIndex', 0),
    sizeBytes: integer(status, 'sizeBytes', 0),
    ...('quotaBytes' in Object(status) && { quotaBytes: integer(status, 'quotaBytes', 0) }),
    isHealthy: Object(status).isHealthy !== false,
    ...(report && { report }),
  };
}

/** Undefined for releases up to 0.3.0. */
function reportOf(sent: unknown): MemberReport | undefined {
  if (sent === undefined) return undefined;
  const fields: Partial<Record<keyof MemberReport, unknown>> = Object(sent);
  return {
    hasLeader: fields.hasLeader === true,
    stalledMs: integer(sent, 'stalledMs', 0),
    damage: String(fields.damage ?? ''),
    advice: String(fields.advice ?? ''),
    isRepairing: fields.isRepairing === true,
    lastRepairMs: Number(fields.lastRepairMs ?? 0),
    priority: Number(fields.priority ?? 0),
    isDiskNearlyFull: fields.isDiskNearlyFull === true,
    // A later release may know more kinds.
    archiveProblem:
      fields.archiveProblem === undefined
        ? undefined
        : (ARCHIVE_PROBLEMS.find((kind) => kind === fields.archiveProblem) ?? 'failing'),
  };
}
