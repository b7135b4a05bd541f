// Goal: passwords are hashed as Go does, and a flood of them neither grows memory nor makes other
// clients wait behind it. Method: the real package for the form, a slow stand-in whose end the test
// decides for the turns. A failure locks users out, or lets one client stop all logins.
import { expect, it, vi } from 'vitest';
import { type Bcrypt, loadBcrypt } from '../../../server/identity/bcrypt.ts';
import { PASSWORDS_WAITING_MAX } from '../../../server/identity/limits.ts';
import { type PasswordClient, Passwords } from '../../../server/identity/passwords.ts';

const ADA: PasswordClient = { name: 'ada', finished: false };

function hash(passwords: Passwords, password: string): Promise<string> {
  return new Promise((resolve, reject) => {
    passwords.hash(ADA, password, (result) =>
      typeof result === 'string' ? resolve(result) : reject(result),
    );
  });
}

function verify(passwords: Passwords, password: string, text: string): Promise<boolean | Error> {
  return new Promise((resolve) => {
    passwords.verify(ADA, { password, hash: text }, resolve);
  });
}

it('password hashes have the format of Go', async () => {
  const passwords = new Passwords({ cost: 4, threadCount: 2 });
  const text = await hash(passwords, 'pässword');
  expect(text).toMatch(/^\$2a\$04\$[./0-9A-Za-z]{53}$/);
  expect(await verify(passwords, 'pässword', text)).toBe(true);
  expect(await verify(passwords, 'password', text)).toBe(false);
  expect(await verify(passwords, 'pässword', 'no hash')).toBe(false);
  expect(await verify(passwords, '', await hash(passwords, ''))).toBe(true);
});

it('passwords have at most 72 bytes when they are set', async () => {
  const passwords = new Passwords({ cost: 4, threadCount: 2 });
  expect(() => passwords.checkLength('ä'.repeat(37))).toThrow(
    'bcrypt: password length exceeds 72 bytes',
  );
  passwords.checkLength('ä'.repeat(36));
  // Go compares the first 72 bytes of any.
  const text = await hash(passwords, 'ä'.repeat(36));
  expect(await verify(passwords, 'ä'.repeat(300), text)).toBe(true);
});

it('need a package, which is missing where it has no binary', async () => {
  const passwords = new Passwords({ cost: 4, threadCount: 1 }, () => loadBcrypt('no-such-package'));
  await expect(hash(passwords, 'x')).rejects.toThrow(
    /^passwords are not available: the package no-such-package has no binary for/,
  );
});

/** Compares nothing until it is told to. */
class HeldBcrypt implements Bcrypt {
  readonly started: string[] = [];
  readonly #held: ((isRight: boolean) => void)[] = [];

  genSalt(): Promise<string> {
    return Promise.resolve('');
  }

  hash(): Promise<string> {
    return Promise.resolve('');
  }

  compare(password: string): Promise<boolean> {
    this.started.push(password);
    return new Promise((resolve) => this.#held.push(resolve));
  }

  async finishOne(): Promise<void> {
    this.#held.shift()?.(true);
    await this.hasStarted();
  }

  async hasStarted(): Promise<void> {
    await vi.waitUntil(() => this.#held.length > 0);
  }
}

it('passwords are hashed in turns, and not for a client that has gone', async () => {
  const bcrypt = new HeldBcrypt();
  const passwords = new Passwords({ cost: 4, threadCount: 1 }, () => Promise.resolve(bcrypt));
  const ask = (name: string, password: string, finished = false): void =>
    passwords.verify({ name, finished }, { password, hash: '' }, () => undefined);
  for (let i = 0; i < 5; i++) ask('flood', `flood ${i}`);
  ask('ada', 'ada');
  ask('gone', 'gone', true);
  ask('bob', 'bob');
  await bcrypt.hasStarted();
  for (let i = 0; i < 5; i++) await bcrypt.finishOne();
  expect(bcrypt.started).toEqual(['flood 0', 'flood 1', 'ada', 'bob', 'flood 2', 'flood 3']);
});

it('wait in a line of limited length', () => {
  const bcrypt = new HeldBcrypt();
  const passwords = new Passwords({ cost: 4, threadCount: 1 }, () => Promise.resolve(bcrypt));
  const refused: unknown[] = [];
  for (let i = 0; i < PASSWORDS_WAITING_MAX + 3; i++) {
    passwords.verify(ADA, { password: '', hash: '' }, (result) => refused.push(result));
  }
  // One runs, and the line holds all others but two.
  expect(refused).toEqual([
    expect.objectContaining({ code: 'tooManyRequests' }),
    expect.objectContaining({ code: 'tooManyRequests' }),
  ]);
});
