// Goal: the settings that installers write for etcd 3.5 and 3.6 take effect, in flags, variables
// and files, or a warning names them. Method: loadConfig with what kubeadm, Talos, Kubespray, RKE2,
// k3s and Bitnami's image set. A failure means a member that starts without a setting, silently.

import { describe, expect, it } from 'vitest';
import { environmentName } from '../../../lib/base/flag-variable.ts';
import { type LoadSources, loadConfig } from '../../../server/config/config-load.ts';
import { FLAGS } from '../../../server/config/flag-values.ts';
import { ACCEPTED_FLAGS } from '../../../server/config/old-flags.ts';

function load(args: readonly string[], sources: Partial<LoadSources> = {}) {
  const outcome = loadConfig({
    args: ['etcd', ...args],
    environment: {},
    versionText: '',
    readFile: () => '',
    defaultHost: () => undefined,
    ...sources,
  });
  const warnings = outcome.notes
    .filter(({ level }) => level !== 'info')
    .map(({ message, fields }) => `${message} ${JSON.stringify(fields)}`)
    .filter((text) => !/^(?:set --name|'data-dir' was empty)/.test(text));
  return { outcome, warnings, config: outcome.kind === 'run' ? outcome.config : undefined };
}

const inFile = (text: string) => load(['--config-file=etcd.yml'], { readFile: () => text });
const SAMPLES: Record<string, string> = { bool: 'true', duration: '7s', int: '7', uint: '7' };

describe('every renamed flag', () => {
  const renamed = [...ACCEPTED_FLAGS.values()].filter(
    ({ name }) => !FLAGS.has(name) && FLAGS.has(name.replace('experimental-', '')),
  );

  it('is in the list', () => expect(renamed).toHaveLength(19));

  it.each(renamed.map(({ name, kind }) => [name, SAMPLES[kind] ?? 'host:7']))(
    '%s has the effect of its replacement, from all three places',
    (old, value) => {
      const name = old.replace('experimental-', '');
      const wanted = load([`--${name}=${value}`]).config;
      expect(wanted).toBeDefined();
      const variable = environmentName(old);
      for (const [shown, { config, warnings }] of Object.entries({
        [`--${old}`]: load([`--${old}=${value}`]),
        [variable]: load([], { environment: { [variable]: value } }),
        [old]: inFile(`${old}: ${value}`),
      })) {
        expect(config).toEqual(wanted);
        expect(warnings.filter((text) => text.includes('deprecated'))).toEqual([
          expect.stringContaining(`${shown} is deprecated; use --${name} `),
        ]);
      }
    },
  );
});

it('lets the name of today win, and says so', () => {
  const { config, warnings } = load([
    ...['--experimental-corrupt-check-time=1s', '--corrupt-check-time=2s'],
    ...['--experimental-initial-corrupt-check', '--feature-gates=InitialCorruptCheck=false'],
  ]);
  expect(config).toMatchObject({
    corruptCheckTimeMs: 2000,
    features: { initialCorruptCheck: false },
  });
  expect(warnings).toEqual([
    expect.stringContaining('overridden by --corrupt-check-time'),
    expect.stringContaining('overridden by --feature-gates=InitialCorruptCheck=false'),
  ]);
});

it.each([
  '--discovery=https://discovery.etcd.io/x',
  '--proxy=on',
  '--experimental-enable-v2v3=/v2',
])('refuses %s, which would change what the member is', (flag) =>
  expect(load([flag]).warnings).toEqual([expect.stringContaining('was removed from etcd: ')]),
);

const OFF = { autoCompaction: { kind: 'off' } };

it.each([
  ['--v2-deprecation=not-yet --enable-v2', 'is deprecated', { enableV2: true }],
  ['--discovery-fallback=proxy', 'has no effect', {}],
  [
    '--auto-compaction-mode= --auto-compaction-retention=1',
    'is empty',
    { autoCompaction: { kind: 'periodic', retentionMs: 3_600_000 } },
  ],
  ['--auto-compaction-mode=revision --auto-compaction-retention=5m', 'compaction is off', OFF],
  ['--auto-compaction-retention=-1h', 'compaction is off', OFF],
  ['--cert-file=c', 'TLS is not in use', {}],
])('starts with %s, as etcd 3.5 does, and warns', (line, warning, settings) => {
  const { config, warnings } = load(line.split(' '));
  expect(config).toMatchObject(settings);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

it('takes an empty choice in a file for the default', () => {
  const { config, warnings } = inFile("initial-cluster-state: ''");
  expect(config.initialClusterState).toBe('new');
  expect(warnings).toEqual([expect.stringContaining('leaves the default, new')]);
});

describe('the settings of', () => {
  const CHECKED = { features: { initialCorruptCheck: true }, watchProgressNotifyIntervalMs: 5000 };

  it('kubeadm and Talos', () => {
    const { config, warnings } = load([
      ...['--experimental-initial-corrupt-check=true', '--snapshot-count=10000'],
      ...['--experimental-watch-progress-notify-interval=5s', '--auto-tls=false'],
      '--experimental-compact-hash-check-enabled=true',
      '--listen-metrics-urls=http://127.0.0.1:2381',
    ]);
    expect(config).toMatchObject(CHECKED);
    expect(config?.features.compactHashCheck).toBe(true);
    expect(warnings).toHaveLength(3);
  });

  it('Kubespray and Bitnami', () => {
    const environment = {
      ETCD_PROXY: 'off',
      ETCD_ENABLE_V2: 'false',
      ETCD_AUTO_COMPACTION_RETENTION: '8',
      ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK: 'True',
      ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: '5s',
      ETCD_ROOT_PASSWORD: 'hunter2',
    };
    const { config, warnings, outcome } = load([], { environment });
    expect(config).toMatchObject({ ...CHECKED, autoCompaction: { retentionMs: 8 * 3_600_000 } });
    expect(config?.rootPassword?.text).toBe('hunter2');
    expect(warnings.join()).not.toContain('ETCD_ROOT_PASSWORD');
    expect(JSON.stringify(outcome.notes)).not.toContain('hunter2');
  });

  it('RKE2 and k3s', () => {
    const { config, warnings } = inFile(`
experimental-initial-corrupt-check: true
experimental-watch-progress-notify-interval: 5000000000
experimental-snapshot-catch-up-entries: 77
logger: zap
log-outputs: [stderr]
socket-options: {reuse-address: true}
`);
    expect(config).toMatchObject({
      ...CHECKED,
      snapshotCatchupEntries: 77,
      socketReuseAddress: true,
    });
    expect(warnings).toHaveLength(3);
  });
});

describe('pasted settings are refused with their cause', () => {
  it.each([
    [['\u2013name=a'], {}, 'typographic dash'],
    [['--data\u2011dir=a'], {}, 'typographic dash'],
    [['--name=a', '\u201c--force-new-cluster\u201d'], {}, 'typographic quotes'],
    [['--data-dir=\u201c/var/lib/etcd\u201d'], {}, 'has quotes'],
    [['--enable-pprof\r'], {}, 'carriage return'],
    [[], { ETCD_DATA_DIR: '/var/lib/etcd\r' }, 'carriage return'],
    [[], { ETCD_DATA_DIR: '"/var/lib/etcd"' }, 'has quotes'],
    [[], { ETCD_CONFIG_FILE: 'etcd.yml\r' }, 'carriage return'],
    [[], { '\ufeffETCD_DATA_DIR': '/var/lib/etcd' }, 'byte order mark'],
  ])('%j %j', (args, environment, cause) => {
    const { outcome } = load(args, { environment });
    expect(outcome.kind).toBe('exit');
    expect(JSON.stringify(outcome)).toContain(cause);
  });

  it('in few words, whatever the input', () => {
    const huge = 'x'.repeat(100_000);
    for (const { outcome } of [
      load([`--${huge}`]),
      load([huge]),
      inFile(`max-wals: ${huge}`),
      inFile(`${huge.slice(0, 900)}: 1\n[${huge}`),
    ]) {
      expect(JSON.stringify(outcome).length).toBeLessThan(5_000);
    }
  });
});
