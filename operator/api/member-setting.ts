// Reads a setting of etcd that the user passes to members, as an argument or as a variable.

import { environmentName } from '../../lib/base/flag-variable.ts';
import type { EtcdCluster } from './etcd-cluster.ts';

export function memberSetting({ spec }: EtcdCluster, flag: string): string | undefined {
  const prefix = `--${flag}=`;
  const arg = spec.options?.extraArgs?.findLast((each) => each.startsWith(prefix));
  const variable = environmentName(flag);
  const value = spec.pod?.env?.findLast(({ name }) => name === variable)?.['value'];
  return arg?.slice(prefix.length) ?? (typeof value === 'string' ? value : undefined);
}
