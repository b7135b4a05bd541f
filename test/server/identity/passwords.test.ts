// Goal: passwords are hashed as Go does, and a flood of them neither grows memory nor makes other
// clients wait behind it. Method: the real package for the form, a slow stand-in whose end the test
// decides for the turns. A failure locks users out, or lets one client stop all logins
// or guess faster.
import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { type Bcrypt, loadBcrypt } from '../../../server/identity/bcrypt.ts';
import { PASSWORD_JOB_BYTES, PASSWORD_JOBS_BYTES_MAX } from '../../../server/identity/limits.ts';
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

/** Logins against a bcrypt for which a hash is the password itself. */
function loginRig(threadCount = 1) {
  const compared: string[] = [];
  const compare = async (password: string, hash: string) => {
    compared.push(password);
    await setImmediate();
    return password === hash;
  };
  const passwords = new Passwords({ cost: 4, threadCount }, async () => ({ compare }));
  const logIn = (client: object, password: string, hash = 'right') =>
    new Promise((done) =>
      passwords.verify(Object.setPrototypeOf(client, ADA), { password, hash }, done),
    );
  return { compared, logIn };
}

it.each([
  ['one address', 1, () => 'ada'],
  ['an address each', 3, (i) => `host ${i}`],
])('a crowd from %s waits, and shares one check of each password', async (_, threads, nameOf) => {
  const { compared, logIn } = loginRig(threads);
  const tried = Array.from({ length: 10_000 }, (_, i) => (i % 2 === 0 ? 'right' : 'old'));
  const results = await Promise.all(tried.map((text, i) => logIn({ name: nameOf(i) }, text)));
  expect(results).toEqual(tried.map((text) => text === 'right'));
  expect(compared).toEqual(['right', 'old']);
});

it('a crowd with a password each waits too', async () => {
  const { logIn } = loginRig();
  const crowd = Array.from({ length: 5000 }, (_, i) => logIn({ user: `${i}` }, `${i}`, `${i}`));
  expect(new Set(await Promise.all(crowd))).toEqual(new Set([true]));
});

it('a check counts neither for a new hash, nor once its logins have their answers', async () => {
  const { compared, logIn } = loginRig();
  const together = [logIn({}, 'right'), logIn({}, 'right', 'changed')];
  expect(await Promise.all(together)).toEqual([true, false]);
  await logIn({}, 'right');
  expect(compared).toHaveLength(3);
});

it('a check is shared although the login that began it has gone', async () => {
  const { compared, logIn } = loginRig();
  const first = { finished: false };
  void logIn(first, 'right');
  const second = logIn({}, 'right');
  first.finished = true;
  expect([await second, compared]).toEqual([true, ['right']]);
});

it('a right guess is answered only after the wrong ones before it have been paid for', async () => {
  const { compared, logIn } = loginRig();
  void logIn({}, 'right');
  for (let i = 0; i < 20; i++) void logIn({ name: 'guesser' }, `guess ${i}`);
  expect(await logIn({ name: 'guesser' }, 'right')).toBe(true);
  expect(compared).toHaveLength(21);
});

it('a crowd does not wait for a guess between each two of its logins', async () => {
  const { compared, logIn } = loginRig();
  const guesses = Array.from({ length: 100 }, (_, i) => logIn({ name: 'guesser' }, `guess ${i}`));
  await Promise.all(Array.from({ length: 100 }, () => logIn({}, 'right')));
  expect(compared.length).toBeLessThan(6);
  await Promise.all(guesses);
});

it('logins that were given up cost their client no turns', async () => {
  const { compared, logIn } = loginRig();
  const guesses = Array.from({ length: 100 }, (_, i) => logIn({ name: 'guesser' }, `guess ${i}`));
  for (let i = 0; i < 50; i++) void logIn({ finished: true }, 'right');
  await Promise.all([...guesses, logIn({}, 'right')]);
  expect(compared.indexOf('right')).toBe(2);
});

it('a flood gets half of the memory, and beyond it even the right password is refused', async () => {
  const { logIn } = loginRig();
  const long = 'p'.repeat(Math.ceil(PASSWORD_JOBS_BYTES_MAX / 100) - PASSWORD_JOB_BYTES);
  const flood = () => Array.from({ length: 60 }, () => logIn({}, long, long));
  for (let round = 0; round < 2; round++) {
    const results = await Promise.all([...flood(), logIn({ user: 'root' }, 'right')]);
    const refusals = Array(10).fill({ code: 'tooManyRequests' });
    expect(results).toMatchObject([...Array(50).fill(true), ...refusals, true]);
  }
});
