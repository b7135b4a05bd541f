// Goal: who calls is found as in etcd, and nobody is taken for somebody else. Method: calls as
// plain objects against a table of simple tokens. A failure is a wrong identity.
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { Callers, type IdentifiedCall } from '../../../server/identity/callers.ts';
import { SimpleTokens } from '../../../server/identity/simple-tokens.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

const PLAIN = { secure: false, commonName: '' };
const TLS = { secure: true, commonName: 'ada' };

function call(
  metadata: Readonly<Record<string, string>>,
  peer: IdentifiedCall['peer'] = PLAIN,
): IdentifiedCall {
  return { metadata: (name) => metadata[name], peer };
}

function open(clientCertAuth = false, isEnabled = true): Callers {
  const time = new SteppedTime();
  const tokens = new SimpleTokens(300, time);
  tokens.enable();
  tokens.assign({ name: 'bob', simpleToken: 'b', index: 5, revision: 2 });
  const rules = { isEnabled, revision: 7 };
  return new Callers({ rules, tokens, clientCertAuth, logger: SILENT_LOGGER });
}

const BOB = { name: 'bob', revision: 7 };

describe('a token', () => {
  it.each([
    [{ token: 'b.5' }],
    [{ authorization: 'b.5' }],
    [{ authorization: 'Bearer b.5' }],
    [{ token: 'Bearer b.5' }],
    [{ token: 'b.5', authorization: 'x' }],
  ])('in %j says who calls', (metadata) => {
    expect(open().identityOf(call(metadata))).toEqual(BOB);
  });

  it.each([
    [{ token: '' }],
    [{ token: 'c.5' }],
    [{ token: 'bearer b.5' }],
    [{ token: 'Bearer Bearer b.5' }],
    [{ token: 'x', authorization: 'b.5' }],
  ])('in %j is wrong, whatever certificate there is', (metadata) => {
    expect(() => open(true).identityOf(call(metadata, TLS))).toThrow(
      'etcdserver: invalid auth token',
    );
  });

  it('names the entry of its login, while it is unknown', () => {
    const indexes = ['b.5', 'c.5', 'c'].map((token) => open().awaitedIndexOf(call({ token })));
    expect(indexes).toEqual([0, 6, 0]);
    expect(open().awaitedIndexOf(call({}))).toBe(0);
  });
});

describe('a certificate', () => {
  it('says who calls when every client shows one', () => {
    expect(open(true).identityOf(call({}, TLS))).toEqual({ name: 'ada', revision: 7 });
    expect(open(false).identityOf(call({}, TLS))).toBeUndefined();
    expect(open(true).identityOf(call({}, PLAIN))).toBeUndefined();
  });

  it('without a name is somebody without a name', () => {
    const peer = { secure: true, commonName: '' };
    expect(open(true).identityOf(call({}, peer))).toEqual({ name: '', revision: 7 });
  });

  it('is not looked at for calls of the gateway', () => {
    const callers = open(true);
    const peer = { ...TLS, isGateway: true } as const;
    expect(callers.identityOf(call({}, peer))).toBeUndefined();
    expect(callers.identityOf(call({ token: 'b.5' }, peer))).toEqual(BOB);
  });
});

it('a caller is nobody while authentication is disabled, also with a wrong token', () => {
  const callers = open(true, false);
  expect(callers.identityOf(call({ token: 'x' }, TLS))).toBeUndefined();
  expect(callers.awaitedIndexOf(call({ token: 'c.6' }))).toBe(0);
});
