// A metric whose labels come with each update, in the order in which they are printed. The operator
// counts tens of things a second, so it need not keep each series at hand as the server does.
import {
  Gauge,
  Histogram,
  type Labels,
  MetricFamily,
  type MetricKind,
  printLabels,
} from '../../lib/base/metrics.ts';

export class Metric extends MetricFamily {
  readonly #buckets: readonly number[];

  constructor(name: string, kind: MetricKind, help: string, buckets: readonly number[] = []) {
    super(name, kind, help);
    this.#buckets = buckets;
  }

  add(labels: Labels, amount: number = 1): void {
    this.at(inOrder(labels), (text) => new Gauge(text)).value += amount;
  }

  set(labels: Labels, value: number): void {
    this.at(inOrder(labels), (text) => new Gauge(text)).set(value);
  }

  observe(labels: Labels, value: number): void {
    this.at(inOrder(labels), (text) => new Histogram(text, this.#buckets)).observe(value);
  }
}

function inOrder(labels: Labels): string {
  return printLabels(labels, Object.keys(labels));
}

export function counter(name: string, help: string): Metric {
  return new Metric(name, 'counter', help);
}

export function gauge(name: string, help: string): Metric {
  return new Metric(name, 'gauge', help);
}
