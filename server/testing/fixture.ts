// An etcd that follows a test runner's hooks: started before the first test, reset after each,
// stopped after the last. The hooks are handed in, so no runner is a dependency.
import { startCluster, startEtcd } from './start.ts';
import type { ClusterOptions, EtcdOptions, TestCluster, TestEtcd, TestServer } from './types.ts';

/** The hooks of Vitest and Jest, or those of node:test and Mocha. */
export type TestHooks =
  | Record<'beforeAll' | 'afterEach' | 'afterAll', (action: () => Promise<void>) => unknown>
  | Record<'before' | 'afterEach' | 'after', (action: () => Promise<void>) => unknown>;

/**
 * Gives the tests of a file or suite one etcd, which is reset after each of them.
 *
 * @returns An object to use inside tests and hooks. Reading it before the first hook throws.
 * @throws The errors of `startEtcd`, from the first hook.
 * @example
 * ```ts
 * const etcd = useEtcd({ beforeAll, afterEach, afterAll });
 * test('writes', () => etcd.client.kv.put('greeting', 'hello'));
 * ```
 */
export function useEtcd(hooks: TestHooks, options: EtcdOptions = {}): TestEtcd {
  return follow(hooks, () => startEtcd(options));
}

/**
 * The same as {@link useEtcd}, with a cluster.
 *
 * @example
 * ```ts
 * const cluster = useCluster({ before, afterEach, after }, { members: 3 });
 * test('fails over', async () => cluster.kill(await cluster.leader()));
 * ```
 */
export function useCluster(hooks: TestHooks, options: ClusterOptions = {}): TestCluster {
  return follow(hooks, () => startCluster(options));
}

function follow<Server extends TestServer>(hooks: TestHooks, start: () => Promise<Server>): Server {
  const [before, after] =
    'beforeAll' in hooks ? [hooks.beforeAll, hooks.afterAll] : [hooks.before, hooks.after];
  let server: Server | undefined;
  before(async () => {
    server = await start();
  });
  hooks.afterEach(async () => await server?.reset());
  after(async () => await server?.stop());
  return new Proxy(Object.create(null), {
    get: (_target, name) => {
      if (server !== undefined) return Reflect.get(server, name);
      throw new Error(`etcd has not started yet: read "${String(name)}" inside a test or a hook`);
    },
  });
}
