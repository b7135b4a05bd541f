// Goal: each block of a PEM file counts or is refused by name, and files that only look odd pass.
// Method: tables of files, and real handshakes. A failure means a CA, a key or a revocation that
// is silently ignored.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type ConnectionOptions, connect, createServer } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { systemContext } from '../../../lib/process/system-cas.ts';
import { dialOptions } from '../../../lib/process/tls-options.ts';
import { checkAuthorities, checkKeyPair } from '../../../lib/process/tls-problems.ts';
import { makeCa, makeLeaf, makeList, pemOf } from '../../support/certificates.ts';

const [ca, other] = [makeCa(), makeCa()];
const middle = makeCa(ca);
const leaf = makeLeaf(middle);
const renewed = makeLeaf(middle, { reissues: leaf, days: [0, 90] });
const list = pemOf('X509 CRL', makeList(ca, ['0a']));
const damaged = pemOf('CERTIFICATE', Buffer.from('no certificate'));
const der = Buffer.from(other.cert.split('-----')[2], 'base64');
const PARAMETERS = pemOf('EC PARAMETERS', Buffer.from('06082a8648ce3d030107', 'hex'));

const file = (path: string, ...parts: readonly (string | Buffer)[]) => ({
  path,
  bytes: Buffer.concat(parts.map((part) => Buffer.from(part))),
});

function openClient(tls: object): void {
  new EtcdClient({ endpoints: ['https://127.0.0.1:1'], tls }).close();
}

it.each<[string, (string | Buffer)[]]>([
  ['PEM block number 2 is cut off', [ca.cert, other.cert.slice(0, 200)]],
  ['PEM block number 1 is cut off', [other.cert.slice(0, 200), '\n', ca.cert]],
  ['PEM block number 2 is cut off', [ca.cert, other.cert.slice(40)]],
  ['PEM block number 2 does not begin its line', [ca.cert, '#', other.cert]],
  ['PEM block number 2 is a revocation list', [ca.cert, list]],
  ['PEM block number 2 is PKCS7', [ca.cert, pemOf('PKCS7', der)]],
  ['the file mixes PEM with DER', [ca.cert, der]],
  ['the file mixes PEM with DER or UTF-16', [ca.cert, Buffer.from(other.cert, 'utf16le')]],
  ['certificate number 1 is damaged', [damaged, ca.cert]],
])('refuses a CA file: %s', (problem, parts) => {
  const given = file('ca.crt', ...parts);
  expect(() => checkAuthorities(given)).toThrow(`ca.crt: ${problem}`);
  expect(() => openClient({ ca: given.bytes })).toThrow(`tls.ca: ${problem}`);
});

it.each([
  ['comments', ['# Root\n----------\n', ca.cert, 'subject=CN = other\n', other.cert, '\0']],
  ['no line feed between blocks', [ca.cert.trimEnd(), other.cert]],
  ['byte order marks', ['\ufeff', ca.cert, '\ufeff', other.cert]],
  ['its key', [PARAMETERS, ca.key, ca.cert]],
])('accepts a CA file with %s', (_what, parts) => {
  expect(() => checkAuthorities(file('ca.crt', ...parts))).not.toThrow();
});

it('accepts a list in the CA file if that is the file of lists too', () => {
  expect(() => checkAuthorities(file('both.pem', ca.cert, list), 'both.pem')).not.toThrow();
});

it.each([
  ['the file has 2 private keys', leaf.cert, leaf.key + other.key],
  ['PEM block number 2 is cut off', leaf.cert, leaf.key + other.key.slice(0, 80)],
  ['PEM block number 2 is cut off', leaf.cert + middle.cert.slice(0, 200), leaf.key],
  ['a certificate does not begin its line', `${leaf.cert} ${middle.cert}`, leaf.key],
  ['a certificate does not begin its line', leaf.cert.trimEnd() + middle.cert, leaf.key],
  ['certificate number 3 renews the first', leaf.cert + middle.cert + renewed.cert, leaf.key],
])('refuses a pair: %s', (problem, cert, key) => {
  expect(() => checkKeyPair(file('crt', cert), file('key', key))).toThrow(problem);
  expect(() => openClient({ cert, key })).toThrow(problem);
});

it.each([
  ['all in one file', PARAMETERS + leaf.key + leaf.cert + middle.cert + leaf.key],
  ['an old key commented out', other.key.replace(/^(?=.)/gm, '# ') + leaf.key + leaf.cert],
  ['the renewal first', renewed.cert + leaf.cert + leaf.key],
])('accepts a pair with %s', (_what, text) => {
  expect(() => checkKeyPair(file('pem', text), file('pem', text))).not.toThrow();
});

async function handshake(cert: string, options: ConnectionOptions): Promise<boolean> {
  const server = createServer({ cert, key: leaf.key }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect({ host: '127.0.0.1', port, ...options });
  onTestFinished(() => void server.close());
  await once(socket, 'secureConnect');
  return socket.end().authorized;
}

it('sends an issuer that follows a byte order mark', async () => {
  const chain = `${leaf.cert}\ufeff${middle.cert}`;
  checkKeyPair(file('crt', chain), file('key', leaf.key));
  expect(await handshake(chain, dialOptions({ ca: ca.cert }))).toBe(true);
});

it("trusts the CAs after a damaged one in an object store's bundle", async () => {
  const secureContext = systemContext({ ca: Buffer.from(damaged + ca.cert) });
  expect(await handshake(leaf.cert + middle.cert, { secureContext })).toBe(true);
});
