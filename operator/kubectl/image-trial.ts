// Tries an image before a member is stopped for it: a Pod without volumes runs `etcd --version`
// with the member's flags. For a cluster of one, finding out later is an outage.
import { setTimeout as pause } from 'node:timers/promises';
import { writeOut } from '../../lib/process/output.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { Pod } from '../api/kube-objects.ts';
import { AGENT_CONTAINER } from '../api/names.ts';
import { decodePod, type Json } from '../kube/decode.ts';
import { podsOf } from './clusters.ts';
import type { Workplace } from './command-context.ts';
import { POLL_MS } from './limits.ts';

/** Resolves with the problem, or undefined. */
export async function tryImage(
  workplace: Workplace,
  cluster: EtcdCluster,
  image: string,
  timeoutMs: number,
): Promise<string | undefined> {
  const pods = workplace.core('pods');
  const [member] = (await workplace.list(pods, podsOf(cluster))).map(decodePod);
  if (member === undefined) return 'it has no Pod';
  const { name, uid = '' } = decodePod(
    await workplace.create(pods, trialPod(member, image)),
  ).metadata;
  writeOut(`trying ${image} in the Pod ${name}\n`);
  const path = `${pods}/${name}`;
  try {
    for (const endMs = Date.now() + timeoutMs; Date.now() < endMs; await pause(POLL_MS)) {
      const { agentExitCode, problem } = decodePod(await workplace.get(path)).status ?? {};
      if (agentExitCode === 0) return undefined;
      if (agentExitCode !== undefined) return `${image} fails: ${await firstLine(workplace, path)}`;
      if (problem !== undefined) return `${image} does not start: ${problem}`;
    }
    return `${image} has not started in time`;
  } finally {
    await workplace.delete(path, uid);
  }
}

async function firstLine(workplace: Workplace, path: string): Promise<string> {
  for await (const line of workplace.lines(`${path}/log`, { container: AGENT_CONTAINER }))
    return line;
  return 'it printed nothing';
}

function trialPod({ metadata: { name, uid }, spec }: Pod, image: string): Json {
  const { serviceAccountName, imagePullSecrets, nodeSelector, tolerations, securityContext } = spec;
  const [etcd] = spec.containers;
  const container = {
    name: AGENT_CONTAINER,
    image,
    imagePullPolicy: etcd.imagePullPolicy,
    command: etcd.command,
    args: [...etcd.args, '--version'],
    resources: etcd.resources,
    securityContext: etcd.securityContext,
  };
  return {
    // After a Ctrl-C, the trial Pod is garbage collected with the member's Pod.
    metadata: {
      generateName: `${name}-trial-`,
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }],
    },
    spec: {
      serviceAccountName,
      imagePullSecrets,
      nodeSelector,
      tolerations,
      securityContext,
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      containers: [container],
    },
  };
}
