// The metric primitives: plain counters that cost an addition on the hot path, and the Prometheus
// text they are printed as. Names, labels and buckets are etcd's and are chosen by the folders that
// register them.

/** Label names and values. */
export type Labels = Readonly<Record<string, string>>;

export type MetricKind = 'counter' | 'gauge' | 'histogram';

interface Series {
  readonly labels: string;
  print(name: string, labels: string): string;
}

/**
 * A value that only increases; `add` accepts fractions. If `read` is set, it supplies the value.
 */
export class Counter implements Series {
  readonly labels: string;
  value = 0;
  read: (() => number) | undefined = undefined;

  constructor(labels: string) {
    this.labels = labels;
  }

  inc(): void {
    this.value++;
  }

  add(amount: number): void {
    this.value += amount;
  }

  print(name: string, labels: string): string {
    const value = this.read === undefined ? this.value : this.read();
    return `${name}${labels} ${printNumber(value)}\n`;
  }
}

/** A value that can rise and fall. If `read` is set, the value is computed only when printed. */
export class Gauge implements Series {
  readonly labels: string;
  value = 0;
  read: (() => number) | undefined = undefined;

  constructor(labels: string) {
    this.labels = labels;
  }

  set(value: number): void {
    this.value = value;
  }

  inc(): void {
    this.value++;
  }

  dec(): void {
    this.value--;
  }

  print(name: string, labels: string): string {
    const value = this.read === undefined ? this.value : this.read();
    return `${name}${labels} ${printNumber(value)}\n`;
  }
}

/** Counts of observations at or below each bound, as Prometheus histograms count them. */
export class Histogram implements Series {
  readonly labels: string;
  readonly #bounds: readonly number[];
  readonly #counts: Float64Array;
  #sum = 0;
  #count = 0;

  constructor(labels: string, bounds: readonly number[]) {
    this.labels = labels;
    this.#bounds = bounds;
    this.#counts = new Float64Array(bounds.length);
  }

  /** Adds one observation, in the unit the metric's name ends with. */
  observe(value: number): void {
    this.#sum += value;
    this.#count++;
    for (let i = 0; i < this.#bounds.length; i++) {
      if (value <= (this.#bounds[i] as number)) {
        this.#counts[i] = (this.#counts[i] as number) + 1;
        return;
      }
    }
  }

  print(name: string, labels: string): string {
    const inner = labels === '' ? '' : `${labels.slice(1, -1)},`;
    let text = '';
    let cumulative = 0;
    for (let i = 0; i < this.#bounds.length; i++) {
      cumulative += this.#counts[i] as number;
      text += `${name}_bucket{${inner}le="${printNumber(this.#bounds[i] as number)}"} ${cumulative}\n`;
    }
    text += `${name}_bucket{${inner}le="+Inf"} ${this.#count}\n`;
    text += `${name}_sum${labels} ${printNumber(this.#sum)}\n`;
    return `${text}${name}_count${labels} ${this.#count}\n`;
  }
}

/** `count` bounds, each `factor` times the one before; etcd writes its buckets this way. */
export function exponentialBounds(start: number, factor: number, count: number): number[] {
  const bounds: number[] = [];
  let bound = start;
  for (let i = 0; i < count; i++) {
    bounds.push(bound);
    bound *= factor;
  }
  return bounds;
}

/** The series of one metric, by their printed labels. */
export class MetricFamily {
  readonly series: Map<string, Series> = new Map();
  readonly #name: string;
  readonly #header: string;

  constructor(name: string, kind: MetricKind, help: string) {
    this.#name = name;
    this.#header = `# HELP ${name} ${help}\n# TYPE ${name} ${kind}\n`;
  }

  /** Creates the series at its first use. All series of a family have one class. */
  at<S extends Series>(labels: string, make: (labels: string) => S): S {
    return this.series.getOrInsertComputed(labels, make) as S;
  }

  print(): string {
    let text = this.#header;
    for (const series of this.series.values()) text += series.print(this.#name, series.labels);
    return text;
  }
}

/** All metrics of one process. Asking twice for one name and labels gives the same series. */
export class MetricRegistry {
  readonly #families: Map<string, MetricFamily> = new Map();
  readonly #private: Set<string> = new Set();
  readonly #refreshers: (() => void)[] = [];

  counter(name: string, help: string, labels: Labels = {}): Counter {
    return this.#series(name, help, 'counter', labels, (text) => new Counter(text));
  }

  gauge(name: string, help: string, labels: Labels = {}): Gauge {
    return this.#series(name, help, 'gauge', labels, (text) => new Gauge(text));
  }

  histogram(name: string, help: string, bounds: readonly number[], labels: Labels = {}): Histogram {
    return this.#series(name, help, 'histogram', labels, (text) => new Histogram(text, bounds));
  }

  /** Removes one series, for an object that no longer exists. */
  remove(name: string, labels: Labels): void {
    this.#families.get(name)?.series.delete(printLabels(labels));
  }

  /** Calls `refresh` before each print, to add and remove series for short-lived objects. */
  beforePrint(refresh: () => void): void {
    this.#refreshers.push(refresh);
  }

  /** Marks a family whose labels have the names of users or keys. */
  markPrivate(name: string): void {
    this.#private.add(name);
  }

  /** The text exposition format, families sorted by name. */
  print(showsPrivate = true): string {
    for (const refresh of this.#refreshers) refresh();
    let text = '';
    for (const name of [...this.#families.keys()].sort()) {
      const family = this.#families.get(name);
      if (family === undefined || family.series.size === 0) continue;
      if (showsPrivate || !this.#private.has(name)) text += family.print();
    }
    return text;
  }

  #series<S extends Series>(
    name: string,
    help: string,
    kind: MetricKind,
    labels: Labels,
    make: (labels: string) => S,
  ): S {
    const family = this.#families.getOrInsertComputed(
      name,
      () => new MetricFamily(name, kind, help),
    );
    return family.at(printLabels(labels), make);
  }
}

/** Sorted by default, as Go's client prints them: scripts look for whole lines. */
export function printLabels(
  labels: Labels,
  names: readonly string[] = Object.keys(labels).sort(),
): string {
  const parts = names.map((name) => `${name}="${escapeLabel(labels[name] ?? '')}"`);
  return parts.length === 0 ? '' : `{${parts.join(',')}}`;
}

function escapeLabel(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('"', '\\"');
}

function printNumber(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return '+Inf';
  if (value === Number.NEGATIVE_INFINITY) return '-Inf';
  if (Math.abs(value) >= 1e21 || (value !== 0 && Math.abs(value) < 1e-4)) {
    return value.toExponential().replace(/e([+-])(\d)$/, 'e$10$2');
  }
  return String(value);
}
