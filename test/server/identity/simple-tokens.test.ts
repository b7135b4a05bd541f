// Goal: simple tokens live as etcd's do: known to every member that applied their entry, as long as
// they are used, with the rights of now. Method: the table alone, with time that a test moves. A
// failure lets somebody in too long, or throws somebody out too early.
import { expect, it } from 'vitest';
import { SimpleTokens } from '../../../server/identity/simple-tokens.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

interface World {
  readonly time: SteppedTime;
  readonly tokens: SimpleTokens;
  readonly login: (name: string, simpleToken: string, index?: number) => string;
}

function open(ttlSeconds = 300): World {
  const time = new SteppedTime();
  const tokens = new SimpleTokens(ttlSeconds, time);
  tokens.enable();
  const login = (name: string, simpleToken: string, index = 7): string =>
    tokens.assign({ name, simpleToken, index, revision: 3 });
  return { time, tokens, login };
}

it('simple tokens have 16 letters, a dot and an index', () => {
  const { tokens, login } = open();
  const secret = tokens.newSecret();
  expect(secret).toMatch(/^[a-zA-Z]{16}$/);
  expect(tokens.newSecret()).not.toBe(secret);
  expect(login('ada', secret, 41)).toBe(`${secret}.41`);
});

it('simple tokens have the current rights of their user', () => {
  const { tokens, login } = open();
  const token = login('ada', 'a');
  expect(tokens.holderOf(token, 3)).toEqual({ name: 'ada', revision: 3 });
  expect(tokens.holderOf(token, 9)).toEqual({ name: 'ada', revision: 9 });
  expect(tokens.holderOf('a.8', 9)).toBeUndefined();
});

it('live as long as they are used', () => {
  const { time, tokens, login } = open(10);
  const [used, unused] = [login('ada', 'a'), login('ada', 'b')];
  for (let second = 0; second < 25; second += 5) {
    expect(tokens.holderOf(used, 3)).toBeDefined();
    time.advance(5000);
    tokens.sweep();
  }
  expect(tokens.count).toBe(1);
  expect(tokens.holderOf(unused, 3)).toBeUndefined();
  time.advance(10_001);
  expect(tokens.holderOf(used, 3)).toBeUndefined();
  expect(tokens.count).toBe(0);
});

it('live 300 seconds when the time to live is no time', () => {
  const { time, tokens, login } = open(0);
  const token = login('ada', 'a');
  time.advance(299_000);
  expect(tokens.holderOf(token, 3)).toBeDefined();
});

it('end with their user, and when authentication is disabled', () => {
  const { tokens, login } = open();
  const [ada, ada2, bob] = [login('ada', 'a'), login('ada', 'b'), login('bob', 'c')];
  tokens.dropUser('ada');
  expect([ada, ada2, bob].map((token) => tokens.holderOf(token, 3)?.name)).toEqual([
    undefined,
    undefined,
    'bob',
  ]);
  tokens.disable();
  tokens.enable();
  expect(tokens.holderOf(bob, 3)).toBeUndefined();
});

it('make a member wait for their login, which follows the entry that they name', () => {
  const { tokens, login } = open();
  expect(tokens.awaitedIndexOf(login('ada', 'a', 12))).toBe(0);
  expect(tokens.awaitedIndexOf('b.12')).toBe(13);
  for (const wrong of ['', 'b', 'b.', 'b.-1', 'b.1x', 'b.1.2', `b.${'9'.repeat(21)}`]) {
    expect(tokens.awaitedIndexOf(wrong)).toBe(0);
  }
});
