// Goal: the JSON form of the API reaches the handlers that gRPC clients reach, by the same rules,
// and says what etcd's gateway says. Method: a listening server with handlers that the test
// answers for, and plain HTTP. A failure means scripts that get other answers, or calls that go on
// without anybody who waits for them.
import { once } from 'node:events';
import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:http2';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { GrpcStatus } from '../../../lib/base/errors.ts';
import * as rpc from '../../../lib/proto/gen/rpc.ts';
import { PRINTED_CHARS_AT_ONCE } from '../../../lib/proto/json/json-printer.ts';
import type { ErrorForm } from '../../../server/http/gateway/errors.ts';
import { Gateway } from '../../../server/http/gateway/gateway.ts';
import type {
  AnyCall,
  BidiCall,
  CancelReason,
  ServerStreamCall,
  UnaryCall,
} from '../../../server/rpc/grpc/types.ts';
import { askHttp1, askHttp2, type HttpAnswer, portOf } from '../listen/listen-harness.ts';
import { type Rig, startRig } from '../rpc/grpc/grpc-harness.ts';

const CALLS_MAX = 3;

let rig: Rig;
let gateway: Gateway;
let port: number;
/** What handlers do with a call; a test replaces it. */
let onPut: (call: UnaryCall) => void;
let onSnapshot: (call: ServerStreamCall) => void;
let admitted: AnyCall[];
/** Watches, with what their clients have sent. */
let watches: { readonly call: BidiCall; readonly keys: string[]; isHalfClosed: boolean }[];
let cancelled: CancelReason[];
let changed: (() => void) | undefined;

beforeEach(async () => {
  onPut = (call) => call.respondBytes(rpc.encodePutResponse({ header: HEADER, prevKv: undefined }));
  onSnapshot = (call) => call.end();
  admitted = [];
  watches = [];
  cancelled = [];
  changed = undefined;
  const listener = {
    onCancelled: (_call: unknown, reason: CancelReason): void => {
      cancelled.push(reason);
      changed?.();
    },
    onDrain: (): void => changed?.(),
  };
  rig = await startRig(
    {
      '/etcdserverpb.KV/Put': {
        kind: 'unary',
        handle: (call) => {
          call.listener = listener;
          onPut(call);
          changed?.();
        },
      },
      '/etcdserverpb.Maintenance/Snapshot': {
        kind: 'serverStream',
        handle: (call) => {
          call.listener = listener;
          onSnapshot(call);
        },
      },
      '/etcdserverpb.Watch/Watch': {
        kind: 'bidi',
        open: (call) => {
          const watch = { call, keys: [] as string[], isHalfClosed: false };
          watches.push(watch);
          changed?.();
          return {
            ...listener,
            onMessage: (_call, message) => {
              const key = rpc.decodeWatchRequest(message).createRequest?.key;
              watch.keys.push(key === undefined ? '' : Buffer.from(key).toString());
              changed?.();
            },
            onHalfClosed: () => {
              watch.isHalfClosed = true;
              changed?.();
            },
          };
        },
      },
    },
    {
      http: (asked, respond) => {
        const path = asked.path.replace('/v3beta/', '/v3/');
        gateway.handle({ ...asked, path }, respond);
      },
      interceptor: (call) => {
        admitted.push(call);
        if (call.metadata('authorization') !== 'refused') return true;
        call.fail(GrpcStatus.unauthenticated, 'etcdserver: invalid auth token');
        return false;
      },
    },
  );
  gateway = createGateway();
  gateway.serve();
  port = portOf(rig.listeners.urls[0]);
});

afterEach(() => rig.close());

function createGateway(errorForm: ErrorForm = 'new', concurrentCallsMax = CALLS_MAX): Gateway {
  const ports = { open: rig.server.local.open.bind(rig.server.local) };
  return new Gateway(ports, { concurrentCallsMax, errorForm });
}

const HEADER = { clusterId: 1n, memberId: 2n, revision: 3, raftTerm: 4 };
const PRINTED = '{"header":{"cluster_id":"1","member_id":"2","revision":"3","raft_term":"4"}}';

function post(
  path: string,
  body: string | Uint8Array,
  headers: Record<string, string> = {},
): Promise<HttpAnswer> {
  return askHttp1({ port }, path, { method: 'POST', body, headers });
}

/** Waits until something that the handlers see makes it true. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) {
    await new Promise<void>((resolve) => {
      changed = resolve;
    });
  }
}

/** A request whose answer has lines, read one by one. */
class Lines {
  readonly request: ClientRequest;
  readonly #answer: Promise<IncomingMessage>;
  #text = '';
  #chunks: AsyncIterator<string> | undefined = undefined;

  constructor(path: string, body: string) {
    this.request = request({ port, host: '127.0.0.1', path, method: 'POST', agent: false });
    this.#answer = new Promise((resolve, reject) => {
      this.request.on('response', resolve);
      this.request.on('error', reject);
    });
    this.#answer.catch(() => undefined);
    this.request.end(body);
  }

  /** Undefined after the last one. */
  async next(): Promise<string | undefined> {
    if (this.#chunks === undefined) {
      const answer = await this.#answer;
      answer.setEncoding('utf8');
      this.#chunks = answer[Symbol.asyncIterator]() as AsyncIterator<string>;
    }
    while (!this.#text.includes('\n')) {
      const { value, done } = await this.#chunks.next();
      if (done === true) return undefined;
      this.#text += value;
    }
    const end = this.#text.indexOf('\n');
    const line = this.#text.slice(0, end);
    this.#text = this.#text.slice(end + 1);
    return line;
  }
}

describe('a call with one answer', () => {
  it("is the handler's, and its answer is JSON", async () => {
    let seen = '';
    const answerOf = onPut;
    onPut = (call) => {
      seen = Buffer.from(call.message).toString('hex');
      answerOf(call);
    };
    const answer = await post('/v3/kv/put', '{"key":"Zm9v"}');
    expect(seen).toBe('0a03666f6f');
    expect(answer).toMatchObject({ status: 200, body: PRINTED });
    expect(answer.headers).toMatchObject({
      'content-type': 'application/json',
      'grpc-metadata-content-type': 'application/grpc',
    });
    const url = rig.listeners.urls[0] ?? '';
    const overHttp2 = await askHttp2(url, '/v3/kv/put', { method: 'POST', body: '{}' });
    expect(overHttp2).toMatchObject({ status: 200, body: PRINTED });
  });

  it('passes the interceptor, marked and without a certificate', async () => {
    await post('/v3/kv/put', '{}', { authorization: 'token', 'Grpc-Metadata-Hasleader': 'true' });
    const [call] = admitted;
    expect(call?.path).toBe('/etcdserverpb.KV/Put');
    expect(call?.peer).toMatchObject({ isGateway: true, commonName: '', secure: false });
    expect(call?.peer.remoteAddress).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(call?.metadata('authorization')).toBe('token');
    expect(call?.metadata('hasleader')).toBe('true');
    const refused = await post('/v3/kv/put', '{}', { authorization: 'refused' });
    expect(refused).toMatchObject({
      status: 401,
      body: '{"code":16,"message":"etcdserver: invalid auth token"}',
    });
    expect(refused.headers['www-authenticate']).toBe('etcdserver: invalid auth token');
  });

  it.each([
    [GrpcStatus.invalidArgument, 400],
    [GrpcStatus.notFound, 404],
    [GrpcStatus.permissionDenied, 403],
    [GrpcStatus.resourceExhausted, 429],
    [GrpcStatus.unavailable, 503],
    [GrpcStatus.unknown, 500],
  ])("status %i is HTTP's %i", async (status, httpStatus) => {
    onPut = (call) => call.fail(status, '100 % "wrong" é');
    const answer = await post('/v3/kv/put', '{}');
    expect(answer.status).toBe(httpStatus);
    expect(answer.body).toBe(`{"code":${status},"message":"100 % \\"wrong\\" é"}`);
  });

  it('is refused before any handler when it cannot be one', async () => {
    const refusals = [
      await post('/v3/kv/puts', '{}'),
      await askHttp1({ port }, '/v3/kv/put'),
      await post('/v3/kv/put', '{"key":'),
      await post('/v3/kv/put', '{}', { 'Grpc-Timeout': '5x' }),
      await post('/v3/kv/put', '{}', { 'Grpc-Timeout': '5n' }),
      await post('/v3/kv/range', '{}'),
    ];
    expect(refusals.map(({ status, body }) => [status, body])).toEqual([
      [404, '{"code":5,"message":"Not Found"}'],
      [501, '{"code":12,"message":"Method Not Allowed"}'],
      [400, '{"code":3,"message":"unexpected EOF"}'],
      [400, '{"code":3,"message":"invalid grpc-timeout: 5x"}'],
      [504, '{"code":4,"message":"context deadline exceeded"}'],
      [501, '{"code":12,"message":"unknown method Range for service etcdserverpb.KV"}'],
    ]);
    expect(admitted).toEqual([]);
  });

  it('ends at its deadline', async () => {
    onPut = () => undefined;
    const answer = await post('/v3/kv/put', '{}', { 'Grpc-Timeout': '50m' });
    expect(answer.status).toBe(504);
    expect(cancelled).toEqual(['deadline']);
  });

  it('ends at its deadline while it waits for the member to serve', async () => {
    gateway = createGateway();
    const answer = await post('/v3/kv/put', '{}', { 'Grpc-Timeout': '50m' });
    expect(answer.status).toBe(504);
    gateway.serve();
    expect((await post('/v3/kv/put', '{}')).status).toBe(200);
    expect(admitted).toHaveLength(1);
  });

  it('ends when its client is gone', async () => {
    onPut = () => undefined;
    const lines = new Lines('/v3/kv/put', '{}');
    await until(() => admitted.length === 1);
    lines.request.destroy();
    await until(() => cancelled.length === 1);
    expect(cancelled).toEqual(['disconnected']);
    expect(rig.server.callCount).toBe(0);
  });

  it('may be refused in the words of etcd 3.5', async () => {
    gateway = createGateway('old');
    gateway.serve();
    expect((await post('/v3/kv/puts', '{}')).body).toBe(
      '{"error":"Not Found","code":5,"message":"Not Found"}',
    );
    expect((await post('/v3/watch', '5')).body).toMatch(
      /^\{"error":\{"grpc_code":3,"http_code":400,"message":".*","http_status":"Bad Request"\}\}\n$/,
    );
  });

  it('may have an answer that takes many turns', async () => {
    const value = Buffer.alloc(3 * PRINTED_CHARS_AT_ONCE, 'long');
    const kv = { key: value, createRevision: 1, modRevision: 1, version: 1, value, lease: 0n };
    onPut = (call) => call.respondBytes(rpc.encodePutResponse({ header: HEADER, prevKv: kv }));
    const { body } = await post('/v3/kv/put', '{}');
    const { prev_kv: found } = JSON.parse(body) as { prev_kv: Record<string, string> };
    expect(Buffer.from(found['value'] ?? '', 'base64').equals(value)).toBe(true);
    expect(rig.server.memory.responses.heldBytes).toBe(0);
  });
});

describe('a stream', () => {
  const created = rpc.encodeWatchResponse(rpc.createWatchResponse({ created: true }));

  it('takes the requests of one body, and goes on after its end', async () => {
    const body = '{"create_request":{"key":"YQ=="}}\n{"create_request":{"key":"Yg=="}}';
    const lines = new Lines('/v3/watch', body);
    await until(() => watches[0]?.isHalfClosed === true);
    const [watch] = watches;
    expect(watch?.keys).toEqual(['a', 'b']);
    watch?.call.sendBytes(created);
    expect(await lines.next()).toBe('{"result":{"created":true}}');
    watch?.call.sendBytes(created);
    expect(await lines.next()).toBe('{"result":{"created":true}}');
    watch?.call.fail(GrpcStatus.unavailable, 'a<b');
    expect(await lines.next()).toBe('{"error":{"code":14,"message":"a\\u003cb"}}');
    expect(await lines.next()).toBeUndefined();
  });

  it('takes no burst of events, since its small messages are not counted', async () => {
    const lines = new Lines('/v3/watch', '{}');
    await until(() => watches[0]?.isHalfClosed === true);
    expect(watches[0]?.call.takesBurst).toBe(false);
    lines.request.on('error', () => {}).destroy();
  });

  it('ends when its client is gone', async () => {
    const lines = new Lines('/v3/watch', '{}');
    await until(() => watches[0]?.isHalfClosed === true);
    watches[0]?.call.sendBytes(created);
    await lines.next();
    lines.request.destroy();
    await until(() => cancelled.length === 1);
    expect(rig.server.callCount).toBe(0);
  });

  it('has many requests in one body', async () => {
    const count = 20_000;
    const lines = new Lines('/v3/watch', '{"create_request":{"key":"YQ=="}}'.repeat(count));
    await until(() => watches[0]?.isHalfClosed === true);
    expect(watches[0]?.keys).toHaveLength(count);
    lines.request.destroy();
  });

  it('is refused when its first request is none, and keeps what came before a later one', async () => {
    const refused = await post('/v3/watch', 'nonsense');
    expect(refused.status).toBe(400);
    expect(refused.body).toMatch(
      /^\{"error":\{"code":3,"message":"Failed to decode request: .*\}\n$/,
    );
    const lines = new Lines('/v3/watch', '{"create_request":{"key":"YQ=="}} nonsense');
    await until(() => watches[1]?.isHalfClosed === true);
    watches[1]?.call.sendBytes(created);
    expect(await lines.next()).toBe('{"result":{"created":true}}');
    lines.request.destroy();
  });

  it('waits for a client that does not read', async () => {
    const blob = rpc.encodeSnapshotResponse({
      header: undefined,
      remainingBytes: 0,
      blob: new Uint8Array(1 << 20),
      version: '',
    });
    let sent = 0;
    let drained = 0;
    onSnapshot = (call) => {
      const send = (): void => {
        while (sent < 64 && call.sendBytes(blob)) sent++;
      };
      call.listener = {
        onCancelled: () => undefined,
        onDrain: () => {
          drained++;
          sent++;
          if (sent < 64) send();
          else call.end();
        },
      };
      send();
    };
    const answer = await post('/v3/maintenance/snapshot', '{}');
    expect(answer.status).toBe(200);
    expect(drained).toBeGreaterThan(0);
    expect(answer.body.split('\n')).toHaveLength(65);
    expect(rig.server.memory.responses.heldBytes).toBe(0);
  });

  it('without any message is an empty answer', async () => {
    expect(await post('/v3/maintenance/snapshot', '{}')).toMatchObject({ status: 200, body: '' });
  });
});

/** A WebSocket, whose messages are read one by one. */
class Messages {
  readonly socket: WebSocket;
  /** Of the closing, behind the last message. */
  readonly #texts: (string | number)[] = [];
  #told: (() => void) | undefined = undefined;

  constructor(path: string, protocols: string[] = [], headers: Record<string, string> = {}) {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, protocols, { headers });
    this.socket.on('message', (data: Buffer) => this.#add(data.toString()));
    this.socket.on('close', (code) => this.#add(code));
  }

  async send(...texts: readonly string[]): Promise<void> {
    if (this.socket.readyState === WebSocket.CONNECTING) {
      await new Promise((resolve) => this.socket.once('open', resolve));
    }
    for (const text of texts) this.socket.send(text);
  }

  async next(): Promise<string | number | undefined> {
    while (this.#texts.length === 0) {
      await new Promise<void>((resolve) => {
        this.#told = resolve;
      });
    }
    return this.#texts.shift();
  }

  #add(text: string | number): void {
    this.#texts.push(text);
    this.#told?.();
  }
}

describe('a WebSocket', () => {
  it('is one call: messages are requests, and lines of the answer are messages', async () => {
    const created = rpc.encodeWatchResponse(rpc.createWatchResponse({ created: true }));
    const messages = new Messages('/v3/watch');
    await messages.send('{"create_request":{"key":"YQ=="}}');
    await until(() => watches[0]?.keys.length === 1);
    const call = watches[0]?.call;
    call?.sendBytes(created);
    expect(await messages.next()).toBe('{"result":{"created":true}}');
    const more = Array.from({ length: 1000 }, () => '{"create_request":{"key":"Yg=="}}');
    await messages.send(...more);
    await until(() => watches[0]?.keys.length === 1001);
    expect(watches[0]?.isHalfClosed).toBe(false);
    call?.fail(GrpcStatus.unavailable, 'over');
    expect(await messages.next()).toBe('{"error":{"code":14,"message":"over"}}');
    expect(await messages.next()).toBe(1000);
  });

  it('may have one answer, and its token in a subprotocol or a cookie', async () => {
    const messages = new Messages('/v3beta/kv/put', ['Bearer', 'abc.5']);
    await messages.send('{"key":"Zm9v"}');
    expect(await messages.next()).toBe(PRINTED);
    expect(await messages.next()).toBe(1000);
    expect(messages.socket.protocol).toBe('Bearer');
    expect(admitted[0]?.metadata('authorization')).toBe('Bearer abc.5');
    const other = new Messages('/v3/kv/put', [], { cookie: 'a=b; token=def.6' });
    await other.send('{}');
    expect(await other.next()).toBe(PRINTED);
    expect(admitted[1]?.metadata('authorization')).toBe('Bearer def.6');
  });

  it('ends its call when it is closed', async () => {
    const messages = new Messages('/v3/watch');
    await messages.send('{}');
    await until(() => watches.length === 1);
    messages.socket.terminate();
    await until(() => cancelled.length === 1);
    expect(rig.server.callCount).toBe(0);
  });

  it('is not what curl asks for when it offers HTTP/2', async () => {
    const wishes = {
      connection: 'Upgrade, HTTP2-Settings',
      upgrade: 'h2c',
      'http2-settings': 'AAMAAABkAAQCAAAAAAIAAAAA',
    };
    const body = JSON.stringify({ value: 'A'.repeat(1 << 20) });
    const answer = await post('/v3/kv/put', body, wishes);
    expect(answer).toMatchObject({ status: 200, body: PRINTED });
  });

  it('is not opened by a request with a body', async () => {
    const wishes = { connection: 'Upgrade', upgrade: 'websocket' };
    const answer = await post('/v3/kv/put', JSON.stringify({ value: 'A'.repeat(1 << 20) }), wishes);
    expect(answer).toMatchObject({ status: 200, body: PRINTED });
  });
});

describe('the gate', () => {
  it('lets no more calls in than the limit', async () => {
    const streams = Array.from({ length: CALLS_MAX }, () => new Lines('/v3/watch', '{}'));
    await until(() => watches.filter(({ isHalfClosed }) => isHalfClosed).length === CALLS_MAX);
    const waiting = post('/v3/kv/put', '{}');
    const given = new Lines('/v3/kv/put', '{}');
    // Another path proves that the member has read what came before.
    await post('/v3/none', '{}');
    given.request.destroy();
    expect(admitted).toHaveLength(CALLS_MAX);
    streams[0]?.request.destroy();
    expect((await waiting).body).toBe(PRINTED);
    for (const stream of streams) stream.request.destroy();
    await until(() => cancelled.length === CALLS_MAX);
    expect((await post('/v3/kv/put', '{}')).body).toBe(PRINTED);
  });

  it('lets a thousand watches in where nobody has set a limit', async () => {
    gateway = createGateway('new', Number.POSITIVE_INFINITY);
    gateway.serve();
    const count = 1000;
    const streams = Array.from({ length: count }, () => new Lines('/v3/watch', '{}'));
    await until(() => watches.filter(({ isHalfClosed }) => isHalfClosed).length === count);
    const event = rpc.encodeWatchResponse(rpc.createWatchResponse({ created: true }));
    for (const { call } of watches) call.sendBytes(event);
    const lines = await Promise.all(streams.map((stream) => stream.next()));
    expect(new Set(lines)).toEqual(new Set(['{"result":{"created":true}}']));
    expect((await post('/v3/kv/put', '{}')).body).toBe(PRINTED);
    for (const stream of streams) stream.request.destroy();
    await until(() => cancelled.length === count);
    expect(rig.server.callCount).toBe(0);
  });

  it('lets nobody in before the member serves', async () => {
    gateway = createGateway();
    const waiting = post('/v3/kv/put', '{}');
    await post('/v3/none', '{}');
    expect(admitted).toEqual([]);
    gateway.serve();
    expect((await waiting).body).toBe(PRINTED);
  });
});

describe('a stream over HTTP/2 whose body stays open', () => {
  const create = (key: string) => `{"ignored":"}\\"}\\\\","create_request":{"key":"${btoa(key)}"}}`;

  function open() {
    const session = connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
    onTestFinished(() => session.destroy());
    return session
      .request({ ':method': 'POST', ':path': '/v3/watch' })
      .on('error', () => undefined);
  }

  it('is served request by request, wherever its frames end', async () => {
    const stream = open();
    for (const character of create('a')) await new Promise((done) => stream.write(character, done));
    await until(() => watches[0]?.keys.length === 1);
    watches[0].call.sendBytes(rpc.encodeWatchResponse(rpc.createWatchResponse({ created: true })));
    expect(`${await once(stream, 'data')}`).toContain('"created":true');
    expect(watches[0].isHalfClosed).toBe(false);
    stream.end(`${create('b')}\n${create('c')}`);
    await until(() => watches[0].isHalfClosed);
    expect(watches[0].keys).toEqual(['a', 'b', 'c']);
  });

  it('is refused if it ends within its first request', async () => {
    const [headers] = await once(open().end('{"create'), 'response');
    expect(headers[':status']).toBe(400);
  });

  it('is canceled by a request that is too large', async () => {
    open().write(`${create('a')}{"a":"${'x'.repeat(5 << 20)}`);
    await until(() => cancelled.length > 0);
    expect(watches[0].keys).toEqual(['a']);
  });
});
