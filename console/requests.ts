// Sends requests to the member, with the token.
import type { Api } from '../server/console/api.ts';
import { t } from './texts/language.ts';
import { currentToken, keepToken } from './token.ts';

export class SignInRequired extends Error {}

/** The page's member did not answer. */
export class Unreachable extends Error {}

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
  }).catch((cause) => {
    throw new Unreachable(t.disconnected, { cause });
  });
  if (response.ok) return response;
  const { message = `HTTP ${response.status}` } = await response.json().catch(() => ({}));
  throw response.status === 401 ? new SignInRequired(message) : new Error(message);
}

export async function postJson<Answer>(
  path: string,
  request: object,
  options?: PostOptions,
): Promise<Answer> {
  return (await post(path, JSON.stringify(request), options)).json() as Promise<Answer>;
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
