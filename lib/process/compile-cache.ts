// Node's cache of compiled code, for programs whose start is most of their work.
import Module from 'node:module';
import { join } from 'node:path';

/**
 * Applies to modules imported afterwards. The cache is in the user's own directory, since other
 * users could plant code in Node's default, a temporary directory. NODE_DISABLE_COMPILE_CACHE=1
 * turns it off.
 */
export function enableCompileCache(): void {
  const { XDG_CACHE_HOME, HOME } = process.env;
  const caches = XDG_CACHE_HOME || (HOME && join(HOME, '.cache'));
  if (caches) Module.enableCompileCache(join(caches, 'etcd-ts'));
}
