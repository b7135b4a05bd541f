// Goal: what the v2 API takes from strangers is bounded, and no answer holds the event loop.
// Method: requests go to the handler over a store that applies what is proposed at once. That the
// answers are etcd's is shown by test/compat/transcripts/v2-keys.txt. A failure means that one
// client can slow a member down, or fill its memory.

import { beforeEach, describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { EtcdError } from '../../../../lib/base/errors.ts';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { createRequest, decodeRequest } from '../../../../lib/proto/gen/etcdserver.ts';
import type { HttpRequest, HttpResponse, HttpStreamBody } from '../../../../server/http/types.ts';
import { KEY_BYTES_MAX, KEY_DEPTH_MAX } from '../../../../server/http/v2/key-request.ts';
import { WATCHERS_MAX } from '../../../../server/http/v2/keys-route.ts';
import type { V2Ports } from '../../../../server/http/v2/ports.ts';
import { createV2Handler } from '../../../../server/http/v2/routes.ts';
import { WAITING_EVENTS_MAX } from '../../../../server/http/v2/watch-body.ts';
import { Proposal } from '../../../../server/node/propose/proposals.ts';
import { applyV2Request } from '../../../../server/v2/commands.ts';
import { V2Store } from '../../../../server/v2/store.ts';
import { V2Traffic } from '../../../../server/v2/traffic.ts';
import { SteppedTime } from '../../../support/stepped-scheduler.ts';

let store: V2Store;
let time: SteppedTime;

beforeEach(() => {
  store = new V2Store(() => 0n);
  time = new SteppedTime();
});

function ports(): V2Ports {
  const member = { id: 255n, name: 'a', peerUrls: ['http://a:1'], clientUrls: ['http://a:2'] };
  return {
    store,
    scheduler: time,
    logger: SILENT_LOGGER,
    clusterId: 'c',
    proposer: {
      prepare: (_field, raw) => {
        return new Proposal(raw, { kind: 'v2', request: decodeRequest(raw) }, 0);
      },
      submit: ({ command }, { onOutcome }) => {
        if (command.kind !== 'v2') throw new Error('a request of another API');
        const outcome = applyV2Request(store, command.request);
        onOutcome(outcome === undefined ? { kind: 'done' } : { kind: 'v2', outcome });
      },
      readIndex: ({ onReadable }) => onReadable(undefined),
    },
    cluster: {
      members: () => [member],
      add: (urls, _isLearner, done) => done({ member: { ...member, id: 254n, peerUrls: urls } }),
      remove: (_id, done) => done(new EtcdError('memberNotFound')),
      update: (_id, _urls, done) => done([member]),
    },
    raftView: () => ({
      ...{ term: 2, leader: 255n, isLeader: true, isLearner: false },
      ...{ commitIndex: 9, appliedIndex: 9 },
    }),
    nowNs: () => 0n,
    traffic: new V2Traffic(0n),
    memberId: 255n,
    clientCertAuth: true,
    passwords: {
      hash: (password) => Promise.resolve(`hash of ${password}`),
      verify: (password, hash) => Promise.resolve(hash === `hash of ${password}`),
    },
  };
}

function ask(target: string, changes: Partial<HttpRequest> = {}): HttpResponse {
  const url = new URL(target, 'http://a');
  let response: HttpResponse | undefined;
  const request = {
    ...{ method: 'GET', path: decodeURI(url.pathname), query: url.searchParams, headers: {} },
    ...{ body: new Uint8Array(0), secure: false, rawQuery: url.search.slice(1), ...changes },
  };
  createV2Handler(ports())(request, (given) => {
    response = given;
  });
  if (response === undefined) throw new Error(`no answer to ${target}`);
  return response;
}

/** For what needs a user: a password takes its time. */
function askAs(user: string, target: string, changes: Partial<HttpRequest> = {}) {
  const url = new URL(target, 'http://a');
  const authorization = user === '' ? {} : { authorization: `Basic ${btoa(user)}` };
  const request = {
    ...{ method: 'GET', path: url.pathname, query: url.searchParams, headers: authorization },
    ...{ body: new Uint8Array(0), secure: false, rawQuery: url.search.slice(1), ...changes },
  };
  return new Promise<HttpResponse>((resolve) => createV2Handler(ports())(request, resolve));
}

/** The client's side of a body that takes time. */
class Reader {
  text = '';
  hasEnded = false;
  hasRoom = true;
  readonly body: HttpStreamBody;

  constructor({ body }: HttpResponse) {
    if (typeof body === 'string' || body instanceof Uint8Array) throw new Error('a whole body');
    this.body = body;
    body.start({
      write: (part) => {
        this.text += String(part);
        return this.hasRoom;
      },
      end: () => {
        this.hasEnded = true;
      },
    });
  }
}

function put(path: string, value = '1'): void {
  applyV2Request(store, createRequest({ method: 'PUT', path: `/1${path}`, val: value }));
}

describe('a request of /v2/keys', () => {
  it('is refused when its key is too long or too deep', () => {
    const long = ask(`/v2/keys/${'k'.repeat(KEY_BYTES_MAX)}`, { method: 'PUT' });
    expect(long.status).toBe(400);
    expect(long.body).toContain('"errorCode":210');
    expect(ask(`/v2/keys${'/d'.repeat(KEY_DEPTH_MAX)}`, { method: 'PUT' }).status).toBe(400);
    expect(store.index).toBe(0);
  });

  it('writes nothing more into a store that is full, and still deletes', () => {
    const value = 'v'.repeat(1024 * 1024);
    for (let i = 0; i < 33; i++) put(`/big${i}`, value);
    expect(ask('/v2/keys/more', { method: 'PUT' })).toMatchObject({ status: 500 });
    expect(ask('/v2/keys/big1', { method: 'DELETE' })).toMatchObject({ status: 200 });
    expect(ask('/v2/keys/big2', { method: 'DELETE' })).toMatchObject({ status: 200 });
    expect(ask('/v2/keys/more', { method: 'PUT' })).toMatchObject({ status: 201 });
  });

  it('lists a huge directory in turns, and stops when nobody reads', () => {
    for (let i = 0; i < 100_000; i++) put(`/d/key${i}`);
    const reader = new Reader(ask('/v2/keys/d?recursive=true&sorted=true'));
    expect(reader.hasEnded).toBe(false);
    reader.hasRoom = false;
    time.settle();
    expect(reader.hasEnded).toBe(false);
    reader.hasRoom = true;
    reader.body.onDrain();
    time.settle();
    expect(reader.hasEnded).toBe(true);
    const { nodes } = JSON.parse(reader.text).node;
    expect(nodes).toHaveLength(100_000);
    expect(nodes[1]).toMatchObject({ key: '/d/key1', value: '1' });
  });

  it('waits, but not with more than a member can hold', () => {
    const first = new Reader(ask('/v2/keys/w?wait=true'));
    for (let i = 1; i < WATCHERS_MAX; i++) ask('/v2/keys/w?wait=true');
    expect(ask('/v2/keys/w?wait=true')).toMatchObject({ status: 500 });
    first.body.onAborted();
    expect(store.watcherCount).toBe(WATCHERS_MAX - 1);
    const second = new Reader(ask('/v2/keys/w?wait=true'));
    put('/w');
    expect(second).toMatchObject({ hasEnded: true, text: expect.stringContaining('"set"') });
    expect(store.watcherCount).toBe(0);
  });

  it('streams changes until its client cannot follow', () => {
    const reader = new Reader(ask('/v2/keys/s?wait=true&stream=true'));
    put('/s');
    put('/s');
    expect(reader.text.match(/\n/g)).toHaveLength(2);
    reader.hasRoom = false;
    for (let i = 0; i <= WAITING_EVENTS_MAX; i++) put('/s');
    expect(reader.hasEnded).toBe(false);
    put('/s');
    expect(reader.hasEnded).toBe(true);
    expect(store.watcherCount).toBe(0);
  });
});

describe('a request of /v2/members', () => {
  const json = { 'content-type': 'application/json' };

  it('changes the membership', () => {
    const body = utf8Bytes('{"peerURLs":["http://b:1"]}');
    expect(ask('/v2/members', { method: 'POST', headers: json, body })).toMatchObject({
      status: 201,
      body: '{"id":"fe","name":"a","peerURLs":["http://b:1"],"clientURLs":["http://a:2"]}\n',
    });
    expect(ask('/v2/members/ff', { method: 'PUT', headers: json, body }).status).toBe(204);
    expect(ask('/v2/members/fe', { method: 'DELETE' })).toMatchObject({
      status: 404,
      body: '{"message":"No such member: fe"}',
    });
  });

  it.each(['', '{', '5', '{"peerURLs":5}', '{"peerURLs":[5]}'])('refuses a body %s', (text) => {
    const body = utf8Bytes(text);
    expect(ask('/v2/members', { method: 'POST', headers: json, body }).status).toBe(400);
  });
});

describe('a user of the v2 API', () => {
  const put = (user: string, target: string, fields: object) =>
    askAs(user, target, { method: 'PUT', body: utf8Bytes(JSON.stringify(fields)) });

  /** Whoever has no name may read /open/*, alice may write /hers. */
  beforeEach(async () => {
    const reads = { kv: { read: ['/open/*'], write: ['/open/*'] } };
    await put('', '/v2/auth/roles/guest', { role: 'guest', permissions: reads });
    const writes = { kv: { read: null, write: ['/hers'] } };
    await put('', '/v2/auth/roles/hers', { role: 'hers', permissions: writes });
    await put('', '/v2/auth/users/alice', { user: 'alice', password: 'a', roles: ['hers'] });
    await put('', '/v2/auth/users/root', { user: 'root', password: 'r' });
    expect((await put('', '/v2/auth/enable', {})).status).toBe(200);
  });

  it.each<[string, string, string, number]>([
    ['', 'GET', '/open/a', 404],
    ['', 'GET', '/hers', 401],
    ['alice:a', 'PUT', '/hers', 201],
    ['alice:a', 'GET', '/hers', 401],
    ['alice:b', 'PUT', '/hers', 401],
    ['alice', 'PUT', '/hers', 401],
    ['bob:a', 'GET', '/open/a', 401],
    ['root:r', 'PUT', '/any', 201],
  ])('%j may %s %s: %i', async (user, method, key, status) => {
    expect((await askAs(user, `/v2/keys${key}`, { method })).status).toBe(status);
  });

  it('may be named by a certificate', async () => {
    const named = { method: 'PUT', clientCommonName: 'alice' };
    expect((await askAs('', '/v2/keys/hers', named)).status).toBe(201);
    expect((await askAs('', '/v2/auth/users/bob', named)).status).toBe(401);
    expect((await askAs('', '/v2/members/ff', { ...named, method: 'DELETE' })).status).toBe(401);
  });

  it('is never a key that somebody wrote', async () => {
    const record = '{"user":"x","password":"hash of p","roles":["root"]}';
    await askAs('', `/v2/keys/open/x?value=${encodeURIComponent(record)}`, { method: 'PUT' });
    expect(await askAs('../../1/open/x:p', '/v2/auth/users')).toMatchObject({
      status: 401,
      body: '{"message":"Insufficient credentials"}',
    });
  });
});
