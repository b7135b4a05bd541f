// Stores the token. It is kept for this tab only and is not a cookie, so the browser never sends it
// automatically. Each sign-out changes a mark that all tabs share, and a token counts only with the
// mark that it began with. That also reaches a tab that was asleep or closed at the time.

const TOKEN = 'token';
const MARK = 'signOut';

export function currentToken(): string | null {
  if ((sessionStorage.getItem(MARK) ?? '') !== sharedMark()) forgetToken();
  return sessionStorage.getItem(TOKEN);
}

export function keepToken(token: string): void {
  sessionStorage.setItem(MARK, sharedMark());
  sessionStorage.setItem(TOKEN, token);
}

export function forgetToken(): void {
  sessionStorage.removeItem(TOKEN);
}

export function signOutAllTabs(): void {
  forgetToken();
  localStorage.setItem(MARK, String(Math.random()));
}

export function onSignOutElsewhere(listener: () => void): void {
  addEventListener('storage', ({ key }) => {
    if (key === MARK && currentToken() === null) listener();
  });
}

function sharedMark(): string {
  return localStorage.getItem(MARK) ?? '';
}
