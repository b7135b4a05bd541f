// Goal: the draft of a takeover fits StatefulSets as people write them. Method: variables in the
// form of Bitnami's chart, and flags in a shell script. A failure means a draft that needs edits.

import { expect, it } from 'vitest';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { ETCD_FLAGS } from '../../../operator/api/gen/etcd-flags.ts';
import { podSelector } from '../../../operator/api/labels.ts';
import { validateCluster } from '../../../operator/api/validation.ts';
import type { Json } from '../../../operator/kube/decode.ts';
import { draftCluster } from '../../../operator/kubectl/draft.ts';
import type { DraftRequest } from '../../../operator/kubectl/drafting.ts';
import { SourceSettings } from '../../../operator/kubectl/source-settings.ts';
import { fateOf } from '../../../operator/kubectl/takeover-settings.ts';

interface More {
  readonly pod?: object;
  readonly policies?: DraftRequest['policies'];
  readonly configMaps?: Record<string, Json>;
}

function draft(container: object, volumes: readonly object[] = [], more: More = {}) {
  const labels = { app: 'etcd' };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'proxy' }, { name: 'etcd', ...container }], volumes, ...more.pod },
  };
  const statefulSet = {
    metadata: { name: 'old' },
    spec: { replicas: 1, serviceName: 'peers', template },
  };
  const services = [
    ['peers', 'client'],
    ['old', 'client'],
    ['scrape', 'metrics'],
  ].map(([name, port]) => ({
    metadata: { name },
    spec: { selector: labels, ports: [{ name: port }] },
  }));
  const settings = new SourceSettings(statefulSet, new Map(Object.entries(more.configMaps ?? {})));
  const drafted = draftCluster({
    name: 'main',
    namespace: 'db',
    statefulSet,
    settings,
    services,
    policies: more.policies ?? [],
    rootSecret: '',
  });
  expect(validateCluster(drafted.cluster as unknown as EtcdCluster)).toEqual([]);
  const { spec } = drafted.cluster as unknown as EtcdCluster;
  return {
    ...drafted,
    spec,
    lost: spec.bootstrap?.takeover?.notCarried,
    text: drafted.notes.join('\n'),
  };
}

const env = (values: object) => Object.entries(values).map(([name, value]) => ({ name, value }));

it("carries over the settings and Secrets of Bitnami's chart", () => {
  const { cluster, copies } = draft(
    {
      env: env({
        ETCD_ON_K8S: 'yes',
        ETCD_DISASTER_RECOVERY: 'no',
        ETCD_ROOT_PASSWORD_FILE: '/secrets/etcd-root-password',
        ETCD_AUTH_TOKEN: 'jwt,priv-key=/token/jwt-token.pem,sign-method=RS256,ttl=10m',
        ETCD_ADVERTISE_CLIENT_URLS:
          'http://$(MY_POD_NAME).peers.db.svc.corp.local:2379,http://old.db.svc.corp.local:80',
        ETCD_ELECTION_TIMEOUT: '2500',
      }),
      resources: { limits: { memory: '192Mi' } },
      volumeMounts: [
        { name: 'a', mountPath: '/secrets' },
        { name: 'b', mountPath: '/token/' },
      ],
    },
    [
      { name: 'a', projected: { sources: [{ secret: { name: 'old' } }] } },
      { name: 'b', secret: { secretName: 'old-jwt' } },
    ],
  );
  expect(cluster['spec']).toMatchObject({
    bootstrap: {
      takeover: {
        endpoints: ['http://old-0.peers.db.svc.corp.local:2379'],
        services: ['old'],
        removeWhenStopped: true,
      },
    },
    options: {
      electionTimeout: '2500ms',
      extraArgs: ['--auth-token=jwt,priv-key=/etc/etcd-jwt/priv-key,sign-method=RS256,ttl=10m'],
    },
    resources: { limits: { memory: '256Mi' } },
  });
  expect(Object.fromEntries(copies)).toEqual({
    'main-root': { password: { secret: 'old', key: 'etcd-root-password' } },
    'main-jwt': { 'priv-key': { secret: 'old-jwt', key: 'jwt-token.pem' } },
  });
});

it('reads flags in a script', () => {
  const script =
    'exec etcd --client-cert-auth \\\n --listen-client-urls "$(SCHEME)://0.0.0.0:4001" --max-txn-ops 512\n# --max-txn-ops=1\n';
  const { cluster, notes } = draft({
    command: ['sh', '-ec', script],
    env: env({ SCHEME: 'https' }),
  });
  expect(cluster['spec']).toMatchObject({
    bootstrap: { takeover: { endpoints: ['https://old-0.peers.db.svc:4001'] } },
    tls: { client: { clientCertAuth: true } },
    options: { extraArgs: ['--max-txn-ops=512'] },
  });
  expect(notes.join()).toMatch(/main-client-port .* old.db.svc,/);
});

it('refuses a source that would restore a snapshot', () => {
  expect(() => draft({ env: env({ ETCD_DISASTER_RECOVERY: 'yes' }) })).toThrow(/disasterRecovery/);
});

const TLS = [
  '--listen-client-urls=https://0.0.0.0:2379',
  '--listen-peer-urls=https://0.0.0.0:2380',
];

it('carries over or names every flag that the operator does not manage', () => {
  const values = { bool: 'true', number: '2000', duration: '5s', text: 'debug' };
  const base = [
    ...TLS,
    '--auto-compaction-retention=1',
    '--heartbeat-interval=100',
    '--cert-file=c',
    '--peer-cert-file=c',
  ];
  const given: Record<string, string> = {
    'auth-token': 'jwt',
    'auto-compaction-mode': 'revision',
    'auto-compaction-retention': '5',
    'heartbeat-interval': '50',
  };
  const plain = JSON.stringify(draft({ args: base }));
  const silent = ETCD_FLAGS.filter(([name, shape]) => {
    if (fateOf(name)?.kind === 'managed') return false;
    return (
      JSON.stringify(draft({ args: [...base, `--${name}=${given[name] ?? values[shape]}`] })) ===
      plain
    );
  });
  // etcd ignores these two where it has a certificate.
  expect(silent.map(([name]) => name)).toEqual(['auto-tls', 'peer-auto-tls']);
});

it('keeps who may connect', () => {
  const restrictions = [
    '--cipher-suites=A,B',
    '--peer-cert-allowed-cn=etcd',
    '--tls-min-version=TLS1.3',
  ];
  const { spec, lost, text } = draft(
    {
      args: [...TLS, ...restrictions, '--trusted-ca-file=/c/ca', '--client-crl-file=/c/list'],
      volumeMounts: [{ name: 'c', mountPath: '/c' }],
    },
    [{ name: 'c', secret: { secretName: 'pki', items: [{ key: 'ca.crl', path: 'list' }] } }],
  );
  expect(spec.tls?.client).toMatchObject({
    clientCertAuth: true,
    ignoreCommonName: true,
    crlSecretRef: { name: 'pki', key: 'ca.crl' },
  });
  expect([spec.options?.extraArgs, lost]).toEqual([restrictions, undefined]);
  expect(text).toMatch(/main-peer-port .* --peer-cert-allowed-cn=etcd/);
  const named = draft({ args: [...TLS, '--trusted-ca-file=/c/ca', '--client-cert-auth'] });
  expect(named.spec.tls?.client?.ignoreCommonName).toBeUndefined();
});

it.each<[string, object, More?]>([
  ['peer-crl-file', { args: [...TLS, '--peer-crl-file=/in/the/image'] }],
  ['audit-log-path', { args: ['--audit-log-path=-'] }],
  ['cipher-suites', { args: ['--cipher-suites=$SUITES'] }],
  ['tls-min-version', { env: [{ name: 'ETCD_TLS_MIN_VERSION', valueFrom: { secretKeyRef: {} } }] }],
  ['secret/more', { envFrom: [{ secretRef: { name: 'more' } }] }],
  ['config-file', { args: ['--config-file', '/in/the/image'] }],
  ['network-policies', {}, { policies: 'forbidden' }],
])('makes the loss of %s an obstacle', (name, container, more) => {
  const { lost, text } = draft(container, [], more);
  expect(lost).toEqual([name]);
  expect(text).toContain(`until you accept it: ${name}`);
});

it('names other losses without making them obstacles', () => {
  const args = ['--unsafe-no-fsync', '--max-wals=9', '--experimental-initial-corrupt-check'];
  const { lost, text, spec } = draft({ args, env: env({ ETCD_SOMETHING: '1' }) });
  expect([lost, spec.options?.extraArgs]).toEqual([
    undefined,
    ['--feature-gates=InitialCorruptCheck=true'],
  ]);
  expect(text).toMatch(/unsafe-no-fsync.*max-wals.*something.*no volume claim template/s);
});

it('reads a configuration file in place of the variables', () => {
  const file = `listen-client-urls: https://0.0.0.0:2379
experimental-watch-progress-notify-interval: 5000000000
cipher-suites: [A, B]
client-transport-security: { client-cert-auth: true, allowed-cn: [app] }`;
  const { spec, lost } = draft(
    {
      env: env({ ETCD_MAX_TXN_OPS: '1' }),
      volumeMounts: [{ name: 'configuration', mountPath: '/opt/bitnami/etcd/conf/' }],
    },
    [{ name: 'configuration', configMap: { name: 'conf' } }],
    { configMaps: { conf: { 'etcd.yaml': file } } },
  );
  expect(spec.tls?.client?.clientCertAuth).toBe(true);
  expect(spec.options?.extraArgs).toEqual([
    '--cipher-suites=A,B',
    '--watch-progress-notify-interval=5000000000ns',
  ]);
  expect(lost).toEqual(['client-transport-security.allowed-cn']);
});

it.each(['--auto-tls', '--peer-auto-tls'])('refuses %s, but only on a port with TLS', (flag) => {
  expect(() => draft({ args: [...TLS, flag] })).toThrow(/auto-tls .* no CA/);
  expect(draft({ args: [flag] }).spec.tls).toBeUndefined();
});

const [SOURCE, OURS] = [{ matchLabels: { app: 'etcd' } }, { matchLabels: podSelector('main') }];

it('keeps the new members apart as the source is, and not from the source', () => {
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';
  const other = { labelSelector: { matchLabels: { app: 'noisy' } }, topologyKey: 'rack' };
  const terms = ['kubernetes.io/hostname', 'zone'].map((topologyKey) => ({
    labelSelector: SOURCE,
    topologyKey,
  }));
  const pod = {
    affinity: { nodeAffinity: null, podAntiAffinity: { [required]: [...terms, other] } },
    topologySpreadConstraints: [
      {
        labelSelector: SOURCE,
        topologyKey: 'zone',
        maxSkew: 1,
        whenUnsatisfiable: 'DoNotSchedule',
      },
    ],
  };
  expect(draft({}, [], { pod }).spec.pod).toMatchObject({
    antiAffinity: 'Required',
    affinity: {
      podAntiAffinity: { [required]: [{ labelSelector: OURS, topologyKey: 'zone' }, other] },
    },
    topologySpreadConstraints: [{ labelSelector: OURS }],
  });
  expect(draft({}).spec.pod).toBeUndefined();
});

it('extends the NetworkPolicies that restrict the source or its clients, and no others', () => {
  const container = {
    args: ['--listen-client-urls=http://0.0.0.0:4001'],
    ports: [{ name: 'etcd', containerPort: 4001 }],
  };
  const specsFor = (...specs: readonly object[]) => {
    const policies = specs.map((spec, i) => ({ metadata: { name: `p${i}` }, spec }));
    return draft(container, [], { policies }).policies.map(({ spec }) => spec);
  };
  const clients = { podSelector: { matchLabels: { client: 'true' } } };
  const ports = [{ port: 'etcd' }];
  const open = {
    podSelector: SOURCE,
    egress: [{}],
    ingress: [{ ports: [...ports, { port: 2380 }] }],
  };
  expect(specsFor(open, { ...clients, ingress: [] })).toEqual([]);
  const cluster = { podSelector: { matchLabels: { 'etcd-ts.io/cluster': 'main' } } };
  const operator = {
    podSelector: { matchLabels: { 'app.kubernetes.io/name': 'etcd-ts-operator' } },
  };
  const policyTypes = ['Ingress'];
  expect(
    specsFor(
      { ...open, ingress: [{ ports, from: [clients] }] },
      { ...clients, policyTypes: ['Egress'], egress: [{ ports, to: [{ podSelector: SOURCE }] }] },
    ),
  ).toMatchObject([
    { podSelector: OURS, policyTypes, ingress: [{ ports: [{ port: 2379 }], from: [clients] }] },
    {
      podSelector: OURS,
      policyTypes,
      ingress: [{ from: [cluster, { podSelector: SOURCE }, operator] }],
    },
    { podSelector: SOURCE, policyTypes, ingress: [{ from: [cluster, operator] }] },
    { ...clients, egress: [{ ports: [{ port: 2379 }], to: [{ podSelector: OURS }] }] },
  ]);
  // One for the whole namespace applies to the new members already.
  expect(specsFor({ podSelector: {}, policyTypes })).toHaveLength(2);
});

it('gives a source without a quota the largest that fits, and says so', () => {
  const { spec, text } = draft({ env: env({ ETCD_QUOTA_BACKEND_BYTES: '-1' }) });
  expect([spec.options?.quotaBackendBytes, spec.storage?.size]).toEqual(['8Gi', '8Gi']);
  expect(text).toContain('The source has no quota');
});
