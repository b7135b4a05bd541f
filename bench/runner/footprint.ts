// Resource footprint experiments: time and memory at first start, and write amplification.

import { Connection } from '../load/connection.ts';
import { usageOf, writtenBytesOf } from '../load/process-usage.ts';
import { compact } from './admin.ts';
import { KEY_BYTES, SIZES, VALUE_BYTES } from './large.ts';
import { runLoad } from './load-process.ts';
import type { Emit } from './samples.ts';
import { MANY } from './scenarios.ts';
import { withCluster } from './server-processes.ts';

export function runFresh(binary: string, emit: Emit): Promise<void> {
  const startedAt = performance.now();
  return withCluster(binary, 1, (cluster) => {
    emit('ready ms', performance.now() - startedAt);
    emit('memory MB', usageOf(cluster.pids).rssBytes / 1e6);
  });
}

export function runWrittenBytes(binary: string, emit: Emit, putCount: number): Promise<void> {
  return withCluster(binary, 1, async (cluster) => {
    const before = writtenBytesOf(cluster.pids);
    const { operations } = await runLoad(cluster, [
      ...['put', ...MANY, '--warmup', '0', '--total', String(putCount)],
      ...SIZES,
    ]);
    const connection = await Connection.open(cluster.endpoints[0] ?? '');
    await compact(connection, true);
    connection.close();
    const userBytes = operations * (KEY_BYTES + VALUE_BYTES);
    emit('bytes written per user byte', (writtenBytesOf(cluster.pids) - before) / userBytes);
  });
}
