// Passes the settings of a shared cluster to members, as environment variables: etcd's own image
// ignores those, and would not start with flags that it does not know.

import { environmentName } from '../../lib/base/flag-variable.ts';
import { canonicalJson } from '../api/hash.ts';
import type { EnvVar } from '../api/kube-objects.ts';
import type { StringMap } from '../api/meta.ts';
import type { ClusterContext } from './context.ts';

/** A pinned image of 0.7.0 needs it to end the watches of a user who loses access. */
export const END_STREAMS_VARIABLE = 'ETCD_AUTH_END_REVOKED_STREAMS';

export function tenancyEnv({ spec, omitsEndStreams }: ClusterContext): readonly EnvVar[] {
  const { enabled = false, rules = [], whenFull } = spec.audit ?? {};
  // Sorted keys: the text is part of the Pod's fingerprint.
  const policy = canonicalJson({
    ...(rules.length > 0 && { rules }),
    ...(whenFull && { whenFull }),
  });
  const settings = {
    // Kubernetes expands $(NAME) in a value.
    ...(enabled && { 'audit-log-path': '-', 'audit-policy': policy.replaceAll('$', '\\u0024') }),
  };
  const ending = omitsEndStreams ? [] : [{ name: END_STREAMS_VARIABLE, value: 'true' }];
  return [...ending, ...settingsAsEnv(spec, settings)];
}

/** Leaves out those that the user has set, since a member refuses a setting that is given twice. */
export function settingsAsEnv(
  spec: ClusterContext['spec'],
  settings: StringMap,
): readonly EnvVar[] {
  const given = (spec.options.extraArgs ?? []).map((arg) =>
    environmentName(arg.slice(2).split('=')[0] ?? ''),
  );
  return Object.entries(settings)
    .map(([flag, value]) => ({ name: environmentName(flag), value }))
    .filter(({ name }) => !given.includes(name));
}
