// Proves, without certificates, that a request for the store comes from a member. The member sends
// a secret, and publishes its digest in the status on its own peer URL. So the store goes only to
// whoever serves that URL, as a snapshot from the leader does.

import { createHash, randomUUID } from 'node:crypto';
import type { PeerConnector } from './peer-connector.ts';
import { statusAt } from './repair-survey.ts';

export const TICKET_HEADER = 'x-etcd-ts-repair-ticket';

export interface RepairTicket {
  readonly secret: string;
  /** The field of the status. */
  readonly ticketDigest: string;
}

export function createRepairTicket(): RepairTicket {
  const secret = randomUUID();
  return { secret, ticketDigest: digestOf(secret) };
}

export async function isTicketOf(
  connector: PeerConnector,
  peerUrls: readonly string[],
  secret: string,
): Promise<boolean> {
  if (secret === '') return false;
  const answers = await Promise.allSettled(peerUrls.map((url) => statusAt(connector, url)));
  return answers.some(
    (answer) => answer.status === 'fulfilled' && answer.value['ticketDigest'] === digestOf(secret),
  );
}

function digestOf(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}
