// Goal: a slip in a setting never silently deletes data or turns a protection off, and means the
// same as a flag, a variable and a YAML key. Method: every row of the flag table gets an empty
// value, a bare number and a wrong unit in each of the three ways, beside settings that protect.

import { assert, describe, expect, it } from 'vitest';
import { environmentName } from '../../../lib/base/flag-variable.ts';
import { parseYaml } from '../../../lib/yaml/yaml.ts';
import { loadConfig } from '../../../server/config/config-load.ts';
import { FLAGS, type Flag } from '../../../server/config/flag-values.ts';

const RECIPIENT = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
const PROTECTED: Record<string, string> = {
  'archive-url': 'file:///archive',
  'archive-age-recipient': RECIPIENT,
  'archive-retention': '168h',
  'audit-log-path': '/audit.log',
  'audit-policy-file': '/policy.yaml',
  'auth-token': 'jwt,priv-key=/jwt.pem,sign-method=RS256',
  'listen-client-urls': 'https://127.0.0.1:2379',
  'advertise-client-urls': 'https://127.0.0.1:2379',
  'listen-peer-urls': 'https://127.0.0.1:2380',
  'cert-file': '/tls.crt',
  'key-file': '/tls.key',
  'trusted-ca-file': '/ca.crt',
  'client-cert-auth': 'true',
  'client-crl-file': '/crl.pem',
  'client-cert-allowed-hostname': 'app',
  'peer-cert-file': '/tls.crt',
  'peer-key-file': '/tls.key',
  'peer-trusted-ca-file': '/ca.crt',
  'peer-client-cert-auth': 'true',
  'peer-crl-file': '/crl.pem',
  'peer-cert-allowed-cn': 'member',
  'tls-min-version': 'TLS1.3',
  cors: 'https://app.example:443',
  'host-whitelist': 'etcd.example',
};

type Settings = Record<string, string>;

function load(args: string[], environment: Settings = {}, file = '') {
  const outcome = loadConfig({
    args: ['etcd', ...args],
    environment,
    versionText: '',
    readFile: () => file,
    defaultHost: () => undefined,
  });
  const said = outcome.notes
    .filter(({ level }) => level !== 'info')
    .map(({ level, message, fields }) => `${level}: ${fields['error'] ?? message}`);
  return outcome.kind === 'run'
    ? { config: outcome.config, said }
    : { said: [...said, outcome.stderr] };
}

const fromFile = (text: string, environment: Settings = {}) =>
  load(['--config-file=etcd.yaml'], environment, `name: a\ndata-dir: /a\n${text}`);

/** The values are not quoted, so YAML decides their types. */
function yamlOf(settings: Settings): string {
  const root: Record<string, object> = {};
  for (const [name, value] of Object.entries(settings)) {
    const path = (FLAGS.get(name)?.options.fileKey ?? name).split('.');
    const key = String(path.pop());
    let section = root;
    for (const part of path)
      section = Object.assign(section, { [part]: section[part] ?? {} })[part] as typeof root;
    Object.assign(section, { [key]: value === '' ? null : parseYaml(value) });
  }
  return JSON.stringify(root);
}

const WAYS = {
  flag: (settings: Settings) =>
    load(Object.entries(settings).map(([name, value]) => `--${name}=${value}`)),
  variable: (settings: Settings) =>
    load(
      [],
      Object.fromEntries(
        Object.entries(settings).map(([name, value]) => [environmentName(name), value]),
      ),
    ),
  key: (settings: Settings) => load(['--config-file=etcd.yaml'], {}, yamlOf(settings)),
};

const BASES = {
  flag: WAYS.flag(PROTECTED),
  variable: WAYS.variable(PROTECTED),
  key: WAYS.key(PROTECTED),
};

/** `refused`, `warned`, or the parts of the configuration that the value silently changed. */
function effect(way: keyof typeof WAYS, name: string, value: string): string {
  const before = BASES[way];
  const after = WAYS[way]({ ...PROTECTED, [name]: value });
  assert(before.config, before.said.join());
  if (after.config === undefined) return 'refused';
  if (after.said.some((line) => !before.said.includes(line))) return 'warned';
  const old = new Map(Object.entries(before.config).map(([k, v]) => [k, JSON.stringify(v)]));
  const changed = Object.entries(after.config).filter(([k, v]) => old.get(k) !== JSON.stringify(v));
  return JSON.stringify(changed);
}

const isNoticed = (result: string) => result === 'refused' || result === 'warned';

const SETTINGS = [...FLAGS.values()].filter(
  ({ name, options }) => !options.fileOnly && options.fileKey !== '' && name !== 'config-file',
);

function waysOf({ name }: Flag, value: string) {
  const ways = Object.keys(WAYS) as (keyof typeof WAYS)[];
  return Object.fromEntries(ways.map((way) => [way, effect(way, name, value)]));
}

describe('every setting', () => {
  it.each(['', '168', '7d', '10MB'])(
    'with the value "%s" has one meaning, or is noticed',
    (value) => {
      expect(SETTINGS.length).toBeGreaterThan(120);
      const disagreeing = SETTINGS.flatMap((flag) => {
        const results = waysOf(flag, value);
        const silent = Object.values(results).filter((result) => !isNoticed(result));
        // An empty value that one way refuses may be ignored by another.
        const agrees = new Set(silent).size <= 1 && (silent.length % 3 === 0 || silent[0] === '[]');
        return agrees ? [] : [{ name: flag.name, ...results }];
      });
      expect(disagreeing).toEqual([]);
    },
  );

  it.each(Object.keys(PROTECTED))('%s is not emptied silently', (name) => {
    const silent = Object.keys(WAYS).filter((way) => !isNoticed(effect(way as 'flag', name, '')));
    expect(silent).toEqual([]);
  });

  it('that is a duration takes no bare number silently', () => {
    const durations = SETTINGS.filter(({ kind }) => kind === 'duration');
    expect(durations.length).toBeGreaterThan(10);
    const silent = durations.filter((flag) => !Object.values(waysOf(flag, '168')).every(isNoticed));
    expect(silent.map(({ name }) => name)).toEqual([]);
  });
});

describe('the retention of the archive', () => {
  const retention = (value: string) => {
    const { config, said } = fromFile(`archive-url: file:///a\narchive-retention: ${value}`);
    return [config?.archive?.retentionMs, ...said];
  };

  it('is refused when it has no unit, with the way to write it', () => {
    expect(retention('168')).toEqual([
      undefined,
      'warn: archive-retention has no unit, so it means 168ns; write "archive-retention: 168h" or another unit',
      '',
    ]);
  });

  it('is used as it is with a unit, and in nanoseconds that may be meant', () => {
    expect(retention('168h')).toEqual([604_800_000]);
    expect(retention('604800000000000')).toEqual([604_800_000]);
    expect(retention('0')).toEqual([0]);
  });

  it('is used with a warning if "m" may have been meant as months', () => {
    expect(retention('6m')).toEqual([360_000, 'warn: the archive keeps only 6m0s of history']);
  });
});

it('warns of the parts of a file that have no effect, and uses the rest as etcd does', () => {
  const { config, said } = load(['--config-file=f'], {}, 'name: a\nname: b\n---\nname: c\n');
  expect(config?.name).toBe('b');
  expect(said.filter((line) => line.includes('ignoring a part'))).toHaveLength(2);
});
