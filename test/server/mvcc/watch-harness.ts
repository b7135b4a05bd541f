// A sink that records what a watch stream sends, and requests with default options.

import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { KeyValueReader, storedKey } from '../../../server/mvcc/key-value.ts';
import type {
  WatchCreateRequest,
  WatchResponse,
  WatchSink,
} from '../../../server/mvcc/watch/watch-types.ts';

export class RecordingSink implements WatchSink {
  sent: WatchResponse[] = [];
  capacity = Number.POSITIVE_INFINITY;

  isFull(): boolean {
    return this.sent.length >= this.capacity;
  }

  send(response: WatchResponse): void {
    this.sent.push(response);
  }

  take(): WatchResponse[] {
    const sent = this.sent;
    this.sent = [];
    return sent;
  }

  /** What was sent, one line each. */
  lines(): string[] {
    return this.take().map(show);
  }
}

const reader = new KeyValueReader();

export function show(r: WatchResponse): string {
  const parts = [`${r.watchId}@${r.revision}`];
  if (r.created) parts.push('created');
  if (r.canceled) parts.push('canceled');
  if (r.compactRevision !== 0) parts.push(`compact ${r.compactRevision}`);
  if (r.cancelReason !== '') parts.push(r.cancelReason);
  for (const event of r.events) {
    const key = utf8Text(storedKey(event.kv, reader));
    parts.push(`${event.tombstone ? 'delete' : 'put'} ${key} ${event.modRevision}`);
  }
  return parts.join(' ');
}

export function request(
  key: string,
  options: Partial<Omit<WatchCreateRequest, 'key' | 'rangeEnd'>> & { end?: string } = {},
): WatchCreateRequest {
  const { end = '', ...rest } = options;
  return {
    watchId: 0n,
    startRevision: 0,
    prevKv: false,
    progressNotify: false,
    fragment: false,
    noPut: false,
    noDelete: false,
    ...rest,
    key: utf8Bytes(key),
    rangeEnd: utf8Bytes(end),
  };
}
