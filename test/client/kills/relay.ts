// An endpoint that is cheap to kill: a TCP relay in front of a member. To a client its end
// looks like that of a process: connections are reset, bytes under way are lost, the port refuses.
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

export class Relay {
  readonly port: number;
  readonly #server: Server;
  readonly #clients: Set<Socket> = new Set();

  constructor(port: number, memberPort: number) {
    this.port = port;
    this.#server = createServer({ noDelay: true }, (client) => {
      const member = connect({ port: memberPort, host: '127.0.0.1', noDelay: true });
      const end = (): void => {
        this.#clients.delete(client);
        client.destroy();
        member.destroy();
      };
      this.#clients.add(client);
      for (const socket of [client, member]) socket.on('error', end).on('close', end);
      client.pipe(member, { end: false }).pipe(client, { end: false });
    });
  }

  get connections(): number {
    return this.#clients.size;
  }

  async start(): Promise<void> {
    await once(this.#server.listen(this.port, '127.0.0.1'), 'listening');
  }

  kill(): void {
    this.#server.close();
    for (const client of this.#clients) client.resetAndDestroy();
    this.#clients.clear();
  }
}
