// A DNS server with fixed records on a free UDP port, and the arguments that make Node.js use it.
import { createSocket, type Socket } from 'node:dgram';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { decode, encode, RECURSION_DESIRED, type SrvAnswer } from 'dns-packet';

/** A server of a service, as tests write it. */
export interface SrvTarget {
  readonly port: number;
  readonly target?: string;
  readonly priority?: number;
  readonly weight?: number;
}

const USE_DNS = pathToFileURL(resolve(import.meta.dirname, 'use-dns.mjs')).href;

/** RFC 1035: the name does not exist. */
const NAME_ERROR = 3;
const SERVER_FAILURE = 2;

export class DnsServer {
  /** By name; changed by tests at will. */
  readonly services: Map<string, readonly SrvTarget[]> = new Map();
  /** IPv4 addresses by name. */
  readonly addresses: Map<string, string> = new Map();
  /** Queries for these names get no answer. */
  isSilent: (name: string) => boolean = () => false;
  /** Queries for these names get SERVFAIL. */
  isFailing: (name: string) => boolean = () => false;
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (query, { port, address }) => {
      const name = decode(query).questions?.[0]?.name ?? '';
      if (!this.isSilent(name)) socket.send(this.#answer(query), port, address);
    });
  }

  static async start(host = '127.0.0.1', port = 0): Promise<DnsServer> {
    const socket = createSocket('udp4');
    await new Promise<void>((done) => socket.bind(port, host, done));
    return new DnsServer(socket);
  }

  /** 127.0.0.1:port */
  get address(): string {
    return `127.0.0.1:${this.#socket.address().port}`;
  }

  /** Arguments of node with which a process asks this server. */
  get nodeArgs(): readonly string[] {
    return ['--import', `${USE_DNS}?${this.address}`];
  }

  close(): Promise<void> {
    return new Promise((done) => this.#socket.close(() => done()));
  }

  #answer(query: Uint8Array): Uint8Array {
    const { id, questions = [] } = decode(Buffer.from(query));
    const name = questions[0]?.name ?? '';
    if (this.isFailing(name))
      return encode({ type: 'response', id: id ?? 0, flags: SERVER_FAILURE, questions });
    const data = this.addresses.get(name);
    if (data !== undefined) {
      const answers =
        questions[0]?.type === 'A' ? [{ type: 'A' as const, name, ttl: 0, data }] : [];
      return encode({
        type: 'response',
        id: id ?? 0,
        flags: RECURSION_DESIRED,
        questions,
        answers,
      });
    }
    const targets = this.services.get(name);
    const answers = (targets ?? []).map(
      ({ port, target = 'localhost', priority = 0, weight = 0 }): SrvAnswer => ({
        type: 'SRV',
        name,
        ttl: 0,
        data: { port, target, priority, weight },
      }),
    );
    const flags = RECURSION_DESIRED | (targets === undefined ? NAME_ERROR : 0);
    return encode({ type: 'response', id: id ?? 0, flags, questions, answers });
  }
}
