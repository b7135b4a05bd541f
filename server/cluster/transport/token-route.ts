// An extension to etcd: the request with which members learn each other's simple tokens. The answer
// has only their hashes.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { formatId } from '../member.ts';
import { allowsMethod, answer, answerError } from './http-exchange.ts';
import type { PeerConnector } from './peer-connector.ts';
import { CLUSTER_ID_MISMATCH, headerText } from './peer-headers.ts';
import { askPeer } from './peer-request.ts';

/** A table of 200,000 tokens has 7 MB; the rest is for the names of users. */
const TOKENS_ANSWER_BYTES_MAX = 32 * 1024 * 1024;

/** Enough for the largest table on a slow link. */
const TOKENS_QUESTION_MS = 10_000;

export const TOKENS_PATH = '/etcd-ts/tokens';

/** Left out to ask for all tokens. */
const USED_WITHIN = 'x-etcd-ts-used-within-ms';

export type TokenAnswer = (usedWithinMs: number) => string;

export function serveTokens(
  clusterId: bigint,
  tokens: TokenAnswer,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  if (!allowsMethod(request, response, 'GET')) return;
  const usedWithinMs = Number(headerText(request.headers, USED_WITHIN) || Number.POSITIVE_INFINITY);
  if (headerText(request.headers, 'x-etcd-cluster-id') !== formatId(clusterId))
    answerError(response, 412, CLUSTER_ID_MISMATCH);
  else if (usedWithinMs >= 0) answer(response, 200, tokens(usedWithinMs));
  else answerError(response, 400, `${USED_WITHIN} is not a duration`);
}

/** Tries the URLs of one member in order. Rejects if none has tokens. */
export async function fetchTokens(
  connector: PeerConnector,
  urls: readonly string[],
  { clusterId, usedWithinMs }: { readonly clusterId: bigint; readonly usedWithinMs: number },
): Promise<string> {
  const headers = {
    'X-Etcd-Cluster-ID': formatId(clusterId),
    ...(Number.isFinite(usedWithinMs) ? { [USED_WITHIN]: String(Math.ceil(usedWithinMs)) } : {}),
  };
  const limits = { timeoutMs: TOKENS_QUESTION_MS, answerBytesMax: TOKENS_ANSWER_BYTES_MAX };
  for (const url of urls) {
    const question = { url, path: TOKENS_PATH, method: 'GET', headers, ...limits } as const;
    const answered = await askPeer(connector, question).catch(() => undefined);
    if (answered?.status === 200) return utf8Text(answered.body);
  }
  throw new Error('the member did not answer with its tokens');
}
