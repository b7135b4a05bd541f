// Asks a peer for its members and its status.

import { utf8Text } from '../../../lib/base/bytes.ts';
import { parseJson, readObject } from '../../../lib/base/json.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { Member } from '../member.ts';
import { fetchMembers } from './cluster-queries.ts';
import { POST_ANSWER_BYTES_MAX } from './limits.ts';
import { STATUS_PATH } from './member-routes.ts';
import type { PeerConnector } from './peer-connector.ts';
import { askPeer } from './peer-request.ts';

/** How long a member waits for a peer's status. */
const SURVEY_TIMEOUT_MS = 2000;

/** Rejects if nothing answers there, or a member of another cluster. */
export async function membersAt(
  connector: PeerConnector,
  url: string,
  clusterId: bigint,
): Promise<readonly Member[]> {
  const found = await fetchMembers({ connector, logger: SILENT_LOGGER }, [url], SURVEY_TIMEOUT_MS);
  if (found.clusterId !== clusterId) throw new Error(`${url} belongs to another cluster`);
  return found.members;
}

/** The fields of `PeerNodePort.status`. Go etcd has none of them, and earlier releases some. */
export async function statusAt(
  connector: PeerConnector,
  url: string,
): Promise<Readonly<Record<string, unknown>>> {
  const { status, body } = await askPeer(connector, {
    url,
    path: STATUS_PATH,
    method: 'GET',
    timeoutMs: SURVEY_TIMEOUT_MS,
    answerBytesMax: POST_ANSWER_BYTES_MAX,
  });
  return readObject(status === 200 ? parseJson(utf8Text(body)) : {});
}
