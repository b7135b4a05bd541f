// Configures the log archive of members through environment variables and mounted Secrets. Flags
// are avoided because etcd's own image rejects unknown flags but ignores unknown variables. The
// Secrets are optional and may appear or change later, so they never block a member.
import { environmentName } from '../../lib/base/flag-variable.ts';
import type { EnvVar, PassedOn } from '../api/kube-objects.ts';
import { objectStoreOf, type Setting } from './bucket-access.ts';
import type { ClusterContext } from './context.ts';
import { SECRET_FILE_MODE } from './limits.ts';

const DIRECTORY = '/etc/etcd-archive';

/** The Secrets that members need, by the name of their volume. */
function secretsOf({ spec: { archive } }: ClusterContext): Readonly<Record<string, string>> {
  const { credentialsSecretRef: keys, caSecretRef: authorities } =
    objectStoreOf(archive ?? {}) ?? {};
  const identity = archive?.encryption?.identitySecretRef;
  return {
    ...(keys === undefined ? {} : { 'archive-keys': keys.name }),
    ...(authorities === undefined ? {} : { 'archive-ca': authorities.name }),
    ...(identity === undefined ? {} : { 'archive-identity': identity.name }),
  };
}

export function archiveVolumes(context: ClusterContext): readonly PassedOn[] {
  return Object.entries(secretsOf(context)).map(([name, secretName]) => ({
    name,
    secret: { secretName, defaultMode: SECRET_FILE_MODE, optional: true },
  }));
}

export function archiveMounts(
  context: ClusterContext,
): readonly { readonly name: string; readonly mountPath: string; readonly readOnly: true }[] {
  return Object.keys(secretsOf(context)).map((name) => ({
    name,
    mountPath: `${DIRECTORY}/${name}`,
    readOnly: true,
  }));
}

export function archiveEnv({ spec: { archive } }: ClusterContext): readonly EnvVar[] {
  const store = objectStoreOf(archive ?? {});
  if (archive === undefined || store === undefined) return [];
  const { compress, encryption, interval, retention, verify } = archive;
  const settings: readonly Setting[] = [
    ['url', store.url],
    ...store.settings(`${DIRECTORY}/archive-ca`, `${DIRECTORY}/archive-keys`),
    ['age-recipient', encryption?.recipients.join(',')],
    ['age-identity-file', encryption?.identitySecretRef && `${DIRECTORY}/archive-identity`],
    ['compress', compress || undefined],
    ['interval', interval],
    ['retention', retention],
    ['verify', verify],
  ];
  return settings.flatMap(([flag, value]) => {
    const name = environmentName(`archive-${flag}`);
    return value === undefined ? [] : [{ name, value: String(value) }];
  });
}
