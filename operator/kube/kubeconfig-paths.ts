// Where kubectl looks for kubeconfigs if no flag names one: KUBECONFIG, or else ~/.kube/config.

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export function defaultPaths(): readonly string[] {
  const { KUBECONFIG: list, HOME, USERPROFILE } = process.env;
  if (list) return [...new Set(list.split(delimiter))].filter((path) => path !== '');
  const homes = process.platform === 'win32' ? [HOME, USERPROFILE] : [HOME];
  const paths = homes.flatMap((home) => (home ? join(home, '.kube', 'config') : []));
  return paths.filter((path) => existsSync(path)).slice(0, 1);
}
