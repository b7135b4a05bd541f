// Reads and writes the record of api/usernames.ts, which is an annotation of a Secret.
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_USERNAMES } from '../api/labels.ts';
import { changeUsernames } from '../api/usernames.ts';
import type { KubeAct } from '../model/action.ts';
import { recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { secretsIn } from './secret-reader.ts';

export function usernamesIn(raw: unknown): readonly string[] {
  return textAt(recordAt(raw, 'metadata', 'annotations'), ANNOTATION_USERNAMES)?.split(' ') ?? [];
}

export async function recordUsernames(
  api: KubeApi,
  { namespace = 'default' }: EtcdCluster['metadata'],
  act: KubeAct & { readonly kind: 'recordUsernames' },
  signal: AbortSignal,
): Promise<void> {
  const place = { ...secretsIn(namespace), name: act.name };
  const found = await api.get(place, signal).catch((error: unknown) => {
    if (!(error instanceof KubeError && error.isNotFound)) throw error;
  });
  const text = changeUsernames(usernamesIn(found), act).join(' ');
  if (found === undefined || text === usernamesIn(found).join(' ')) return;
  const { resourceVersion } = recordAt(found, 'metadata');
  const annotations = { [ANNOTATION_USERNAMES]: text };
  await api.patch(place, { metadata: { resourceVersion, annotations } }, signal);
}
