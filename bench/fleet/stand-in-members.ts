// One gRPC server that answers for all members of a fleet, each by its name, with its cluster's
// certificate and mutual TLS. It knows the calls that found and watch a cluster, and no others.

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createSecureServer, type Http2SecureServer, type ServerHttp2Stream } from 'node:http2';
import { createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { createDiskStatusResponse, encodeDiskStatusResponse } from '../../lib/proto/gen/disk.ts';
import * as rpc from '../../lib/proto/gen/rpc.ts';
import { PORTS } from '../../operator/api/names.ts';

/** A dead member refuses connections. A hung one keeps them, and answers no call. */
export type Fault = 'dead' | 'hung';

/** The `data` of the Secret with a cluster's server certificate. */
export type CertificateSource = (cluster: string) => Promise<Readonly<Record<string, unknown>>>;

const FRAME_HEADER_BYTES = 5;
const UNIMPLEMENTED = '12';

export class StandInMembers {
  /** TLS handshakes so far. */
  connectionCount = 0;
  readonly #server: Http2SecureServer;
  readonly #certificateOf: CertificateSource;
  readonly #contexts: Map<string, SecureContext> = new Map();
  /** By cluster. The first member leads. */
  readonly #lists: Map<string, rpc.Member[]> = new Map();
  readonly #faults: Map<string, Fault> = new Map();
  readonly #sockets: Map<TLSSocket, string> = new Map();

  constructor(certificateOf: CertificateSource) {
    this.#certificateOf = certificateOf;
    this.#server = createSecureServer({
      requestCert: true,
      SNICallback: (host, done) => this.#contextOf(host).then((found) => done(null, found), done),
    });
    this.#server.on('secureConnection', (socket) => {
      this.connectionCount++;
      this.#sockets.set(socket, memberOf(String(Reflect.get(socket, 'servername'))));
      socket.once('close', () => this.#sockets.delete(socket));
    });
    this.#server.on('stream', (stream: ServerHttp2Stream, headers) => {
      const parts: Buffer[] = [];
      stream.on('error', () => stream.destroy());
      stream.on('data', (part: Buffer) => parts.push(part));
      stream.on('end', () => {
        const [host = ''] = (headers[':authority'] ?? '').split(':');
        if (this.#faults.has(memberOf(host)) || stream.destroyed) return;
        const request = Buffer.concat(parts).subarray(FRAME_HEADER_BYTES);
        respond(stream, this.#answer(host, headers[':path'] ?? '', request));
      });
    });
  }

  async listen(address: string): Promise<void> {
    await once(
      this.#server.listen({ host: address, port: PORTS.client, backlog: 4096 }),
      'listening',
    );
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** For a cluster that no operator has founded. The leader comes first. */
  adopt(cluster: string, peerUrls: readonly string[]): void {
    this.#lists.set(
      cluster,
      peerUrls.map((url) => entryOf(url, false)),
    );
  }

  /** Gives the fault to a follower of the cluster, and returns its name. */
  fail(cluster: string, fault: Fault): string {
    const name = this.#lists.get(cluster)?.at(-1)?.name;
    if (name === undefined) throw new Error(`${cluster} has no members`);
    this.#faults.set(name, fault);
    for (const [socket, member] of this.#sockets) {
      if (member === name && fault === 'dead') socket.destroy();
    }
    return name;
  }

  heal(): void {
    this.#faults.clear();
  }

  async #contextOf(host: string): Promise<SecureContext> {
    if (this.#faults.get(memberOf(host)) === 'dead') throw new Error('the member is dead');
    const cluster = clusterOf(host);
    const known = this.#contexts.get(cluster);
    if (known !== undefined) return known;
    const data = await this.#certificateOf(cluster);
    const pem = (key: string): Buffer => Buffer.from(String(data[key]), 'base64');
    const made = createSecureContext({
      ca: pem('ca.crt'),
      cert: pem('tls.crt'),
      key: pem('tls.key'),
    });
    this.#contexts.set(cluster, made);
    return made;
  }

  /** Undefined for a method that stand-ins lack. */
  #answer(host: string, path: string, request: Uint8Array): Uint8Array | undefined {
    const cluster = clusterOf(host);
    const members = this.#lists.get(cluster) ?? [entryOf(`https://${host}:${PORTS.peer}`, false)];
    this.#lists.set(cluster, members);
    const memberId = idOf(memberOf(host));
    const header = { clusterId: idOf(cluster), memberId, revision: 1, raftTerm: 2 };
    switch (path) {
      case '/etcdserverpb.Maintenance/Status':
        return rpc.encodeStatusResponse(
          rpc.createStatusResponse({
            ...{ header, version: '3.7.0', storageVersion: '3.7.0', leader: members[0]?.id ?? 0n },
            ...{ dbSize: 20_480, dbSizeInUse: 20_480, raftTerm: 2, raftAppliedIndex: 10 },
            isLearner: members.some(({ id, isLearner }) => id === memberId && isLearner),
          }),
        );
      case '/etcdtspb.Disk/Status':
        return encodeDiskStatusResponse(createDiskStatusResponse({ fitness: 'fit' }));
      case '/etcdserverpb.Cluster/MemberList':
        return rpc.encodeMemberListResponse({ header, members });
      case '/etcdserverpb.Cluster/MemberAdd': {
        const member = entryOf(rpc.decodeMemberAddRequest(request).peerUrls[0] ?? '', true);
        if (members.every(({ id }) => id !== member.id)) members.push(member);
        return rpc.encodeMemberAddResponse({ header, member, members });
      }
      case '/etcdserverpb.Cluster/MemberPromote': {
        const { id } = rpc.decodeMemberPromoteRequest(request);
        const promoted = members.map((one) => (one.id === id ? { ...one, isLearner: false } : one));
        this.#lists.set(cluster, promoted);
        return rpc.encodeMemberPromoteResponse({ header, members: promoted });
      }
      default:
        return undefined;
    }
  }
}

function respond(stream: ServerHttp2Stream, message: Uint8Array | undefined): void {
  const headers = { ':status': 200, 'content-type': 'application/grpc' };
  if (message === undefined) {
    stream.respond({ ...headers, 'grpc-status': UNIMPLEMENTED }, { endStream: true });
    return;
  }
  const frame = Buffer.concat([Buffer.alloc(FRAME_HEADER_BYTES), message]);
  frame.writeUInt32BE(message.length, 1);
  stream.respond(headers, { waitForTrailers: true });
  stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.end(frame);
}

function entryOf(peerUrl: string, isLearner: boolean): rpc.Member {
  const name = memberOf(new URL(peerUrl).hostname);
  return rpc.createMember({ id: idOf(name), name, peerUrls: [peerUrl], isLearner });
}

/** Hosts are named MEMBER.CLUSTER-peers.NAMESPACE.svc. */
function memberOf(host: string): string {
  return host.slice(0, host.indexOf('.'));
}

function clusterOf(host: string): string {
  return host.split('.')[1]?.replace(/-peers$/, '') ?? '';
}

export function idOf(name: string): bigint {
  return createHash('sha256').update(name).digest().readBigUInt64BE();
}
