// Finds the cluster's DNS domain, which certificates need for fully qualified names. A Pod's
// resolver has "svc." plus that domain in its search list.
import { readFileSync } from 'node:fs';

const RESOLVER_FILE = '/etc/resolv.conf';
const USUAL = 'cluster.local';

/** Falls back to the usual domain outside a Pod. */
export function findClusterDomain(file: string = RESOLVER_FILE): string {
  try {
    const search =
      readFileSync(file, 'utf8')
        .match(/^\s*search\s.*$/gm)
        ?.at(-1) ?? '';
    const below = search.split(/\s+/).find((name) => name.startsWith('svc.'));
    return below?.slice('svc.'.length).replace(/\.$/, '') || USUAL;
  } catch {
    return USUAL;
  }
}
