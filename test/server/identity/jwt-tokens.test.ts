// Goal: signed tokens are taken and refused as etcd does, for each of its algorithms, and keys can
// be changed while a member runs. Method: keys made by node:crypto, tokens also made by hand as an
// attacker would. A failure lets a forged token in, or refuses a good one.
import { createHmac, generateKeyPairSync, type KeyObject, randomBytes } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { readJwtOptions } from '../../../server/identity/jwt-options.ts';
import { JwtTokens } from '../../../server/identity/jwt-tokens.ts';
import type { Tokens } from '../../../server/identity/tokens.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

const directory = mkdtempSync(join(tmpdir(), 'jwt-'));
afterAll(() => rmSync(directory, { recursive: true }));

let fileCount = 0;
function fileOf(content: string | Uint8Array): string {
  fileCount++;
  const path = join(directory, String(fileCount));
  writeFileSync(path, content);
  return path;
}

interface Pair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

const RSA = generateKeyPairSync('rsa', { modulusLength: 2048 });
const OTHER_RSA = generateKeyPairSync('rsa', { modulusLength: 2048 });
const PAIRS: Readonly<Record<string, Pair>> = {
  RS: RSA,
  PS: RSA,
  ES256: generateKeyPairSync('ec', { namedCurve: 'prime256v1' }),
  ES384: generateKeyPairSync('ec', { namedCurve: 'secp384r1' }),
  ES512: generateKeyPairSync('ec', { namedCurve: 'secp521r1' }),
  EdDSA: generateKeyPairSync('ed25519'),
};

const pemOf = (key: KeyObject): string =>
  key.export({ format: 'pem', type: key.type === 'private' ? 'pkcs8' : 'spki' }).toString();

const RSA_FILES = {
  'pub-key': fileOf(pemOf(RSA.publicKey)),
  'priv-key': fileOf(pemOf(RSA.privateKey)),
};

function open(options: Readonly<Record<string, string>>, time = new SteppedTime()): JwtTokens {
  return new JwtTokens(readJwtOptions(options, SILENT_LOGGER), time, SILENT_LOGGER);
}

function issue(tokens: Tokens, name = 'ada', revision = 4): Promise<string> {
  return new Promise((resolve, reject) => {
    tokens.issue({ name, revision, assigned: '' }, (result) =>
      typeof result === 'string' ? resolve(result) : reject(result),
    );
  });
}

const partOf = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');

describe('every algorithm', () => {
  for (const method of ['RS', 'PS', 'ES'].flatMap((kind) => [256, 384, 512].map((n) => kind + n))) {
    it(`${method} signs, and another member checks`, async () => {
      await signAndCheck(method, PAIRS[method] ?? PAIRS[method.slice(0, 2)]);
    });
  }

  it('EdDSA signs, and another member checks', async () => {
    await signAndCheck('EdDSA', PAIRS['EdDSA']);
  });

  async function signAndCheck(method: string, pair: Pair | undefined): Promise<void> {
    if (pair === undefined) throw new Error('no key');
    const signer = open({ 'sign-method': method, 'priv-key': fileOf(pemOf(pair.privateKey)) });
    const checker = open({ 'sign-method': method, 'pub-key': fileOf(pemOf(pair.publicKey)) });
    const token = await issue(signer);
    expect(checker.holderOf(token, 9)).toEqual({ name: 'ada', revision: 4 });
    await expect(issue(checker)).rejects.toThrow(
      'auth: token signing attempted with verify-only key',
    );
  }

  it.each(['HS256', 'HS384', 'HS512'])('%s takes the bytes of a file', async (method) => {
    const file = fileOf(randomBytes(64));
    const token = await issue(open({ 'sign-method': method, 'priv-key': file }));
    const other = open({ 'sign-method': method, 'priv-key': file });
    expect(other.holderOf(token, 9)).toEqual({ name: 'ada', revision: 4 });
    const stranger = open({ 'sign-method': method, 'priv-key': fileOf(randomBytes(64)) });
    expect(stranger.holderOf(token, 9)).toBeUndefined();
  });
});

describe('a token', () => {
  it('ends after its time, on the wall clock', async () => {
    const time = new SteppedTime();
    const tokens = open({ 'sign-method': 'RS256', ...RSA_FILES, ttl: '10s' }, time);
    const token = await issue(tokens);
    expect(tokens.holderOf(token, 4)).toBeDefined();
    time.advance(9000);
    expect(tokens.holderOf(token, 4)).toBeDefined();
    time.advance(1000);
    expect(tokens.holderOf(token, 4)).toBeUndefined();
  });

  it('is what was signed, by the algorithm that was chosen', async () => {
    const tokens = open({ 'sign-method': 'RS256', ...RSA_FILES });
    const [head = '', body = '', signature = ''] = (await issue(tokens)).split('.');
    const root = partOf({ username: 'root', revision: 4 });
    const publicPem = pemOf(RSA.publicKey);
    const hmacHead = partOf({ alg: 'HS256', typ: 'JWT' });
    const hmac = createHmac('sha256', publicPem).update(`${hmacHead}.${root}`).digest('base64url');
    const forged = [
      `${head}.${root}.${signature}`,
      `${partOf({ alg: 'none' })}.${root}.`,
      `${partOf({ alg: 'none' })}.${root}.AA`,
      `${hmacHead}.${root}.${hmac}`,
      `${head}.${body}`,
      `${head}.${body}.${signature}.${signature}`,
      `${head}.${body}.`,
      `x.${body}.${signature}`,
      '..',
      '',
      'a'.repeat(100_000),
    ];
    for (const token of forged) expect(tokens.holderOf(token, 4)).toBeUndefined();
  });

  // etcd: missing claims once ended the process, 3.5.8.
  it.each([
    {},
    { username: 'ada' },
    { revision: 4 },
    { username: 1, revision: 4 },
    { username: 'ada', revision: '4' },
    { username: 'ada', revision: -1 },
    { username: 'ada', revision: 4, exp: 'soon' },
    { username: 'ada', revision: 4, exp: null },
    { username: 'ada', revision: 4, nbf: 2e9 },
    [[]],
    null,
  ])('with the claims %j is refused', (claims) => {
    const key = randomBytes(32);
    const tokens = open({ 'sign-method': 'HS256', 'priv-key': fileOf(key) });
    const text = `${partOf({ alg: 'HS256' })}.${partOf(claims)}`;
    const token = `${text}.${createHmac('sha256', key).update(text).digest('base64url')}`;
    expect(tokens.holderOf(token, 4)).toBeUndefined();
  });
});

describe('options', () => {
  const invalid = 'auth: invalid auth options';
  it.each([
    ['no method', { ...RSA_FILES }, invalid],
    ['an unknown method', { 'sign-method': 'RS255', ...RSA_FILES }, invalid],
    ['a time that is none', { 'sign-method': 'RS256', ...RSA_FILES, ttl: 'long' }, invalid],
    ['a missing file', { 'sign-method': 'RS256', 'pub-key': join(directory, 'no') }, invalid],
    ['no keys', { 'sign-method': 'RS256' }, 'auth: missing key data'],
    ['no secret', { 'sign-method': 'HS256', 'pub-key': RSA_FILES['pub-key'] }, 'missing key data'],
    [
      'keys of two pairs',
      {
        'sign-method': 'RS256',
        'priv-key': RSA_FILES['priv-key'],
        'pub-key': fileOf(pemOf(OTHER_RSA.publicKey)),
      },
      "auth: public and private keys don't match",
    ],
    [
      'another kind of key',
      { 'sign-method': 'ES256', 'pub-key': RSA_FILES['pub-key'] },
      'key is not a valid ECDSA public key',
    ],
    ['a file that is no key', { 'sign-method': 'RS256', 'pub-key': fileOf('x') }, 'invalid key'],
  ])('with %s are refused', (_what, options: Record<string, string>, message) => {
    expect(() => open(options)).toThrow(message);
  });
});

describe('keys that change', () => {
  it('are read again, several at a time', async () => {
    const time = new SteppedTime();
    const sign = (pair: Pair): Promise<string> =>
      issue(open({ 'sign-method': 'RS256', 'priv-key': fileOf(pemOf(pair.privateKey)) }, time));
    const [old, next] = [await sign(RSA), await sign(OTHER_RSA)];
    const file = fileOf(pemOf(RSA.publicKey));
    const replace = (content: string): void => {
      renameSync(fileOf(content), file);
      time.advance(1000);
    };
    const tokens = open({ 'sign-method': 'RS256', 'pub-key': file }, time);
    const known = (): boolean[] => [old, next].map((one) => tokens.holderOf(one, 4) !== undefined);
    expect(known()).toEqual([true, false]);
    replace(pemOf(RSA.publicKey) + pemOf(OTHER_RSA.publicKey));
    expect(known()).toEqual([true, true]);
    replace('half written');
    expect(known()).toEqual([true, true]);
    replace(pemOf(OTHER_RSA.publicKey));
    expect(known()).toEqual([false, true]);
  });

  it('are refused if one in the file would be ignored', () => {
    const opening = (option: string, content: string) => () =>
      open({ 'sign-method': 'RS256', [option]: fileOf(content) });
    const [own, other] = [pemOf(RSA.privateKey), pemOf(OTHER_RSA.privateKey)];
    const cut = pemOf(RSA.publicKey) + pemOf(OTHER_RSA.publicKey).slice(0, 100);
    expect(opening('priv-key', own + other)).toThrow('auth: the file has 2 private keys');
    expect(opening('pub-key', cut)).toThrow('auth: PEM block number 2 is cut off');
    expect(opening('priv-key', own + pemOf(RSA.publicKey))).not.toThrow();
  });

  it('may be a set, whose other keys are passed over', async () => {
    const time = new SteppedTime();
    const jwk = (key: KeyObject, more: object): object => ({
      ...key.export({ format: 'jwk' }),
      ...more,
    });
    const rsa = pemOf(RSA.privateKey);
    const keys = [
      { kty: 'unheard of' },
      jwk(OTHER_RSA.publicKey, { kid: 'b', use: 'enc' }),
      jwk(PAIRS['EdDSA']?.publicKey ?? RSA.publicKey, { kid: 'c' }),
      jwk(RSA.publicKey, { kid: 'a', use: 'sig', alg: 'RS256' }),
    ];
    const set = fileOf(JSON.stringify({ keys }));
    const signer = open({ 'sign-method': 'RS256', 'priv-key': fileOf(rsa), jwks: set }, time);
    const checker = open({ 'sign-method': 'RS256', jwks: set }, time);
    const token = await issue(signer);
    expect(JSON.parse(Buffer.from(token.split('.')[0] ?? '', 'base64url').toString())).toEqual({
      alg: 'RS256',
      typ: 'JWT',
      kid: 'a',
    });
    expect(checker.holderOf(token, 4)).toEqual({ name: 'ada', revision: 4 });
    const other = { 'sign-method': 'RS256', 'priv-key': fileOf(pemOf(OTHER_RSA.privateKey)) };
    expect(checker.holderOf(await issue(open(other, time)), 4)).toBeUndefined();
  });
});
