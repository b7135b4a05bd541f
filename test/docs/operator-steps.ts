// Blocks for Kubernetes in the order in which operator.ts types them, each with its outcome.
import { type Block, block } from './blocks.ts';

export interface OperatorStep {
  readonly block: Block;
  /** A shell condition that must come to hold. `$OUTPUT` is what the block printed. */
  readonly outcome: string;
  readonly before: string;
}

export const SHELL_FUNCTIONS = `
main() { kubectl get etcdcluster main -o "jsonpath={$1}"; }
ready() { kubectl wait --for=condition=Ready --timeout=3m etcdcluster/main; }
ctl() { kubectl etcd-ts run main -- "$@"; }
uids() { kubectl get "$1" -l etcd-ts.io/cluster=main -o 'jsonpath={range .items[*]}{.metadata.uid}{"\\n"}{end}'; }
# Stands in for the garbage collector, which the API server on loopback lacks.
collect() { kubectl delete secrets -l etcd-ts.io/cluster=main; }
renewed() { ready && ! uids "$1" | grep -f before && ctl get greeting | grep hello; }
`;

export function step(page: string, words: string, outcome: string, before = ''): OperatorStep {
  return {
    block: block(page.endsWith('.md') ? page : `docs/operator/${page}.md`, words),
    outcome,
    before,
  };
}

export const prints = (pattern: string): string => `grep -E '${pattern}' <<<"$OUTPUT"`;

export const OPERATOR_STEPS: readonly OperatorStep[] = [
  step(
    'docs/zh-CN/first-hour.md',
    'kubectl apply',
    '[ $(main .status.readyReplicas) = 5 ] && ctl put greeting hello',
  ),
  step(
    'capacity',
    'deletion-protection.yaml',
    'kubectl delete etcdmembers --all --dry-run=server 2>&1 | grep allow-deletion',
  ),
  step(
    'capacity',
    'allow-deletion',
    '! kubectl get etcdmember $(cat member) && ready',
    "main '.status.members[0].name' >member",
  ),
  // One member makes the following rolls short.
  step(
    'upgrading',
    'each_cluster set_paused',
    'main .status.conditions | grep Paused',
    'kubectl delete -f manifests/deletion-protection.yaml; kubectl scale etcdcluster/main --replicas=1; ready',
  ),
  step(
    'upgrading',
    'continue_one',
    '! main .status.conditions | grep \'"reason":"Paused"\'',
    block('docs/operator/upgrading.md', 'each_cluster set_paused').text,
  ),
  step('capacity', 'quotaBackendBytes', 'ready; ctl endpoint status -w json | grep 4294967296'),
  step('changing', 'etcd-ts restart', 'renewed pods', 'uids pods >before'),
  step(
    'capacity',
    'fast-ssd',
    'renewed etcdmembers && kubectl get pvc | grep fast-ssd',
    'uids etcdmembers >before',
  ),
  step(
    'restore',
    '--overwrite etcd-ts.io/restore=',
    'main .status.lastRestore | grep Restored; ready; ctl get greeting | grep hello',
    `${block('docs/operator/backup.md', 'backup-to-volume.yaml').text}ctl put greeting wrong`,
  ),
  step('restore', '!etcd-ts.io/released', prints('data-main-')),
  step('changing', 'kubectl delete etcdcluster', `${prints('data-main-')}; ! main .spec`),
  step(
    'tls',
    'Secured',
    prints('[a-z]'),
    `kubectl delete pvc -l etcd-ts.io/cluster=main; collect
kubectl patch --local -f manifests/samples/three-members.yaml --type=merge -o yaml -p '${block('docs/operator/tls.md', 'spec:').text.replace(/#.*/g, '')}' | kubectl apply -f -; ready`,
  ),
  step('tls', 'rotate-ca', 'main .status.conditions | grep Overlap'),
  step('tls', 'RotatingAuthorities', prints('[a-z]')),
  step('tls', '"reloadWithin"', 'main .spec.tls.client.reloadWithin | grep 0s'),
  step(
    'install',
    'kubectl create namespace',
    'kubectl -n etcd-ts get deployment etcd-ts-operator; kubectl get etcdclusters',
  ),
];
