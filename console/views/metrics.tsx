// Charts of the metrics that this member has recorded.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { MetricPoint } from '../../server/console/api.ts';
import { showMs, showNumber, showQuota, showSize, showTime } from '../format.ts';
import { METRICS_POLL_MS } from '../limits.ts';
import { Loaded } from '../parts/loaded.tsx';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

const CHARTS = [
  ['requestLatency', showMs],
  ['fsync', showMs],
  ['leaderChanges', showNumber],
  ['putRate', showNumber],
  ['readRate', showNumber],
  ['databaseSize', showSize],
  ['commitLatency', showMs],
  ['pending', showNumber],
  ['keys', showNumber],
  ['watchers', showNumber],
  ['cpu', (cores: number) => `${showNumber(cores * 100)}%`],
  ['memory', showSize],
] as const;

const PERCENTILES = ['p50', 'p90', 'p99'];

interface ChartProps {
  readonly name: (typeof CHARTS)[number][0];
  readonly show: (value: number) => string;
  readonly points: readonly MetricPoint[];
  /** The point under the pointer, in all charts alike. */
  readonly pointed: MetricPoint | undefined;
  readonly onPoint: (point: MetricPoint | undefined) => void;
}

export function Metrics(): JSX.Element {
  const query = useApi('metric-history', {}, METRICS_POLL_MS);
  const [pointed, setPointed] = useState<MetricPoint>();
  return (
    <Loaded query={query}>
      {(data) => (
        <>
          <small>{data.length > 0 ? t.chartsNote : t.loading}</small>
          <div class="tiles">
            {data.length > 0 &&
              CHARTS.map(([name, show]) => (
                <Chart
                  key={name}
                  name={name}
                  show={show}
                  points={data}
                  pointed={pointed}
                  onPoint={setPointed}
                />
              ))}
          </div>
        </>
      )}
    </Loaded>
  );
}

function Chart(props: ChartProps): JSX.Element {
  const { name, show, points, pointed, onPoint } = props;
  const fromMs = points[0]?.timeMs ?? 0;
  const spanMs = (points.at(-1)?.timeMs ?? 0) - fromMs;
  const peak = Math.max(0, ...points.flatMap((point) => point[name]));
  // The size is drawn against the quota, as its reading is a share of that.
  const top = Math.max(peak, name === 'databaseSize' ? (points.at(-1)?.quotaBytes ?? 0) : 0);
  const xOf = ({ timeMs }: MetricPoint): number => (timeMs - fromMs) / (spanMs || 1);
  const valueAt = (i: number, series: number): number | undefined =>
    [points[i]?.[name]].flat()[series];
  // An interval without requests has no latency: the line breaks, and a lone value is a dot.
  const lineOf = (series: number): string =>
    points
      .map((point, i) => {
        const value = valueAt(i, series);
        if (value === undefined) return '';
        return `${valueAt(i - 1, series) === undefined ? 'M' : 'L'}${xOf(point)},${1 - value / (top || 1)}h0`;
      })
      .join('');
  const marks = (marked: readonly MetricPoint[]): string =>
    marked.map((point) => `M${xOf(point)},0v1`).join('');
  const step = 1 / Math.max(points.length - 1, 1);
  const shade = points.map((point) => (point.hasLeader ? '' : `M${xOf(point)},0v1h${-step}v-1z`));
  const onPointerMove = ({
    clientX,
    currentTarget,
  }: PointerEvent & { currentTarget: Element }): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    onPoint(points.find((point) => xOf(point) + step / 2 >= (clientX - left) / width));
  };
  return (
    <section class="card" aria-label={t[name]}>
      <div class="bar">
        <h2 class="grow">{t[name]}</h2>
        <small>{pointed ? showTime(pointed.timeMs) : t.peak(show(peak))}</small>
      </div>
      <p class="reading">
        <Reading {...props} />
      </p>
      <svg
        class="chart"
        viewBox="-0.01 -0.05 1.02 1.1"
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={onPointerMove}
        onPointerLeave={() => onPoint(undefined)}
      >
        <path class="leaderless" d={shade.join('')} />
        <path class="election" d={marks(points.filter((point) => point.leaderChanges > 0))} />
        {PERCENTILES.map((series, i) => (
          <path key={series} class={series} d={lineOf(i)} />
        ))}
        {pointed && <path d={marks([pointed])} />}
      </svg>
      <div class="axis">
        {[0, 0.5, 1].map((share) => (
          <time key={share}>{showTime(fromMs + share * spanMs)}</time>
        ))}
      </div>
    </section>
  );
}

function Reading({ name, show, points, pointed }: ChartProps): JSX.Element {
  const point = pointed ?? points.at(-1);
  const value = point?.[name] ?? 0;
  if (typeof value !== 'number') {
    return (
      <>
        {PERCENTILES.map((series, i) => (
          <small key={series} class={series}>
            {series} {value[i] === undefined ? '–' : show(value[i])}
          </small>
        ))}
      </>
    );
  }
  if (name === 'databaseSize') return <b>{showQuota(value, point?.quotaBytes)}</b>;
  const last = points.findLast(({ leaderChanges }) => leaderChanges > 0);
  if (name !== 'leaderChanges' || pointed || !last) return <b>{show(value)}</b>;
  const total = points.reduce((sum, { leaderChanges }) => sum + leaderChanges, 0);
  return (
    <>
      <b>{total}</b> <small>{t.lastAt(showTime(last.timeMs))}</small>
    </>
  );
}
