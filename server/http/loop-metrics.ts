// Measures how late and how busy the event loop is. It runs all requests on one thread.

import { performance } from 'node:perf_hooks';
import { exponentialBounds, type MetricRegistry } from '../../lib/base/metrics.ts';
import { clearTimeout, setTimeout } from '../../lib/process/real-timers.ts';
import { runnableSeconds } from './proc-files.ts';

/** The mean time between samples of the event loop's delay: a hundred per scrape, at no cost. */
const LOOP_SAMPLE_MS = 250;

/** Returns the function that stops the sampling. */
export function startLoopMetrics(registry: MetricRegistry): () => void {
  const busy = registry.counter(
    'etcd_server_event_loop_busy_seconds_total',
    'Time that the event loop has run or waited for a processor.',
  );
  // Node's figure also includes the time in which the disk blocks the loop.
  const read =
    runnableSeconds() === undefined
      ? () => performance.eventLoopUtilization().active / 1000
      : runnableSeconds;
  registry.beforePrint(() => {
    busy.value = read() ?? busy.value;
  });
  const delays = registry.histogram(
    'etcd_server_event_loop_delay_seconds',
    'How late the event loop runs a task, sampled a few times a second.',
    exponentialBounds(0.001, 2, 14),
  );
  let timer: NodeJS.Timeout;
  const sample = (): void => {
    // A fixed interval would fall into step with the periods of a CPU limit, and see no delay.
    const waitMs = Math.round(LOOP_SAMPLE_MS * (0.5 + Math.random()));
    const dueMs = performance.now() + waitMs;
    timer = setTimeout(() => {
      delays.observe(Math.max(0, performance.now() - dueMs) / 1000);
      sample();
    }, waitMs).unref();
  };
  sample();
  return () => clearTimeout(timer);
}
