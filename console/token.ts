// Stores the token. It is kept for this tab only and is not a cookie, so the browser never sends it
// automatically. Each sign-out changes a mark that all tabs share, and a token counts only with the
// mark that it began with. That also reaches a tab that was asleep or closed at the time.

import { POLL_OVERDUE_MS } from './limits.ts';

const TOKEN = 'token';
const MARK = 'signOut';

export function currentToken(): string | null {
  if ((sessionStorage.getItem(MARK) ?? '') !== sharedMark()) void endToken();
  return sessionStorage.getItem(TOKEN);
}

export function keepToken(token: string): void {
  sessionStorage.setItem(MARK, sharedMark());
  sessionStorage.setItem(TOKEN, token);
}

export function forgetToken(): void {
  sessionStorage.removeItem(TOKEN);
}

/** Resolves with false if the member did not confirm it, so that a copy of the token may work. */
export function signOutAllTabs(): Promise<boolean> {
  localStorage.setItem(MARK, String(Math.random()));
  return endToken();
}

/** Forgets the token at once. The request outlives the page, which is about to be replaced. */
async function endToken(): Promise<boolean> {
  const authorization = sessionStorage.getItem(TOKEN);
  forgetToken();
  if (authorization === null) return true;
  const response = await fetch('api/sign-out', {
    method: 'POST',
    headers: { 'x-etcd-console': 'read', authorization },
    keepalive: true,
    signal: AbortSignal.timeout(POLL_OVERDUE_MS),
  }).catch(() => undefined);
  return response?.ok === true;
}

export function onSignOutElsewhere(listener: () => void): void {
  addEventListener('storage', ({ key }) => {
    if (key === MARK && currentToken() === null) listener();
  });
}

function sharedMark(): string {
  return localStorage.getItem(MARK) ?? '';
}
