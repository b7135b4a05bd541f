// Goal: files as editors save them are read, and unusable certificates are explained. Method: the
// same text in each encoding, and certificates with one fault each. A failure means a setting that
// is misread, or an error that names neither the file nor the cause.
import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { decodeText } from '../../../lib/process/text-file.ts';
import {
  checkAuthorities,
  checkKeyPair,
  sameSubjectProblem,
} from '../../../lib/process/tls-problems.ts';

const TEXT = 'name: é\r\nx: 1\r\n';
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE with a mark', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE with a mark', utf16(`\ufeff${TEXT}`).swap16()],
])('reads %s', (_, bytes) => expect(decodeText(bytes)).toBe('name: é\nx: 1\n'));

const read = (name: string) => readFileSync(new URL(`../../fixtures/tls/${name}`, import.meta.url));
const file = (path: string, ...parts: (Buffer | string)[]) => ({
  path,
  bytes: Buffer.concat(parts.map((part) => Buffer.from(part))),
});
const KEY = file('tls.key', read('server.key'));

it.each([
  ['', 'the file is empty'],
  [read('server.key'), 'has a private key'],
  [read('ca.crt').subarray(0, 200), 'cut off'],
  [read('ca.crt').toString('base64'), 'base64'],
  [
    read('ca.crt')
      .toString()
      .replace(/\n.{64}/, ''),
    'certificate number 1 is damaged',
  ],
])('names the CA file and its fault (%#)', (content, cause) => {
  expect(() => checkAuthorities(file('ca.pem', content))).toThrow(
    new RegExp(`^ca.pem: .*${cause}`),
  );
});

it('takes a chain with the leaf first, and no other', () => {
  expect(() =>
    checkKeyPair(file('tls.crt', read('server.crt'), read('ca.crt')), KEY),
  ).not.toThrow();
  expect(() => checkKeyPair(file('tls.crt', read('ca.crt'), read('server.crt')), KEY)).toThrow(
    'tls.crt: the chain is in the wrong order',
  );
  expect(() => checkKeyPair(file('tls.crt', read('client.crt')), KEY)).toThrow('does not match');
});

it('names an encrypted key', () => {
  const how = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'x' } as const;
  const key = file('tls.key', createPrivateKey(KEY.bytes).export(how));
  expect(() => checkKeyPair(file('tls.crt', read('server.crt')), key)).toThrow(
    'tls.key: the private key is encrypted',
  );
});

it('tells a leaf with the subject of its CA from other certificates', () => {
  expect(sameSubjectProblem(file('a.crt', read('same-subject.crt')))).toMatch(/^a.crt .*reissue/);
  for (const name of ['ca.crt', 'server.crt']) {
    expect(sameSubjectProblem(file(name, read(name)))).toBeUndefined();
  }
});
