// The client that programs construct: the root namespace, and the services that do not use keys.
import { Role, User } from './auth.ts';
import { callsOf, type ICallable } from './calls.ts';
import { AuthClient, ClusterClient, MaintenanceClient } from './gen/rpc.ts';
import { Namespace } from './namespace.ts';
import type { IOptions } from './options.ts';
import { Transport } from './transport.ts';
import { WatchManager } from './watch-manager.ts';

/**
 * A client with the API of the npm package etcd3.
 *
 * @example
 * const client = new Etcd3({ hosts: '127.0.0.1:2379' });
 * await client.put('greeting').value('hello');
 * client.close();
 */
export class Etcd3 extends Namespace {
  readonly auth: AuthClient = new AuthClient(this.transport);
  readonly cluster: ClusterClient = new ClusterClient(this.transport);
  readonly maintenance: MaintenanceClient = new MaintenanceClient(this.transport);

  /** Connects when first used. Throws when the hosts are empty, malformed, or only partly https. */
  constructor(options?: IOptions) {
    const transport = new Transport(options ?? {});
    const watchManager = new WatchManager(transport, options?.faultHandling?.watchBackoff);
    super(Buffer.alloc(0), transport, watchManager);
  }

  /** The role of this name, which need not exist yet. */
  role(name: string): Role {
    return new Role(this.auth, name);
  }

  /** Lists all roles. */
  async getRoles(): Promise<Role[]> {
    const { roles } = await this.auth.roleList();
    return roles.map((name) => this.role(name));
  }

  /** The user of this name, which need not exist yet. */
  user(name: string): User {
    return new User(this.auth, name);
  }

  /** Lists all users. */
  async getUsers(): Promise<User[]> {
    const { users } = await this.auth.userList();
    return users.map((name) => this.user(name));
  }

  /** Sends all calls to `callable` instead of a server, and returns it. */
  mock<Mock extends Partial<ICallable<unknown>>>(callable: Mock): Mock {
    this.transport.mock = callsOf(callable as ICallable<unknown>);
    return callable;
  }

  /** Sends calls to the server again. */
  unmock(): void {
    this.transport.mock = undefined;
  }

  /** Ends watchers, stops renewing leases, and disconnects. Later calls throw ClientClosedError. */
  close(): void {
    this.transport.close();
  }
}
