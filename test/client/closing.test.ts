// Goal: a client that is closed leaves nothing behind. Method: clients are closed while they
// connect, or while their member is away, towards a bare HTTP/2 server that counts connections. A
// failure means that programs which make clients as they need them fill servers with connections.
import { once } from 'node:events';
import { createServer, type Http2Server } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { EtcdClient } from '../../client/index.ts';

const CLIENTS = 10;

let cleanUp: () => void = () => undefined;

afterEach(() => cleanUp());

interface Counted {
  readonly port: number;
  came: number;
  readonly open: Set<Socket>;
}

async function listen(port: number): Promise<Counted> {
  const server: Http2Server = createServer();
  const open = new Set<Socket>();
  cleanUp = () => {
    for (const socket of open) socket.destroy();
    server.close();
  };
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  const counted = { port: (server.address() as AddressInfo).port, came: 0, open };
  server.on('connection', (socket: Socket) => {
    counted.came += 1;
    open.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => open.delete(socket));
  });
  return counted;
}

async function open(port: number): Promise<{ client: EtcdClient; call: Promise<unknown> }> {
  const client = new EtcdClient({ endpoints: [`http://127.0.0.1:${port}`], dialTimeoutMs: 100 });
  const call = client.kv.get('key').catch(() => undefined);
  await nextTurn();
  return { client, call };
}

/** Since the last look nobody has come: a client that is told to stay away tries again sooner. */
async function becomesQuiet(server: Counted): Promise<void> {
  let before = -1;
  const isQuiet = (): boolean => {
    const isSame = before === server.came;
    before = server.came;
    return isSame && server.open.size === 0;
  };
  await expect.poll(isQuiet, { interval: 500 }).toBe(true);
}

test('a client closed while it connects leaves no connection', async () => {
  const server = await listen(0);
  for (let i = 0; i < CLIENTS; i++) {
    const { client, call } = await open(server.port);
    client.close();
    await call;
  }
  await becomesQuiet(server);
});

test('a client closed while its member is away does not come back with it', async () => {
  const { port } = await listen(0);
  cleanUp();
  const { client, call } = await open(port);
  await call;
  client.close();
  await becomesQuiet(await listen(port));
});

test('a connection that is accepted and never answered is replaced and closed', async () => {
  const member = createServer((_, response) => response.writeHead(404).end());
  let silent: Socket | undefined;
  const front = createTcpServer((socket) => {
    socket.on('error', () => undefined);
    if (silent === undefined) silent = socket.resume();
    else member.emit('connection', socket);
  }).listen(0, '127.0.0.1');
  await once(front, 'listening');
  const endpoints = [`127.0.0.1:${(front.address() as AddressInfo).port}`];
  const client = new EtcdClient({ endpoints, dialTimeoutMs: 20_000, requestTimeoutMs: 20_000 });
  cleanUp = () => {
    client.close();
    front.close();
  };
  await expect(client.kv.get('key')).rejects.toThrow('404');
  await expect.poll(() => silent?.closed).toBe(true);
});
