// Goal: a failure of the system says what was being done to which thing, in Go's words. Method:
// real failures of files, sockets and names. A failure means that somebody reads "ENOENT" and has
// to guess.
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { constants } from 'node:os';
import { createSecureContext } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { isFullDisk, messageOf } from '../../../lib/base/message-of.ts';
import { createSelfSigned } from '../../../server/listen/self-signed.ts';

function thrownBy(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    return messageOf(error);
  }
  throw new Error('nothing was thrown');
}

function failureOf(emitter: Server | Socket): Promise<string> {
  return new Promise((resolve) => emitter.once('error', (error) => resolve(messageOf(error))));
}

it('knows a full volume by its number, its code, or the text of RocksDB', () => {
  // As Node makes an error for which libuv has no name.
  const fields = { errno: -constants.errno.EDQUOT, code: 'UNKNOWN', syscall: 'write' };
  const quota = Object.assign(new Error('UNKNOWN: unknown error, write'), fields);
  expect(messageOf(quota)).toBe('write: disk quota exceeded');
  const full = [
    new Error('the store cannot be opened', { cause: quota }),
    Object.assign(new Error(''), { code: 'ENOSPC' }),
    new Error('IO error: While appending to file: 000012.sst: Disk quota exceeded'),
  ];
  const others = [new Error('etcdserver: quota exceeded'), new Error('Input/output error')];
  expect([...full, ...others].filter(isFullDisk)).toEqual(full);
});

describe('a failure', () => {
  it('of a file names call, paths and reason', () => {
    expect(thrownBy(() => readFileSync('/nope'))).toBe('open /nope: no such file or directory');
    expect(thrownBy(() => readFileSync('/'))).toBe('read: is a directory');
    expect(thrownBy(() => mkdirSync('/dev/null/x'))).toBe('mkdir /dev/null/x: not a directory');
    expect(thrownBy(() => renameSync('/nope', '/nope2'))).toBe(
      'rename /nope /nope2: no such file or directory',
    );
  });

  it('of a certificate or key has no code of OpenSSL', () => {
    const options = { hosts: ['a'], notBefore: new Date(), notAfter: new Date() };
    const cert = createSelfSigned(options).certPem;
    const pair = (certificate: string, key: string): string =>
      thrownBy(() => createSecureContext({ cert: certificate, key }));
    expect(pair(cert, createSelfSigned(options).keyPem)).toBe(
      'tls: private key does not match public key',
    );
    expect(pair('junk', 'junk')).toBe('tls: failed to find any PEM data in certificate input');
    expect(pair(cert, 'junk')).toBe('tls: failed to parse private key');
  });

  it('of a socket names the address', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    expect(await failureOf(createServer().listen(port, '127.0.0.1'))).toBe(
      `listen tcp 127.0.0.1:${port}: bind: address already in use`,
    );
    await new Promise((resolve) => server.close(resolve));
    expect(await failureOf(connect(port, '127.0.0.1'))).toBe(
      `dial tcp 127.0.0.1:${port}: connect: connection refused`,
    );
    expect(await failureOf(connect('/nope/x'))).toBe(
      'dial unix /nope/x: connect: no such file or directory',
    );
  });

  it('over all addresses of a host names each', () => {
    const refused = (address: string): Error =>
      Object.assign(new Error('x'), { code: 'ECONNREFUSED', syscall: 'connect', address, port: 1 });
    expect(messageOf(new AggregateError([refused('::1'), refused('127.0.0.1')]))).toBe(
      'dial tcp [::1]:1: connect: connection refused; dial tcp 127.0.0.1:1: connect: connection refused',
    );
  });

  it('of our own keeps its text', () => {
    expect(messageOf(new Error('bad'))).toBe('bad');
    expect(messageOf('bad')).toBe('bad');
  });
});
