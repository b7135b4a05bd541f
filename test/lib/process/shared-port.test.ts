// Goal: several sockets listen on one port, of IPv4 and IPv6, and members do so when told to.
// Method: real sockets and a member. A failure means that --socket-reuse-port is a name without an
// effect, and that two members cannot take turns on an address.
import { createConnection, createServer, type Server, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { sharedPort } from '../../../lib/process/shared-port.ts';
import { ServerProcess } from '../../support/server-process.ts';

const servers: Server[] = [];

afterEach(async () => {
  for (const server of servers.splice(0)) {
    await new Promise((closed) => server.close(closed));
  }
});

/** Listens beside others; what connects is told the name. Resolves the port. */
async function listenAs(name: string, address: string, port: number): Promise<number> {
  const server = createServer((socket: Socket) => socket.end(name));
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(sharedPort(address, port), resolve);
  });
  servers.push(server);
  const bound = server.address();
  return typeof bound === 'object' && bound !== null ? bound.port : 0;
}

async function ask(host: string, port: number): Promise<string> {
  const socket = createConnection({ host, port });
  return (await socket.toArray()).join('');
}

describe('a shared port', () => {
  it.each(['127.0.0.1', '::1'])('of %s has several listeners', async (address) => {
    const port = await listenAs('one', address, 0);
    expect(await ask(address, port)).toBe('one');
    expect(await listenAs('other', address, port)).toBe(port);
    const heard = new Set<string>();
    while (heard.size < 2) heard.add(await ask(address, port));
    expect([...heard].sort()).toEqual(['one', 'other']);
  });

  it('is refused beside a listener that does not share', async () => {
    const server = createServer();
    servers.push(server);
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    const bound = server.address();
    const port = typeof bound === 'object' && bound !== null ? bound.port : 0;
    await expect(listenAs('other', '127.0.0.1', port)).rejects.toMatchObject({
      code: 'EADDRINUSE',
    });
  });

  it('is what members listen on with --socket-reuse-port', async () => {
    const member = await ServerProcess.start(['--socket-reuse-port']);
    try {
      const port = Number(member.endpoint.split(':').at(-1));
      expect(await listenAs('beside', '127.0.0.1', port)).toBe(port);
    } finally {
      await member.remove();
    }
  });
});
