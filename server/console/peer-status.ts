// Fetches another member's status from its peer port, for which this member has a certificate. The
// browser then needs to reach only one member.

import { messageOf } from '../../lib/base/message-of.ts';
import { readStatus } from '../cluster/member-status.ts';
import type { PeerConnector } from '../cluster/transport/peer-connector.ts';
import { answerText, askPeer } from '../cluster/transport/peer-request.ts';
import { statusAt } from '../cluster/transport/repair-survey.ts';
import type { MemberRow, MemberStatus } from './api.ts';
import { text } from './fields.ts';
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
  const status = readStatus(await statusAt(connector, url));
  const roundTripMs = performance.now() - startMs;
  const { appliedIndex, sizeBytes, quotaBytes, isHealthy = true, report } = status;
  if (report?.isRepairing) return { version: '', roundTripMs, report };
  const versions = await askPeer(connector, { ...GET, url, path: '/version' });
  const version = text(JSON.parse(answerText(versions)), 'etcdserver');
  if (appliedIndex === undefined) return { version, roundTripMs };
  return { version, roundTripMs, appliedIndex, sizeBytes, quotaBytes, isHealthy, report };
}
