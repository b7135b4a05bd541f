// Goal: every list of a file counts, and a revoked certificate loses its open connections and gets
// no new one. Method: real listeners and node:tls clients. A failure means that the holder of a
// stolen key keeps access, or that an innocent client is cut off.

import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { parseLists } from '../../../server/listen/crl.ts';
import { listen } from '../../../server/listen/listen.ts';
import { type Made, makeCa, makeLeaf, makeList, pemOf } from '../../support/certificates.ts';
import { until } from '../../support/until.ts';
import { memoryLogger, portOf, TELLING_HANDLER, temporaryFolder } from './listen-harness.ts';

const folder = temporaryFolder();
afterAll(() => folder.remove());

const [ca, otherCa] = [makeCa(), makeCa()];
const middle = makeCa(ca, { serial: '0c' });
const server = makeLeaf(ca);
const [ada, bob] = [makeLeaf(ca, { serial: '0a' }), makeLeaf(ca, { serial: '0b' })];
const leaf = makeLeaf(middle);
const below = { ...leaf, cert: leaf.cert + middle.cert };
const pem = (der: Buffer): string => pemOf('X509 CRL', der);

function write(name: string, content: string | Buffer): string {
  const path = join(folder.path, name);
  writeFileSync(`${path}.new`, content);
  renameSync(`${path}.new`, path);
  return path;
}

/** Whether a request is answered on this connection. */
function isServed(socket: TLSSocket): Promise<boolean> {
  if (socket.destroyed) return Promise.resolve(false);
  socket.write('GET /health HTTP/1.1\r\nHost: x\r\n\r\n');
  return new Promise((resolve) => {
    socket.once('data', () => resolve(true)).once('close', () => resolve(false));
  });
}

async function start(list: string | Buffer) {
  const { logger, lines } = memoryLogger();
  const tls = {
    certFile: write('tls.crt', server.cert),
    keyFile: write('tls.key', server.key),
    trustedCaFile: write('ca.crt', ca.cert + otherCa.cert),
    crlFile: write('crl', list),
  };
  const options = { logger, clock: SYSTEM_CLOCK, tls };
  const listeners = await listen(['https://127.0.0.1:0'], { http: TELLING_HANDLER }, options);
  onTestFinished(() => listeners.close(0));
  const dial = ({ cert, key }: Made, more: ConnectionOptions = {}): TLSSocket => {
    const address = { host: '127.0.0.1', port: portOf(listeners.urls[0]) };
    const socket = connect({ ...address, ca: ca.cert, cert, key, ...more });
    onTestFinished(() => void socket.destroy());
    return socket.on('error', () => undefined).resume();
  };
  const logged = (text: string) => lines.filter(({ message }) => message.includes(text));
  return { dial, logged };
}

it("keeps open connections if a leaf has its CA's serial, but refuses new ones as etcd does", async () => {
  const twin = makeLeaf(middle, { serial: '0c' });
  const { dial } = await start(makeList(middle, []));
  const sockets = [dial(below), dial({ ...twin, cert: twin.cert + middle.cert })];
  expect(await Promise.all(sockets.map(isServed))).toEqual([true, true]);
  write('crl', makeList(middle, ['0c']));
  await until('a closed connection', () => sockets[1].destroyed);
  expect(await Promise.all([sockets[0], dial(below)].map(isServed))).toEqual([true, false]);
});

it('closes the idle connections of a revoked certificate or issuer, and no other', async () => {
  const { dial, logged } = await start(makeList(ca, []));
  const sockets = [dial(ada), dial(below), dial(bob)];
  expect(await Promise.all(sockets.map(isServed))).toEqual([true, true, true]);
  // A renewal that is stuck halfway must not hold up the list.
  write('tls.key', ada.key);
  write('crl', makeList(ca, ['0a', '0c']));
  await until('two closed connections', () => sockets.filter((s) => s.destroyed).length === 2);
  expect(await Promise.all(sockets.map(isServed))).toEqual([false, false, true]);
  expect(logged('closed the connection').map(({ fields }) => fields['error'])).toEqual(
    expect.arrayContaining(['a', 'c'].map((n) => `transport: certificate serial ${n} revoked`)),
  );
});

it('keeps the list and the connections while the file is damaged, and says so once', async () => {
  const { dial, logged } = await start(makeList(ca, ['0a']));
  const open = dial(bob);
  expect(await isServed(open)).toBe(true);
  write('crl', pem(makeList(otherCa, [])) + pem(makeList(ca, ['0a'])).slice(0, 80));
  await until('the warning', () => logged('failed to reload the revocation list').length > 0);
  expect([await isServed(dial(ada)), await isServed(open)]).toEqual([false, true]);
  write('crl', makeList(ca, ['0b']));
  await until('the repaired list', () => open.destroyed);
  expect(logged('failed to reload')).toHaveLength(1);
});

it.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'a session of %s does not hide a revoked intermediate CA',
  async (maxVersion) => {
    const { dial } = await start(makeList(ca, []));
    const first = dial(below, { maxVersion });
    const [session] = await once(first, 'session');
    const second = dial(below, { maxVersion, session });
    expect(await isServed(second)).toBe(true);
    write('crl', makeList(ca, ['0c']));
    await until('the new list', () => first.destroyed);
    expect(await isServed(second)).toBe(false);
    expect(await isServed(dial(below, { maxVersion, session }))).toBe(false);
  },
);

it.each<[string, (lists: Buffer[]) => string | Buffer]>([
  ['PEM', (lists) => lists.map(pem).join('A comment\n')],
  ['DER', (lists) => Buffer.concat([...lists, Buffer.from('\n')])],
])('counts every list of a file in %s, each for its own CA', async (_format, joined) => {
  const lists = [makeList(otherCa, ['0b']), makeList(ca, ['0d']), makeList(ca, ['0a'])];
  const { dial } = await start(joined(lists));
  const ofOther = (serial: string): Made => makeLeaf(otherCa, { serial });
  const clients = [ada, bob, ofOther('0a'), ofOther('0b')];
  const served = await Promise.all(clients.map((client) => isServed(dial(client))));
  expect(served).toEqual([false, true, true, false]);
});

it("applies any list to a CA without one, as etcd's does", async () => {
  const { dial } = await start(makeList(otherCa, ['0a']));
  expect([await isServed(dial(ada)), await isServed(dial(bob))]).toEqual([false, true]);
});

it('refuses a file with a part that would be lost', () => {
  const der = makeList(ca, ['0a']);
  const parse = (...parts: (string | Buffer)[]) =>
    parseLists(Buffer.concat(parts.map((part) => Buffer.from(part))));
  expect(() => parse(pem(der), der)).toThrow('mixes PEM with DER');
  expect(() => parse(der, der.subarray(0, 40))).toThrow('malformed');
  expect(() => parse(pem(der), pemOf('CRL', der))).toThrow('a block is CRL');
  expect(parse(ca.cert, pem(der))).toEqual(parse(der));
});

it('reads a list of 20,000 entries in PEM', () => {
  const serials = Array.from({ length: 20_000 }, (_, i) => (0x100000 + i).toString(16));
  const [list] = parseLists(Buffer.from(pem(makeList(ca, serials)))).values();
  expect(list?.size).toBe(20_000);
});
