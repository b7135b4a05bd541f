// Owns the charts of this member's /metrics, from the moment the view is opened.
import { useRef } from 'preact/hooks';
import { showMs, showNumber, showSize } from '../format.ts';
import { METRICS_POLL_MS, SAMPLES_MAX } from '../limits.ts';
import { Problem } from '../parts/display.tsx';
import { post } from '../requests.ts';
import { t } from '../texts/language.ts';
import { useQuery } from '../use-query.ts';

/** By name, the metrics without labels; and the time in seconds, as if it were one of them. */
type Sample = ReadonlyMap<string, number>;
type Series = (samples: readonly Sample[]) => number[];

const TIME = 'time';

function gauge(name: string): Series {
  return (samples) => samples.flatMap((sample) => sample.get(name) ?? []);
}

/** How much a counter grew for each unit of another. A restart of the member shows as zero. */
function rate(name: string, per = TIME): Series {
  return (samples) =>
    samples.slice(1).map((sample, i) => {
      const growth = (of: string): number => (sample.get(of) ?? 0) - (samples[i]?.get(of) ?? 0);
      return growth(per) > 0 ? Math.max(growth(name), 0) / growth(per) : 0;
    });
}

const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';

const CHARTS = [
  ['putRate', rate('etcd_mvcc_put_total'), showNumber],
  ['readRate', rate('etcd_mvcc_range_total'), showNumber],
  ['fsync', rate(`${FSYNC}_sum`, `${FSYNC}_count`), (seconds: number) => showMs(seconds * 1000)],
  ['keys', gauge('etcd_debugging_mvcc_keys_total'), showNumber],
  ['databaseSize', gauge('etcd_mvcc_db_total_size_in_bytes'), showSize],
  ['watchers', gauge('etcd_debugging_mvcc_watcher_total'), showNumber],
  ['cpu', rate('process_cpu_seconds_total'), (cores: number) => `${showNumber(cores * 100)}%`],
  ['memory', gauge('process_resident_memory_bytes'), showSize],
  ['pending', gauge('etcd_server_proposals_pending'), showNumber],
] as const;

async function takeSample(signal: AbortSignal): Promise<Sample> {
  const text = await (await post('metrics', '', { signal })).text();
  const sample = new Map([[TIME, performance.now() / 1000]]);
  for (const [, name = '', value] of text.matchAll(/^(\w+) (\S+)$/gm))
    sample.set(name, Number(value));
  return sample;
}

export function Metrics() {
  const samples = useRef<readonly Sample[]>([]);
  const load = async (signal: AbortSignal) => {
    samples.current = [...samples.current, await takeSample(signal)].slice(-SAMPLES_MAX);
    return samples.current;
  };
  const { data = [], error } = useQuery(null, load, METRICS_POLL_MS);
  return (
    <>
      <Problem error={error} />
      <div class="tiles">
        {CHARTS.map(([name, series, show]) => (
          <Chart key={name} title={t[name]} values={series(data)} show={show} />
        ))}
      </div>
    </>
  );
}

interface ChartProps {
  readonly title: string;
  readonly values: readonly number[];
  readonly show: (value: number) => string;
}

function Chart({ title, values, show }: ChartProps) {
  const last = values.at(-1);
  const peak = Math.max(0, ...values);
  const width = values.length - 1;
  const line = values.map((value, i) => `${i},${1 - value / (peak || 1)}`).join(' ');
  return (
    <section class="card" aria-label={title}>
      <div class="bar">
        <h2 class="grow">{title}</h2>
        <small>{t.peak(show(peak))}</small>
      </div>
      <p class="figure">{last === undefined ? '–' : show(last)}</p>
      <svg
        class="chart"
        viewBox={`0 -0.05 ${Math.max(width, 1)} 1.1`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <polygon points={`0,1 ${line} ${width},1`} />
        <polyline points={line} />
      </svg>
    </section>
  );
}
