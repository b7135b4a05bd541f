// Goal: the content survives a raft snapshot, and no snapshot of a peer can harm the member that
// reads it. Method: stores are written and read again; texts that are none are read. A failure
// means lost keys after a restart, or a member that a damaged snapshot stops in the wrong way.

import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { JsonFormatError } from '../../../lib/base/json.ts';
import { createRequest, type Request } from '../../../lib/proto/gen/etcdserver.ts';
import { applyV2Request } from '../../../server/v2/commands.ts';
import { parseImage } from '../../../server/v2/image-reader.ts';
import { imageText } from '../../../server/v2/image-text.ts';
import { V2Store } from '../../../server/v2/store.ts';

const MEMBERSHIP =
  '{"Path":"/0","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"0001-01-01T00:00:00Z",' +
  '"Value":"","Children":{}}';

function newStore(requests: readonly Partial<Request>[]): V2Store {
  const store = new V2Store(() => 0n);
  for (const fields of requests) applyV2Request(store, createRequest(fields));
  return store;
}

function written(store: V2Store): Uint8Array {
  return utf8Bytes([...imageText(store.image(), MEMBERSHIP)].join(''));
}

function readAgain(store: V2Store): V2Store {
  const copy = new V2Store(() => 0n);
  copy.restore(parseImage(written(store)));
  return copy;
}

describe('an image', () => {
  it('gives the same store again, times and hidden keys included', () => {
    const store = newStore([
      { method: 'PUT', path: '/1/a "b"/<c>', val: 'ü\n\u2028' },
      { method: 'PUT', path: '/1/_hidden/x', val: '' },
      { method: 'PUT', path: '/1/empty', dir: true },
      { method: 'PUT', path: '/1/brief', val: '1', expiration: 1_800_000_000_123_456_789n },
      { method: 'PUT', path: '/2/users/root', val: '{}' },
    ]);
    const copy = readAgain(store);
    expect(copy.image()).toEqual(store.image());
    expect(copy.hasExpiringKeys).toBe(true);
    expect(copy.imageBytes).toBe(store.imageBytes);
    expect(store.imageBytes).toBeGreaterThanOrEqual(
      written(store).length - MEMBERSHIP.length - 200,
    );
  });

  it('may be as deep as members of 3.5 make it', () => {
    const path = `/1${'/d'.repeat(5000)}`;
    const store = newStore([{ method: 'PUT', path, val: '1' }]);
    expect(readAgain(store).get(path, false)).toMatchObject({ node: { record: { value: '1' } } });
    const deleted = store.delete('/1/d', { isDirectory: true, isRecursive: true });
    expect(deleted.kind).toBe('event');
  });

  it('is empty in snapshots without the store', () => {
    expect(parseImage(new Uint8Array(0))).toEqual({ index: 0, nodes: [] });
  });

  it.each([
    'no JSON',
    '{}',
    '{"Root":{"Children":{"1":5}},"CurrentIndex":1}',
    '{"Root":{"Children":{"1":{"CreatedIndex":-1}}},"CurrentIndex":1}',
    '{"Root":{"Children":{}},"CurrentIndex":"1"}',
  ])('that is none is refused: %s', (text) => {
    expect(() => parseImage(utf8Bytes(text))).toThrow(JsonFormatError);
  });
});
