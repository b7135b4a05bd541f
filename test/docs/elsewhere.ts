// The blocks of the manual that no procedure of this folder follows: a page, words that identify
// one block of it, and where it runs or why it cannot.

export type Listed = readonly [page: string, words: string, reason: string];

const operator = (page: string, reason: string, ...words: string[]): Listed[] =>
  words.map((each) => [`docs/operator/${page}.md`, each, reason]);

/** Another test runs these, or the same commands. */
export const RUN_ELSEWHERE: readonly Listed[] = [
  ['README.md', 'npm test', '.ci/run'],
  ['docs/console.md', '"prefix"', 'test/docs/blocks.test.ts'],
  ...['save monday', 'restore monday'].map(
    (words): Listed => ['docs/azure.md', words, 'test/ctl/backup.azure.slow.test.ts'],
  ),
  ...operator(
    'node-maintenance',
    'test/kubernetes/shipped/node-upgrades.ts',
    'uncordon',
    'pool=old',
  ),
  ...['top history', '--sort-by=time', '"trace"', '--sort-by=watchers', 'go tool pprof'].map(
    (words): Listed => ['docs/diagnose.md', words, 'test/on-call/diagnoses.ts'],
  ),
  ['docs/package.md', 'npm pack', 'test/package'],
  ['README.md', 'kind:up', 'test/kind/operator.ts'],
  ...['put greeting', 'endpoint health', 'bitnami'].map(
    (words): Listed => ['docs/docker.md', words, 'test/kind/compose.ts'],
  ),
  ['README.md', 'kind: EtcdCluster', 'test/kubernetes/shipped, as three-members.yaml'],
  ['docs/install.md', 'MemoryMax', 'test/kind/systemd.ts'],
  ...['docker save', 'kind create', 'images import', 'kubectl patch', 'swap-back'].map(
    (words): Listed => ['docs/kubeadm.md', words, 'test/kind/kubeadm.ts'],
  ),
  ...['certs renew', 'set image'].map(
    (words): Listed => ['docs/kubeadm.md', words, 'test/kind/kubeadm-upgrade.ts'],
  ),
  ...operator('install', 'test/image and test/kind/docker.ts', 'docker build'),
  ...operator('install', 'test/kind/operator.ts', 'kind:up', 'helm install'),
  ...operator('kubectl', 'test/kind/docker.ts', 'docker cp'),
  ...operator('install', 'test/kubernetes/shipped/day-two.ts', 'kubectl delete etcdclusters'),
  ...operator(
    'migration',
    'test/kubernetes/shipped/takeovers.ts',
    'openssl req',
    '--root-secret',
    'delete statefulset',
    '--copy-secrets',
    '--scale-down',
    'takeover abort',
    'takeover release',
  ),
  ...operator(
    'encryption',
    'test/kubernetes/shipped/encryption.ts',
    '-o etcd.key',
    'backupPods',
    '  archive:',
    'next.key',
  ),
  ...['kamaji', 'hypershift', 'milvus', 'apisix'].flatMap((page) =>
    operator(page, 'test/kubernetes/shipped/consumers, except for Helm', 'kubectl apply'),
  ),
  ...operator(
    'connect',
    'test/kubernetes/shipped/consumers/programs.ts',
    'status.conditions',
    'usage.denied',
    'PATRONI_',
    'volumeMounts',
  ),
  ...operator('hypershift', 'test/kubernetes/shipped/consumers/hypershift.ts', 'Unmanaged'),
  ...operator('upgrading', 'test/kubernetes/shipped/roll-back.ts', 'rollout status', 'roll-back'),
];

export const NOT_RUN: readonly Listed[] = [
  ['docs/performance.md', 'npm run bench', 'needs root and an idle machine for an hour'],
  ['docs/large-stores.md', 'npm run bench', 'needs root and an idle machine'],
  ['docs/s3.md', '"Rules"', 'settings of an Amazon S3 bucket; only parsed'],
  ...operator('install', 'needs a registry', 'skopeo'),
  ...operator('platforms', 'needs Argo CD', 'argocd-cm'),
  ...operator('platforms', 'needs OpenShift', 'oc adm'),
  ['docs/dashboards/README.md', 'helm upgrade', 'needs the Prometheus operator'],
  ...operator('kubectl', "installs into the machine's own npm", 'npm install --global'),
  ...operator('migration', "names the reader's own etcd; only validated", 'stage: Check'),
  ...operator('migration', 'needs cert-manager; only validated', 'certManager'),
  ...operator('network', 'needs a dual-stack Kubernetes; only validated', 'ipFamilies'),
  ...operator('tls', 'needs cert-manager, for which a scenario has a stand-in', 'certManager'),
  ...operator('capacity', 'acts only at night; only validated', '"minFree"'),
];
