// A watch stream that is ended for a new login tells clientv3 where to resume. A failure means
// repeated events, a resumption at a compacted revision, or needless responses without events.
import { expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeWatchRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { createWatchService } from '../../../server/rpc/watch-service.ts';
import { openBidi } from '../../support/fake-call.ts';
import { compact, put } from '../../support/mvcc-harness.ts';
import { RpcWorld } from '../../support/rpc-harness.ts';

it('watchers get a progress report only if they would resume at a wrong revision', () => {
  const { store, time, header, access } = new RpcWorld({ voters: [1n, 2n, 3n] }).start();
  const table = createWatchService({
    ...{ hub: store.watchHub, stats: store.stats, access, header, clock: time },
    ...{ fragmentBytes: 1000, everyProgressInterval: () => () => undefined },
  });
  function watch(...ranges: [key: string, end?: string][]) {
    const call = openBidi(table, '/etcdserverpb.Watch/Watch');
    for (const [key, end = ''] of ranges) {
      const range = { key: utf8Bytes(key), rangeEnd: utf8Bytes(end) };
      const createRequest = createWatchCreateRequest(range);
      call.receive(encodeWatchRequest(createWatchRequest({ createRequest })));
    }
    return call;
  }
  put(store, 'old', '');
  const [quiet, busy] = [watch(['quiet']), watch(['key'])];
  for (const name of ['other', 'other', 'key']) put(store, name, '');
  compact(store, store.revision - 1);
  const late = watch(['quiet'], ['k', 'l']);
  const reports = [quiet, busy, late].map(({ guarded, sent }) => {
    guarded.prepareResumption();
    const responses = sent.map((bytes) => decodeWatchResponse(bytes));
    const empty = responses.filter(({ created, events }) => !created && events.length === 0);
    return empty.map(({ watchId, header }) => [watchId, header?.revision]);
  });
  expect(reports).toEqual([[[0n, store.revision]], [], [[1n, store.revision]]]);
});
