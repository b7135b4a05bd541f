// Runs Debian's Prometheus with the rules of the charts.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadChart, renderObjects, type Values } from '../../scripts/charts/chart.ts';
import { freePorts } from '../support/free-ports.ts';
import { compatFile, ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import { TIED } from '../support/tied.ts';
import { until } from '../support/until.ts';

/** Each minute of a rule's ranges and waits lasts this long. Its thresholds are unchanged. */
const MINUTE_SECONDS = 3;

type Chart = 'cluster' | 'operator';

/** The package is unpacked into .cache, so that no service is installed. */
export async function program(name: 'prometheus' | 'promtool'): Promise<string> {
  const cache = join(ROOT, '.cache/prometheus-debian');
  const env = {
    ...process.env,
    ETCD_DEBIAN_CACHE: cache,
    ETCD_DEBIAN_SUITE: 'bookworm',
    ETCD_DEBIAN_PACKAGES: 'prometheus',
  };
  await mustRun(compatFile('fetch-etcd.sh'), [], { env, timeoutMs: 600_000 });
  return join(cache, 'root/usr/bin', name);
}

/** The chart's rule file, for a release in the namespace `ops`. */
export function rulesOf(chart: Chart, metrics: Values = {}): string {
  const objects = renderObjects(
    loadChart(join(ROOT, `charts/etcd-ts-${chart}`)),
    { name: 'main', namespace: 'ops' },
    { metrics: { alerts: { enabled: true }, ...metrics } },
  );
  return JSON.stringify(objects.find(({ kind }) => kind === 'PrometheusRule').spec);
}

export async function withFiles<T>(
  files: Record<string, string>,
  use: (folder: string) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'on-call-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return await use(folder).finally(() => rmSync(folder, { recursive: true }));
}

export class Prometheus {
  readonly #url: string;
  readonly #expected: Set<string> = new Set();

  private constructor(url: string) {
    this.#url = url;
  }

  /** `targets` maps names to addresses. Fails if an alert fires that `use` has not named. */
  static async run(
    chart: Chart,
    targets: Record<string, string>,
    use: (prometheus: Prometheus) => Promise<unknown>,
  ): Promise<string> {
    const rules = rulesOf(chart).replaceAll(
      /(?<=\[|"for":")(\d+)m/g,
      (_, minutes) => `${minutes * MINUTE_SECONDS}s`,
    );
    const config = JSON.stringify({
      global: { scrape_interval: '2s', evaluation_interval: '1s' },
      rule_files: ['rules'],
      scrape_configs: [
        {
          job_name: 'any',
          static_configs: Object.entries(targets).map(([instance, address]) => ({
            targets: [address],
            labels: { instance },
          })),
        },
      ],
    });
    const [command, ...args] = [
      ...TIED,
      await program('prometheus'),
      '--config.file=config',
      '--storage.tsdb.path=data',
    ];
    return await withFiles({ rules, config }, async (cwd) => {
      const address = `127.0.0.1:${await freePorts(1)}`;
      const child = spawn(command, [...args, `--web.listen-address=${address}`], {
        cwd,
        stdio: 'ignore',
      });
      const exited = once(child, 'exit');
      try {
        const prometheus = new Prometheus(`http://${address}`);
        await prometheus.holds(`sum(up) == ${Object.keys(targets).length}`);
        await use(prometheus);
        return await prometheus.#expectNoOthers();
      } finally {
        child.kill('SIGKILL');
        await exited;
      }
    });
  }

  /** The labels of the result's series. */
  async query(query: string): Promise<Record<string, string>[]> {
    const response = await fetch(`${this.#url}/api/v1/query?${new URLSearchParams({ query })}`);
    const { data, error } = await response.json();
    assert.equal(error, undefined, `${query}: ${error}`);
    return data.result.map(({ metric }) => metric);
  }

  async holds(query: string): Promise<void> {
    await until(query, async () => (await this.query(query)).length > 0, 120_000);
  }

  async fires(alert: string, instance = ''): Promise<void> {
    this.allow(alert, instance);
    await this.holds(
      `max_over_time(ALERTS{alertstate="firing",alertname="${alert}",instance="${instance}"}[1h])`,
    );
  }

  /** For a true consequence of the fault, which need not last long enough to fire. */
  allow(alert: string, instance: string): void {
    this.#expected.add(`${alert}@${instance}`);
  }

  async #expectNoOthers(): Promise<string> {
    const settled = 'absent(ALERTS{alertstate="pending"})';
    await this.holds(settled);
    const series = await this.query('max_over_time(ALERTS{alertstate="firing"}[1h])');
    const fired = new Set(series.map(({ alertname, instance = '' }) => `${alertname}@${instance}`));
    assert.deepEqual(
      [...fired].filter((name) => !this.#expected.has(name)),
      [],
    );
    return [...fired].join(' ');
  }
}
