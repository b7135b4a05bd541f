// Goal: calls and streams that are refused together cause one login. Method: a token source whose
// logins are counted. A failure means several slow password checks after each change of member.
import { expect, it } from 'vitest';
import { PasswordTokens } from '../../client/token.ts';
import { EtcdError } from '../../lib/base/errors.ts';

const USER = { name: 'app', password: 'secret' };

it('a stream that is refused during a login shares it', async () => {
  let logins = 0;
  const tokens = new PasswordTokens(USER, () => Promise.resolve({ token: `token-${++logins}` }));
  tokens.forget(await tokens.token());
  const forCall = tokens.token();
  // A stream does not say which token it had.
  tokens.forget();
  expect(await Promise.all([forCall, tokens.token()])).toEqual(['token-2', 'token-2']);
  tokens.forget();
  expect(await tokens.token()).toBe('token-3');
});

it.each(['authNotEnabled', 'timeout'] as const)('logs in again after %s', async (code) => {
  const answers = [
    () => Promise.reject(new EtcdError(code)),
    () => Promise.resolve({ token: 'token' }),
  ];
  const tokens = new PasswordTokens(USER, () => answers.shift()?.() ?? Promise.reject(new Error()));
  await tokens.token().catch(() => undefined);
  tokens.forget();
  expect(await tokens.token()).toBe('token');
});
