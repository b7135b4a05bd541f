// A proxy that opens TLS and may lose or cut the bytes inside: what test suites of clients put
// before a server to play a bad network. Both connections stay intact all the while.

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket, type TlsOptions } from 'node:tls';

/** What becomes of one chunk: the pieces to pass on, none to lose it. */
export type Passage = (chunk: Buffer) => readonly Buffer[];

export const PASS: Passage = (chunk) => [chunk];
export const LOSE: Passage = () => [];

export class LossyProxy {
  requests: Passage = PASS;
  answers: Passage = PASS;
  /** Connections accepted so far. */
  connectionCount = 0;
  /** Chunks of answers read so far, lost or not. */
  answerChunks = 0;
  readonly port: number;
  readonly #close: () => Promise<void>;

  private constructor(port: number, close: () => Promise<void>) {
    this.port = port;
    this.#close = close;
  }

  /** Listens with the server's own certificate, so that clients see no difference. */
  static async start(targetPort: number, identity: TlsOptions): Promise<LossyProxy> {
    const sockets = new Set<TLSSocket>();
    const server = createServer({ ...identity, ALPNProtocols: ['h2'], noDelay: true });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const proxy = new LossyProxy((server.address() as AddressInfo).port, async () => {
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, 'close');
    });
    server.on('secureConnection', (client) => {
      proxy.connectionCount++;
      const target = connect({
        host: '127.0.0.1',
        port: targetPort,
        rejectUnauthorized: false,
        ALPNProtocols: ['h2'],
      });
      target.setNoDelay(true);
      client.on('data', (chunk: Buffer) => {
        for (const piece of proxy.requests(chunk)) target.write(piece);
      });
      target.on('data', (chunk: Buffer) => {
        proxy.answerChunks++;
        for (const piece of proxy.answers(chunk)) client.write(piece);
      });
      for (const [socket, other] of [
        [client, target],
        [target, client],
      ] as const) {
        sockets.add(socket);
        socket.on('error', () => socket.destroy());
        socket.on('close', () => {
          sockets.delete(socket);
          other.destroy();
        });
      }
    });
    return proxy;
  }

  close(): Promise<void> {
    return this.#close();
  }
}
