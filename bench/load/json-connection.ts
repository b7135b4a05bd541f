// An HTTP/1.1 connection to the JSON gateway. Like scripts and browsers, it has one request in
// flight at a time.

import type { Socket } from 'node:net';
import { connectTo } from './connect.ts';
import type { CallEvents, Caller } from './connection.ts';

const END_OF_HEAD = '\r\n\r\n';

export class JsonConnection implements Caller {
  readonly #socket: Socket;
  #events: CallEvents | undefined = undefined;
  #answer: Buffer = Buffer.alloc(0);

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('error', ({ message }) => this.#end(-1, message));
    socket.on('close', () => this.#end(-1, 'the connection was closed'));
  }

  /** Connects to `host:port`. */
  static async open(address: string): Promise<JsonConnection> {
    const socket = await connectTo(address, (chunk) => connection.#take(Buffer.from(chunk)));
    const connection: JsonConnection = new JsonConnection(socket);
    return connection;
  }

  /** `request` is a complete HTTP request, including headers. */
  unary(_path: string, request: Uint8Array, events: CallEvents): void {
    this.#events = events;
    this.#socket.write(request);
  }

  stream(): never {
    throw new Error('no load has streams of JSON');
  }

  close(): void {
    this.#socket.destroy();
  }

  #take(chunk: Buffer): void {
    this.#answer = this.#answer.length === 0 ? chunk : Buffer.concat([this.#answer, chunk]);
    const headBytes = this.#answer.indexOf(END_OF_HEAD);
    if (headBytes < 0) return;
    const head = this.#answer.toString('latin1', 0, headBytes);
    const start = headBytes + END_OF_HEAD.length;
    const end = start + Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1]);
    if (this.#answer.length < end) return;
    const answer = this.#answer;
    this.#answer = Buffer.alloc(0);
    if (head.startsWith('HTTP/1.1 200')) {
      this.#events?.onMessage(answer, start, end);
      this.#end(0, '');
    } else {
      this.#end(2, answer.toString('utf8', start, end));
    }
  }

  #end(status: number, message: string): void {
    const events = this.#events;
    this.#events = undefined;
    events?.onEnd(status, message);
  }
}
