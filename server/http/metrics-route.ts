// Serves GET /metrics, including the scrape counters of Prometheus's Go handler.
import type { Counter, Gauge } from '../../lib/base/metrics.ts';
import type { HttpPorts } from './ports.ts';
import type { HttpResponse } from './types.ts';

const HEADERS: Readonly<Record<string, string>> = {
  'content-type': 'text/plain; version=0.0.4; charset=utf-8',
};

/** Refreshes the computed metrics and prints all metrics. */
export class MetricsRoute {
  readonly #ports: HttpPorts;
  readonly #answered: Counter;
  readonly #inFlight: Gauge;

  constructor(ports: HttpPorts) {
    this.#ports = ports;
    const counted = (code: string): Counter =>
      ports.metrics.counter(
        'promhttp_metric_handler_requests_total',
        'Scrapes by HTTP status code.',
        { code },
      );
    this.#answered = counted('200');
    counted('500');
    counted('503');
    this.#inFlight = ports.metrics.gauge(
      'promhttp_metric_handler_requests_in_flight',
      'Scrapes being served.',
    );
  }

  response(showsPrivate: boolean): HttpResponse {
    this.#inFlight.set(1);
    const beside = this.#ports.collectMetrics();
    const body = this.#ports.metrics.print(showsPrivate) + beside;
    this.#inFlight.set(0);
    this.#answered.inc();
    return { status: 200, headers: HEADERS, body };
  }
}
