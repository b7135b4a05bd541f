// The gRPC proxy's metrics, with etcd's names. etcd: server/proxy/grpcproxy/metrics.go.
import type { Counter, Gauge, MetricRegistry } from '../../../lib/base/metrics.ts';

export interface ProxyMetrics {
  /** Watchers that share the watch of another one. */
  readonly watchersCoalescing: Gauge;
  /** Events that were delivered beyond the first receiver. */
  readonly eventsCoalescing: Counter;
  readonly cacheKeys: Gauge;
  readonly cacheHits: Gauge;
  readonly cacheMisses: Gauge;
}

export function createProxyMetrics(registry: MetricRegistry): ProxyMetrics {
  const name = (rest: string): string => `etcd_grpc_proxy_${rest}_total`;
  return {
    watchersCoalescing: registry.gauge(name('watchers_coalescing'), 'Watchers that share a watch.'),
    eventsCoalescing: registry.counter(
      name('events_coalescing'),
      'Events delivered to more receivers than the first.',
    ),
    cacheKeys: registry.gauge(name('cache_keys'), 'Answers in the cache.'),
    cacheHits: registry.gauge(name('cache_hits'), 'Serializable reads answered from the cache.'),
    cacheMisses: registry.gauge(
      name('cache_misses'),
      'Serializable reads forwarded to the cluster.',
    ),
  };
}
