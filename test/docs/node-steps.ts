// Blocks that need kubelets, and the parts of resources that the pages show. Each list runs in
// order in a namespace of its own; see test/kubernetes/shipped/manual.ts.

import { type OperatorStep, prints, step } from './operator-steps.ts';

const has = (kind: string, path: string, pattern: string): string =>
  `kubectl get ${kind} -l etcd-ts.io/cluster=main -o 'jsonpath={.items[*]${path}}' | grep -E '${pattern}'`;
const SERVES = 'ready && ctl get greeting | grep hello';
const pod = (path: string, pattern: string): string => `${has('pods', path, pattern)} && ${SERVES}`;
const BACK_UP = `kubectl apply -f manifests/samples/backup-to-volume.yaml
kubectl wait --for=condition=Complete --timeout=3m etcdbackup/before-upgrade`;

const ACCESS = [
  step(
    'first-cluster',
    'kubectl exec',
    `${prints('3\\.7\\.1')} && ${SERVES}`,
    'create; ctl del greeting',
  ),
  step('backup', 'snapshot save', `${prints('TOTAL KEYS')} && grep greeting main.db`),
  step('troubleshooting', 'logs deployment', prints('"name":"main"')),
  step('troubleshooting', 'logs -l', prints('ready to serve client requests')),
  step('troubleshooting', 'kubectl exec', prints('main-peers.*true')),
  step('troubleshooting', 'port-forward', prints('^workqueue_depth')),
  step('kubectl', 'logs main', prints('"level":"info"')),
  step(
    'kubectl',
    'console main',
    `curl -fsSL --compressed -c cookies $(grep -o 'http://[^ ]*' <<<"$OUTPUT") | grep -i '<title>'`,
  ),
  step('monitoring', 'helm template', prints('alert: ')),
  step(
    'users',
    'rootSecretRef:',
    `ctl auth status | grep true && ${SERVES}`,
    'kubectl create secret generic etcd-root --from-literal=password=secret',
  ),
  step('users', 'maxKeys', `ctl quota list | grep '/shop/.*100000'`),
];

const SETTINGS = [
  step(
    'platforms',
    'linkerd',
    pod('.metadata', 'linkerd.io/inject.*sidecar.istio.io/inject'),
    'create',
  ),
  step('platforms', 'safe-to-evict', pod('.metadata.annotations', 'safe-to-evict":"true')),
  step(
    'platforms',
    'serviceAccountName',
    pod('.spec.serviceAccountName', '^etcd$'),
    'kubectl create serviceaccount etcd',
  ),
  step(
    'network',
    'loadBalancerSourceRanges',
    has('services', '.spec', '10.0.0.0/8.*"LoadBalancer"'),
  ),
  step(
    'network',
    'advertisedHost',
    'ready && ctl member list | grep "$(main .status.leader).etcd.example.com"',
  ),
  step(
    'upgrading',
    '"digest":null',
    pod('.spec.containers[0].image', ':v0\\.'),
    `patch '{spec: {image: {tag: v3.7.1}}}'; ready`,
  ),
  step('changing', '"3.7.2"', has('pods', '.spec.containers[0].image', ':v3\\.7\\.2')),
  step(
    'platforms',
    'digest:',
    has('pods', '.spec.containers[0].image', 'example.com/etcd-ts.*@sha256:0123'),
  ),
  step(
    'platforms',
    'runAsUser',
    `${has('pods', '.spec.securityContext', '1000680000')} && ctl put a b`,
    'discard',
  ),
  step(
    'changing',
    'window:',
    `patch '{spec: {options: {snapshotCount: 777}}}' && if TZ=Europe/Berlin date +%a%H | grep -E '(Sat|Sun)2[23]|(Sun|Mon)0[0-3]'
    then ${has('pods', '.spec', 'count=777')}; else main .status.conditions | grep OutsideWindow; fi`,
  ),
];

const DATA = [
  step(
    'capacity',
    'noSpaceRemedy',
    'ctl put small yes',
    `create '{spec: {options: {quotaBackendBytes: 4Mi}}}'; fill`,
  ),
  step(
    'capacity',
    'autoGrow',
    'main .status.grown | grep 8Mi && ctl put small yes',
    `patch '{spec: {maintenance: null}}'; ready; fill`,
  ),
  step(
    'backup',
    'backupPods',
    `kubectl apply -f manifests/samples/backup-to-volume.yaml && grep '"cpu":"200m"' pods`,
    `kubectl delete etcdcluster main; patch 'spec: {}'; ready; ctl get greeting | grep hello
    kubectl get pods --watch -o 'jsonpath={.spec.containers[0].resources}' >pods &`,
  ),
  step('restore', 'restore main before-upgrade', SERVES, `${BACK_UP}; ctl put greeting wrong`),
  step(
    'tls',
    'auto: true',
    'main .status.encrypted | grep client.*peer && ctl put /a secret',
    'discard',
  ),
  step('tls', 'for file in', prints('^secret$'), 'ready; etcdctl() { as_pod etcdctl "$@"; }'),
  step(
    'tls',
    'enabled: false',
    'main .status.endpoints | grep http:// && ctl get /a | grep secret',
    `patch '{spec: {tls: {client: {reloadWithin: 1s}}}}'`,
  ),
  step(
    'tls',
    'etcd-server',
    'main .status.encrypted | grep client.*peer && ctl put a b',
    'discard; own_certificates',
  ),
];

const FAULTS = [
  step(
    'placement',
    'preferredZones',
    '[ $(main .status.leader) = $(cat member) ] && ready',
    `create '{spec: {replicas: 3}}'; followers | sed -n 1p >member
    ZONE=$(kubectl get pod $(cat member) -o 'jsonpath={.spec.nodeName}')`,
  ),
  step(
    'failures',
    'vouched-for',
    `ready && kubectl get pod $(cat member)`,
    'followers | sed -n 1p >member; restore_claim $(cat member)',
  ),
  step(
    'recovery',
    'recover-quorum',
    `main .status.recovery | grep Done && ${SERVES}`,
    `for name in $(followers); do lost+=" pvc/data-$name pod/$name"; done
    patch '{spec: {paused: true}}'; kubectl delete $lost; patch '{spec: {paused: false}}'
    eventually 'main .status.conditions | grep QuorumLost'`,
  ),
  step(
    'capacity',
    'rolloutAfter',
    `renewed etcdmembers && ${has('pods', '.spec.nodeSelector', 'pool')}`,
    `kubectl scale etcdcluster/main --replicas=1; ready
    kubectl label --overwrite nodes --all pool=etcd; uids etcdmembers >before`,
  ),
  // The operator leaves a paused cluster alone, as if it were gone.
  step(
    'troubleshooting',
    'finalizers',
    '[ -z "$(kubectl get etcdclusters,etcdmembers -o name)" ]',
    `patch '{spec: {paused: true}}'; kubectl delete etcdcluster main --wait=false`,
  ),
];

export const NODE_STEPS: Readonly<Record<string, readonly OperatorStep[]>> = {
  'manual-access': ACCESS,
  'manual-settings': SETTINGS,
  'manual-data': DATA,
  'manual-faults': FAULTS,
};
