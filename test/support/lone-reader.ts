// A reader of a store without a node. Time is stepped, and no request counts as slow.
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { MetricRegistry } from '../../lib/base/metrics.ts';
import type { MvccStore } from '../../server/mvcc/store.ts';
import { KvReader } from '../../server/node/read/kv-reader.ts';
import { RequestDurations } from '../../server/node/request-durations.ts';
import { SlowRequests } from '../../server/node/slow-requests.ts';
import type { SteppedTime } from './stepped-scheduler.ts';

export function loneReader(store: MvccStore, time: SteppedTime): KvReader {
  const registry = new MetricRegistry();
  const count = registry.counter('slow', 'Slow.');
  const slow = new SlowRequests(Number.POSITIVE_INFINITY, SILENT_LOGGER, count);
  return new KvReader(
    store,
    { clock: time, scheduler: time },
    new RequestDurations(registry),
    slow,
  );
}
