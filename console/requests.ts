// Sends requests to the member, with the token.
import type { Api } from '../server/console/api.ts';
import { t } from './texts/language.ts';
import { currentToken, keepToken } from './token.ts';

/** A failure that may pass by itself, such as a rate limit. Queries are repeated after it. */
export class Passing extends Error {}

export class SignInRequired extends Passing {}

/** The page's member did not answer. */
export class Unreachable extends Passing {}

/** A write was sent, and may or may not have been applied. */
export class OutcomeUnknown extends Error {}

const NO_LEADER = 'etcdserver: no leader';

interface PostOptions {
  readonly signal?: AbortSignal;
  readonly mode?: 'read' | 'write';
}

/** Rejects with a message for the user. */
export async function post(
  path: string,
  body: string,
  { signal, mode = 'read' }: PostOptions = {},
): Promise<Response> {
  const authorization = currentToken();
  const headers = {
    'x-etcd-console': mode,
    // Without a leader a write fails at once, and not with a timeout that leaves its outcome open.
    ...(mode === 'write' && { 'grpc-metadata-hasleader': 'true' }),
    ...(authorization !== null && { authorization }),
  };
  const response = await fetch(path, {
    method: 'POST',
    headers,
    body,
    signal: signal ?? null,
  }).catch((cause) => Promise.reject(unanswered(mode, cause)));
  if (response.ok) return response;
  const { status } = response;
  const { message }: { message?: string } = await response.json().catch(() => ({}));
  // Only a proxy in front of the member fails without a message.
  if (message === undefined) throw status >= 500 ? unanswered(mode) : new Error(`HTTP ${status}`);
  if (status === 401) throw new SignInRequired(message);
  if (mode === 'write' && (status === 503 || status === 504) && message !== NO_LEADER)
    throw new OutcomeUnknown(t.outcomeUnknown(message));
  throw status === 429 || status >= 500 ? new Passing(message) : new Error(message);
}

function unanswered(mode: PostOptions['mode'], cause?: unknown): Error {
  return mode === 'write'
    ? new OutcomeUnknown(t.outcomeUnknown(t.noAnswer), { cause })
    : new Unreachable(t.disconnected, { cause });
}

export async function postJson<Answer>(
  path: string,
  request: object,
  options?: PostOptions,
): Promise<Answer> {
  const response = await post(path, JSON.stringify(request), options);
  return response.json().catch((cause) => Promise.reject(unanswered(options?.mode, cause)));
}

export function ask<Path extends keyof Api>(
  path: Path,
  request: Api[Path][0],
  signal?: AbortSignal,
): Promise<Api[Path][1]> {
  return postJson(`api/${path}`, request, signal && { signal });
}

export async function signIn(name: string, password: string): Promise<void> {
  const { token } = await postJson<{ token: string }>('v3/auth/authenticate', { name, password });
  keepToken(token);
}
