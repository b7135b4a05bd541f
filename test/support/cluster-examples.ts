// Valid and invalid specs and changes to them. The operator's validation and the API server must
// judge them alike.
import type { EtcdCluster, EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import type { Surface } from '../../operator/api/tls.ts';

/** `running`: the version that status says. */
export function exampleCluster(
  spec: EtcdClusterSpec,
  name = 'example',
  running?: string,
  encrypted?: readonly Surface[],
): EtcdCluster {
  const speaks = encrypted === undefined ? {} : { encrypted };
  return {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: { name, namespace: 'default' },
    spec,
    ...(running === undefined ? {} : { status: { version: running, clusterID: 'c1', ...speaks } }),
  };
}

export const GOOD_SPECS: readonly EtcdClusterSpec[] = [
  { options: { extraArgs: ['--archive-require-encryption', '--redirect-watches-when-cut-off'] } },
  {
    pod: { securityContext: { runAsUser: null, fsGroupChangePolicy: null, seccompProfile: null } },
  },
  { pod: { antiAffinity: 'Required', annotations: { 'example.com/a_b.c': '' } } },
  {},
  { replicas: 0 },
  { version: '3.5.11' },
  { version: '3.8.0-alpha.0' },
  { version: '4.0.0' },
  { bootstrap: { restore: { backupName: 'last-night' } } },
  { bootstrap: { restore: { s3: { bucket: 'logs' }, toTime: '2026-12-24T14:00:00Z' } } },
  { bootstrap: { restore: { volume: { claimName: 'backups' }, file: 'main/1.db' } } },
  { storage: { medium: 'Memory', size: '1Gi' }, replicas: 1 },
  { options: { quotaBackendBytes: '8Gi' } },
  { options: { electionTimeout: '500ms' } },
  { options: { extraArgs: ['--logger=zap', '--max-concurrent-streams=64', '--max-txn-ops=256'] } },
  { options: { heartbeatInterval: '500ms', electionTimeout: '2500ms' } },
  { options: { extraArgs: ['--max-learners=2', '--enable-pprof'] } },
  { options: { autoCompactionMode: 'periodic', autoCompactionRetention: '8h' } },
  { replacement: { unhealthyAfter: '1m' } },
  { tls: { client: { auto: true, names: ['*.etcd.example.com', '10.0.0.1', 'fd00::1'] } } },
  { tls: { client: { secretRef: { name: 'x' }, clientCertAuth: false }, peer: { auto: true } } },
  { auth: { enabled: true, rootSecretRef: { name: 'root' } } },
  { auth: { enabled: true }, tls: { client: { auto: true } } },
  { auth: { enabled: true } },
  { auth: { enabled: true }, tls: { default: 'PlainText', client: {} } },
  { tls: { client: { enabled: false }, peer: { auto: true, secretRef: { name: 'x' } } } },
  {
    tls: { client: { auto: true, ignoreCommonName: true, crlSecretRef: { name: 'a', key: 'b' } } },
  },
  { tls: {}, auth: { enabled: false }, maintenance: { noSpaceRemedy: true } },
  { tls: { client: { certManager: { issuerRef: { name: 'x', kind: 'ClusterIssuer' } } } } },
  { version: '3.6.5', options: { extraArgs: ['--experimental-initial-corrupt-check=true'] } },
  {
    image: { tag: 'v3.5.16' },
    options: { extraArgs: ['--experimental-initial-corrupt-check', '--max-learners=2'] },
  },
  { version: '3.6.5', options: { extraArgs: ['--corrupt-check-time=4h', '--pre-vote=false'] } },
  { image: { repository: 'localhost:5000/etcd', tag: 'v3.7.1-rc.1_2' } },
  { image: { repository: 'registry.example.com/a/b__c.d', digest: `sha256:${'0a'.repeat(32)}` } },
  { image: { tag: `v3.7.1@sha256:${'0a'.repeat(32)}` } },
  { storage: { medium: 'EmptyDir', size: '20Gi', storageClassName: '' } },
  { storage: { size: '8Gi', autoGrow: { limit: '8Gi' } } },
  { storage: { labels: { tier: 'gold' }, annotations: { 'example.com/backup': 'every day' } } },
  { resources: { requests: { cpu: '1500m', memory: '1.5Gi' }, limits: { cpu: 2, memory: '2e9' } } },
  { resources: { requests: { cpu: 0.5 } } },
  {
    pod: {
      labels: { team: '', 'example.com/unit': 'A_b.c-1' },
      nodeSelector: { 'kubernetes.io/arch': 'arm64' },
      tolerations: [
        { operator: 'Exists' },
        { key: 'a', effect: 'NoExecute', tolerationSeconds: 0 },
      ],
      topologySpreadConstraints: [
        { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule', minDomains: 2 },
      ],
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: 'disk', operator: 'In', values: ['ssd'] }] },
            ],
          },
        },
      },
    },
  },
  {
    pod: {
      env: [{ name: 'GODEBUG', value: 'netdns=go' }],
      volumes: [{ name: 'config', configMap: { name: 'x', items: [{ key: 'a', path: 'a' }] } }],
      volumeMounts: [{ name: 'config', mountPath: '/etc/config', readOnly: true }],
      sidecars: [
        {
          name: 'shipper',
          image: 'fluent-bit:3',
          ports: [{ containerPort: 2020 }],
          volumeMounts: [{ name: 'data', mountPath: '/data', readOnly: true }],
          readinessProbe: { httpGet: { path: '/', port: 2020 } },
        },
      ],
      initContainers: [{ name: 'wait', image: 'busybox', command: ['true'] }],
      probes: { startup: { failureThreshold: 720 } },
      terminationGracePeriodSeconds: 120,
      containerSecurityContext: { runAsUser: 7, capabilities: { add: ['IPC_LOCK'] } },
      serviceAccountName: 'etcd',
      automountServiceAccountToken: true,
      schedulerName: 'volcano',
      dnsConfig: { options: [{ name: 'ndots', value: '1' }] },
      hostAliases: [{ ip: 'fd00::1', hostnames: ['a.example.com'] }],
    },
  },
  {
    service: {
      type: 'LoadBalancer',
      nodePort: 30_379,
      loadBalancerClass: 'service.k8s.aws/nlb',
      loadBalancerSourceRanges: ['10.0.0.0/8', 'fd00::/8'],
      externalTrafficPolicy: 'Local',
      ports: [{ name: 'shipper', port: 2020 }],
      ipFamilyPolicy: 'PreferDualStack',
      ipFamilies: ['IPv6', 'IPv4'],
    },
  },
  { archive: { s3: { bucket: 'etcd-archive' } } },
  {
    archive: {
      s3: {
        bucket: 'etcd-archive',
        prefix: 'team/main',
        endpoint: 'https://minio:9000',
        pathStyle: true,
        credentialsSecretRef: { name: 'keys' },
        caSecretRef: { name: 'ca' },
      },
      interval: '1h',
      retention: '0s',
    },
    options: { extraArgs: ['--max-learners=2'] },
  },
  { archive: { azure: { account: 'company', container: 'etcd' } } },
  { service: { ipFamilies: ['IPv6'] } },
  { memberServices: {} },
  {
    memberServices: {
      annotations: { 'external-dns.alpha.kubernetes.io/hostname': '{member}.etcd.example.com' },
      loadBalancerClass: 'example.com/x',
      externalTrafficPolicy: 'Local',
      advertisedHost: '{member}.etcd.example.com',
      advertisedPort: 443,
    },
  },
];

/** Where the problem is, and the specification. */
export const BAD_SPECS: readonly (readonly [string, EtcdClusterSpec])[] = [
  ['spec.pod.labels', { pod: { labels: { 'my team': 'core' } } }],
  ['spec.pod.nodeSelector', { pod: { nodeSelector: { 'a/b/c': 'x' } } }],
  ['spec.service.annotations', { service: { annotations: { 'a b': 'x' } } }],
  ['spec.storage.annotations', { storage: { annotations: { 'bad key!': 'x' } } }],
  ['spec.replicas', { replicas: 10 }],
  ['spec.replicas', { replicas: -1 }],
  ['spec.version', { version: 'latest' }],
  ['spec.version', { version: '3.5.10' }],
  ['spec.version', { version: '2.3.8' }],
  ['spec.storage.size', { storage: { size: '8 GB' } }],
  ['spec.storage.autoGrow.limit', { storage: { autoGrow: { limit: '7Gi' } } }],
  ['spec.storage.autoGrow.limit', { storage: { autoGrow: { limit: 'all' } } }],
  ['spec.storage.autoGrow', { storage: { medium: 'Memory', autoGrow: { limit: '100Gi' } } }],
  ['spec.storage.medium', { storage: { medium: 'Memory' }, replicas: 0 }],
  ['spec.storage.medium', { storage: { medium: 'EmptyDir' }, replicas: 0 }],
  ['spec.options.quotaBackendBytes', { options: { quotaBackendBytes: '9Gi' } }],
  ['spec.options.electionTimeout', { options: { electionTimeout: '499ms' } }],
  ['spec.options.electionTimeout', { options: { electionTimeout: '51s' } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--name=other'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--force-new-cluster'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--peer-trusted-ca-file=/x'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['name'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--proxy=on'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--discovery-endpoints=http://x'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--election-timeout=60000'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--quota-backend-bytes'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--max-txn-opps=256'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--max-txn-ops'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--max-txn-ops=many'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--corrupt-check-time=4'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--pre-vote=no'] } }],
  ['spec.options.extraArgs', { options: { extraArgs: ['--experimental-initial-corrupt-check'] } }],
  [
    'spec.options.extraArgs',
    { version: '3.6.5', options: { extraArgs: ['--experimental-initial-corupt-check'] } },
  ],
  [
    'spec.options.extraArgs',
    { version: '3.5.16', options: { extraArgs: ['--corrupt-check-time=4h'] } },
  ],
  ['spec.image.repository', { image: { repository: 'quay.io/coreos/etcd:v3.6.5' } }],
  ['spec.image.repository', { image: { repository: 'etcd@sha256:00' } }],
  ['spec.image.tag', { image: { tag: 'v3.7.1 ' } }],
  ['spec.image.digest', { image: { digest: '0a'.repeat(32) } }],
  ['spec.storage.storageClassName', { storage: { storageClassName: 'Fast SSD' } }],
  ['spec.resources.limits.memory', { resources: { limits: { memory: '1gb' } } }],
  ['spec.resources.requests.cpu', { resources: { requests: { cpu: '2 cores' } } }],
  ['spec.pod.tolerations[0].operator', { pod: { tolerations: [{ operator: 'Exist' }] } }],
  ['spec.pod.tolerations[0].effect', { pod: { tolerations: [{ effect: 'NoSchedul' }] } }],
  ['spec.pod.labels.team', { pod: { labels: { team: 'core team' } } }],
  ['spec.pod.nodeSelector.disk', { pod: { nodeSelector: { disk: 'x'.repeat(64) } } }],
  ['spec.pod.priorityClassName', { pod: { priorityClassName: 'Very High' } }],
  [
    'spec.pod.topologySpreadConstraints[0].whenUnsatisfiable',
    {
      pod: {
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedul' },
        ],
      },
    },
  ],
  [
    'spec.pod.topologySpreadConstraints[0].topologyKey',
    { pod: { topologySpreadConstraints: [{ maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }] } },
  ],
  ['spec.pod.securityContext.runAsUser', { pod: { securityContext: { runAsUser: 'root' } } }],
  ['spec.pod.env', { pod: { env: [{ name: 'ETCD_WAL_DIR', value: '/x' }] } }],
  ['spec.pod.env[1]', { pod: { env: [{ name: 'A' }, { name: 'A' }] } }],
  ['spec.pod.volumes', { pod: { volumes: [{ name: 'data', emptyDir: {} }] } }],
  ['spec.pod.volumeMounts', { pod: { volumeMounts: [{ name: 'a', mountPath: '/a' }] } }],
  [
    'spec.pod.volumeMounts',
    {
      pod: {
        volumes: [{ name: 'a', emptyDir: {} }],
        volumeMounts: [{ name: 'a', mountPath: '/var/lib/etcd/data' }],
      },
    },
  ],
  ['spec.pod.sidecars', { pod: { sidecars: [{ name: 'etcd' }] } }],
  [
    'spec.pod.sidecars',
    { pod: { sidecars: [{ name: 'proxy', ports: [{ containerPort: 2379 }] }] } },
  ],
  ['spec.pod.initContainers', { pod: { initContainers: [{ name: 'etcd' }] } }],
  ['spec.pod.terminationGracePeriodSeconds', { pod: { terminationGracePeriodSeconds: 1 } }],
  ['spec.service.nodePort', { service: { nodePort: 30_379 } }],
  ['spec.service.externalTrafficPolicy', { service: { externalTrafficPolicy: 'Local' } }],
  [
    'spec.service.loadBalancerClass',
    { service: { type: 'NodePort', loadBalancerClass: 'example.com/x' } },
  ],
  [
    'spec.service.loadBalancerSourceRanges',
    { service: { type: 'NodePort', loadBalancerSourceRanges: ['10.0.0.0/8'] } },
  ],
  [
    'spec.service.loadBalancerSourceRanges[0]',
    { service: { type: 'LoadBalancer', loadBalancerSourceRanges: ['10.0.0.1'] } },
  ],
  [
    'spec.memberServices.loadBalancerClass',
    { memberServices: { type: 'NodePort', loadBalancerClass: 'example.com/x' } },
  ],
  [
    'spec.memberServices.advertisedHost',
    { memberServices: { advertisedHost: 'etcd.example.com' } },
  ],
  ['spec.service.ports', { service: { ports: [{ name: 'client', port: 80 }] } }],
  [
    'spec.service.ipFamilies',
    { service: { ipFamilyPolicy: 'SingleStack', ipFamilies: ['IPv4', 'IPv6'] } },
  ],
  ['spec.options.autoCompactionRetention', { options: { autoCompactionMode: 'periodic' } }],
  ['spec.replacement.unhealthyAfter', { replacement: { unhealthyAfter: '59s' } }],
  ['spec.replacement.unhealthyAfter', { replacement: { unhealthyAfter: 'soon' } }],
  ['spec.tls.client', { tls: { client: { auto: false } } }],
  [
    'spec.tls.peer',
    { tls: { peer: { secretRef: { name: 'x' }, certManager: { issuerRef: { name: 'x' } } } } },
  ],
  ['spec.tls.client.names[0]', { tls: { client: { auto: true, names: ['*.*.example.com'] } } }],
  ['spec.auth', { auth: { enabled: true }, tls: { default: 'PlainText' } }],
  [
    'spec.auth',
    { auth: { enabled: true }, tls: { client: { auto: true, clientCertAuth: false } } },
  ],
  [
    'spec.auth',
    { auth: { enabled: true }, tls: { client: { auto: true, ignoreCommonName: true } } },
  ],
  ['spec.archive', { archive: {} }],
  [
    'spec.archive.encryption.recipients',
    { archive: { s3: { bucket: 'logs' }, encryption: { recipients: [] } } },
  ],
  ['spec.archive.s3.bucket', { archive: { s3: { bucket: 'No' } } }],
  ['spec.archive.interval', { archive: { s3: { bucket: 'logs' }, interval: '500ms' } }],
  ['spec.archive.interval', { archive: { s3: { bucket: 'logs' }, interval: '61m' } }],
  [
    'spec.archive',
    {
      archive: { s3: { bucket: 'logs' } },
      options: { extraArgs: ['--archive-interval=1s'] },
    },
  ],
  ['spec.bootstrap.restore', { bootstrap: { restore: {} } }],
  ['spec.bootstrap.restore', { bootstrap: { restore: { backupName: 'x', file: 'x.db' } } }],
  ['spec.bootstrap.restore', { bootstrap: { restore: { s3: { bucket: 'xyz' } } } }],
  [
    'spec.bootstrap.restore',
    { bootstrap: { restore: { s3: { bucket: 'xyz' }, file: 'x.db', toTime: 'latest' } } },
  ],
  ['spec.bootstrap.restore', { bootstrap: { restore: { backupName: 'x', toTime: 'latest' } } }],
  ['spec.bootstrap.takeover', { bootstrap: { takeover: { endpoints: [] } } }],
  [
    'spec.bootstrap.takeover',
    { bootstrap: { takeover: { endpoints: ['http://a:2379'] }, restore: { backupName: 'x' } } },
  ],
  ['spec.bootstrap.takeover.endpoints[0]', { bootstrap: { takeover: { endpoints: ['a:2379'] } } }],
];

/** Where the problem is, and the specification. `kubectl apply` refuses these; others drop them. */
export const UNKNOWN_FIELDS: readonly (readonly [string, object])[] = [
  ['spec.replica', { replica: 5 }],
  ['spec.resources.limit', { resources: { limit: { memory: '1Gi' } } }],
  ['spec.pod.tolerations[0].operater', { pod: { tolerations: [{ operater: 'Exists' }] } }],
  ['spec.options.quotaBackendByte', { options: { quotaBackendByte: '1Gi' } }],
];

/** The same, of what only the operator looks at. */
export const BAD_TO_OPERATOR: readonly (readonly [string, object])[] = [
  [
    'spec.archive.encryption.recipients',
    { archive: { s3: { bucket: 'logs' }, encryption: { recipients: [`age1${'q'.repeat(58)}`] } } },
  ],
  ['spec.resources', { resources: { limits: { memory: '512m' } } }],
];

/** Stored under earlier definitions, which kept nulls: each removes a default. */
export const STORED_SPECS: readonly EtcdClusterSpec[] = [
  { pod: { securityContext: { runAsUser: null, runAsGroup: null, fsGroup: null } } },
  {
    pod: {
      securityContext: { runAsNonRoot: null, fsGroupChangePolicy: null, seccompProfile: null },
    },
  },
  {
    pod: {
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: 'rack',
          whenUnsatisfiable: 'DoNotSchedule',
          labelSelector: null,
        },
      ],
    },
  },
];

export const BAD_NAMES: readonly string[] = ['9lives', 'x'.repeat(51), 'a.b'];

export interface ChangeExample {
  readonly from: EtcdClusterSpec;
  readonly to: EtcdClusterSpec;
  /** The version that runs, when `to` is asked for. */
  readonly running?: string;
  /** Ports that speak TLS. */
  readonly encrypted?: readonly Surface[];
  /** Where the problem is; empty when there is none. */
  readonly problem: string;
}

/** The cluster before and after. */
export function pairOf({
  from,
  to,
  running,
  encrypted,
}: ChangeExample): readonly [EtcdCluster, EtcdCluster] {
  const made = (spec: EtcdClusterSpec): EtcdCluster =>
    exampleCluster(spec, 'example', running, encrypted);
  return [made(from), made(to)];
}

const ENCRYPTION = {
  recipients: ['age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p'],
};

export const CHANGES: readonly ChangeExample[] = [
  ...[{ s3: { bucket: 'logs' } }, { azure: { account: 'etcd', container: 'logs' } }].flatMap(
    (store): ChangeExample[] => {
      const from = { archive: { ...store, encryption: ENCRYPTION } };
      return [
        { from, to: { archive: store }, problem: 'spec.archive.encryption' },
        { from, to: { archive: { s3: { bucket: 'logs', prefix: 'plain' } } }, problem: '' },
        { from, to: {}, problem: '' },
        { from: { archive: store }, to: from, problem: '' },
      ];
    },
  ),
  { from: {}, to: { storage: { medium: 'Memory' } }, problem: 'spec.storage.medium' },
  { from: {}, to: { storage: { storageClassName: 'x' } }, running: '3.7.1', problem: '' },
  {
    from: { storage: { size: '10Gi' } },
    to: { storage: { size: '9Gi' } },
    running: '3.7.1',
    problem: '',
  },
  { from: {}, to: { tls: { client: { auto: true } } }, problem: '' },
  { from: {}, to: { tls: { client: { auto: true } } }, running: '3.7.1', problem: '' },
  {
    from: { tls: { peer: { auto: true } } },
    to: {},
    running: '3.7.1',
    encrypted: ['peer'],
    problem: '',
  },
  { from: { tls: { peer: { auto: true } } }, to: {}, running: '3.7.1', problem: '' },
  {
    from: { tls: { peer: { auto: true } } },
    to: { tls: { peer: { auto: true, enabled: false } } },
    running: '3.7.1',
    problem: '',
  },
  {
    from: { tls: { peer: { auto: true } } },
    to: { tls: { peer: { secretRef: { name: 'x' } } } },
    running: '3.7.1',
    problem: '',
  },
  { from: { storage: { size: '1Gi' } }, to: { storage: { size: '1024Mi' } }, problem: '' },
  { from: { version: '3.5.11' }, to: { version: '3.6.0' }, running: '3.5.11', problem: '' },
  {
    from: { version: '3.6.0' },
    to: { version: '3.7.0' },
    running: '3.5.11',
    problem: 'spec.version',
  },
  { from: { version: '3.6.0' }, to: { version: '3.5.12' }, running: '3.6.0', problem: '' },
  {
    from: { version: '3.7.0' },
    to: { version: '3.5.12' },
    running: '3.7.0',
    problem: 'spec.version',
  },
  // Taken back before any member runs it.
  { from: { version: '3.6.0' }, to: { version: '3.5.12' }, running: '3.5.11', problem: '' },
];
