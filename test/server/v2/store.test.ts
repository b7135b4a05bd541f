// Goal: the same requests give the same tree, indexes and events as in etcd. Method: requests as
// the log carries them are applied; the answers were taken from etcd 3.5. A failure means that
// members of one cluster differ, or that a client of the v2 API is answered something else.

import { beforeEach, describe, expect, it } from 'vitest';
import { createRequest, type Request } from '../../../lib/proto/gen/etcdserver.ts';
import { applyV2Request } from '../../../server/v2/commands.ts';
import type { V2Event } from '../../../server/v2/event.ts';
import { eventJson, refusalJson } from '../../../server/v2/event-json.ts';
import { HISTORY_EVENTS_MAX } from '../../../server/v2/history.ts';
import { V2Store } from '../../../server/v2/store.ts';
import type { WatchRequest } from '../../../server/v2/watchers.ts';

const NOW_NS = 1_800_000_000_000_000_000n;
const SECOND_NS = 1_000_000_000n;

let store: V2Store;

beforeEach(() => {
  store = new V2Store(() => NOW_NS);
});

function apply(method: string, path: string, fields: Partial<Request> = {}): string {
  const request = createRequest({ method, path: `/1${path}`, ...fields });
  const outcome = applyV2Request(store, request);
  if (outcome === undefined) return '';
  const text = outcome.kind === 'refused' ? refusalJson(outcome) : textOf(outcome);
  return text.trimEnd();
}

function textOf(event: V2Event): string {
  return [...eventJson(event, true)].join('');
}

describe('a request of the log', () => {
  it('makes, changes and deletes files, each with an index of its own', () => {
    expect(apply('PUT', '/a', { val: '1' })).toBe(
      '{"action":"set","node":{"key":"/a","value":"1","modifiedIndex":1,"createdIndex":1}}',
    );
    expect(apply('PUT', '/a', { val: '2', prevValue: '1' })).toBe(
      '{"action":"compareAndSwap","node":{"key":"/a","value":"2","modifiedIndex":2,"createdIndex":1},' +
        '"prevNode":{"key":"/a","value":"1","modifiedIndex":1,"createdIndex":1}}',
    );
    expect(apply('DELETE', '/a')).toBe(
      '{"action":"delete","node":{"key":"/a","modifiedIndex":3,"createdIndex":1},' +
        '"prevNode":{"key":"/a","value":"2","modifiedIndex":2,"createdIndex":1}}',
    );
    expect(store.index).toBe(3);
  });

  it('names keys of a queue after the index', () => {
    expect(apply('POST', '/queue', { val: 'job' })).toContain('"/queue/00000000000000000001"');
  });

  it.each<[string, string, Partial<Request>, string]>([
    [
      'PUT',
      '/file/below',
      {},
      '{"errorCode":104,"message":"Not a directory","cause":"/file","index":2}',
    ],
    ['PUT', '/dir', {}, '{"errorCode":102,"message":"Not a file","cause":"/dir","index":2}'],
    ['PUT', '', {}, '{"errorCode":107,"message":"Root is read only","cause":"/","index":2}'],
    [
      'PUT',
      '/file',
      { prevExist: false },
      '{"errorCode":105,"message":"Key already exists","cause":"/file","index":2}',
    ],
    [
      'PUT',
      '/none',
      { prevExist: true },
      '{"errorCode":100,"message":"Key not found","cause":"/none","index":2}',
    ],
    [
      'PUT',
      '/file',
      { prevIndex: 9, prevValue: 'x' },
      '{"errorCode":101,"message":"Compare failed","cause":"[x != 1] [9 != 1]","index":2}',
    ],
    ['DELETE', '/dir', {}, '{"errorCode":102,"message":"Not a file","cause":"/dir","index":2}'],
    [
      'DELETE',
      '/none',
      {},
      '{"errorCode":100,"message":"Key not found","cause":"/none","index":2}',
    ],
  ])('is refused: %s %s %o', (method, path, fields, answer) => {
    apply('PUT', '/file', { val: '1' });
    apply('PUT', '/dir', { dir: true });
    expect(apply(method, path, fields)).toBe(answer);
    expect(store.index).toBe(2);
  });

  it('ends keys by the time it carries, and not by a clock', () => {
    apply('PUT', '/b', { val: '1', expiration: NOW_NS + 2n * SECOND_NS });
    apply('PUT', '/a', { val: '1', expiration: NOW_NS + SECOND_NS });
    apply('PUT', '/stays', { val: '1', expiration: NOW_NS + 3n * SECOND_NS });
    expect(store.expiryCutoff(NOW_NS, 10)).toBeUndefined();
    expect(store.expiryCutoff(NOW_NS + 9n * SECOND_NS, 1)).toBe(NOW_NS + SECOND_NS);
    applyV2Request(store, createRequest({ method: 'SYNC', time: NOW_NS + 2n * SECOND_NS }));
    expect(apply('QGET', '', { recursive: true })).not.toMatch(/"\/[ab]"/);
    expect(store.index).toBe(5);
    const { past } = watch({ path: '/1', isRecursive: true, isStream: true, sinceIndex: 4 });
    expect(past.map(({ node }) => node.name)).toEqual(['/1/a', '/1/b']);
  });

  it('counts what the membership changed', () => {
    store.passMembership(3);
    expect(apply('PUT', '/a')).toContain('"modifiedIndex":4');
  });
});

function watch(request: WatchRequest) {
  const told: string[] = [];
  const watching = store.watch(request, {
    onEvent: ({ action, node }) => told.push(`${action} ${node.name}`),
    onCleared: () => told.push('cleared'),
  });
  if (watching.kind === 'refused') throw new Error(refusalJson(watching));
  return { ...watching, told };
}

describe('a watcher', () => {
  const file: WatchRequest = { path: '/1/a/b', isRecursive: false, isStream: false, sinceIndex: 0 };

  it('is told once of its key, or always with a stream', () => {
    const once = watch(file);
    const stream = watch({ ...file, isStream: true });
    apply('PUT', '/a/b');
    apply('PUT', '/a/b');
    expect(once.told).toEqual(['set /1/a/b']);
    expect(stream.told).toEqual(['set /1/a/b', 'set /1/a/b']);
    expect(store.watcherCount).toBe(1);
    stream.cancel();
    stream.cancel();
    expect(store.watcherCount).toBe(0);
  });

  it('hears of what is below when it asked for it, and never of what is hidden from it', () => {
    const above = watch({ ...file, path: '/1/a', isRecursive: true, isStream: true });
    const alone = watch({ ...file, path: '/1/a' });
    const hidden = watch({ ...file, path: '/1/a/_x', isRecursive: true, isStream: true });
    apply('PUT', '/a/_x/y');
    apply('PUT', '/a/b');
    expect(above.told).toEqual(['set /1/a/b']);
    expect(alone.told).toEqual([]);
    expect(hidden.told).toEqual(['set /1/a/_x/y']);
  });

  it('hears of the end of a directory above its key', () => {
    apply('PUT', '/a/b');
    const { told } = watch(file);
    apply('DELETE', '/a', { recursive: true, dir: true });
    expect(told).toEqual(['delete /1/a']);
  });

  it('gets what it missed, as far back as the history reaches', () => {
    for (let i = 0; i < HISTORY_EVENTS_MAX + 5; i++) apply('PUT', '/a/b', { val: String(i) });
    const { past } = watch({ ...file, sinceIndex: 7 });
    expect(past.map(({ node }) => node.record.value)).toEqual(['6']);
    expect(() => watch({ ...file, sinceIndex: 5 })).toThrow('"errorCode":401');
  });

  it('is told when the store was replaced', () => {
    const { told } = watch(file);
    store.restore(new V2Store(() => NOW_NS).image());
    expect(told).toEqual(['cleared']);
    expect(store.watcherCount).toBe(0);
  });
});
