// The operations that a client repeats. Each leaves the stored data as it found it.

import { Election, type EtcdClient, Mutex, putOp, Session } from '../../client/index.ts';

export interface Stage {
  readonly client: EtcdClient;
  readonly session: Session;
  /** Another client, which logs in again. */
  readonly connect: () => EtcdClient;
}

export interface Operation {
  /** `name` is new each time. */
  readonly run: (stage: Stage, name: string) => Promise<unknown>;
  /** It is slow, and runs this many times less often. */
  readonly cost?: number;
  /** The proxy only passes it on. */
  readonly isForMember?: boolean;
}

const ignore = (): void => undefined;

export const OPERATIONS: Readonly<Record<string, Operation>> = {
  'reads and writes': {
    run: async ({ client: { kv } }, name) => {
      await kv.txn({ success: [putOp(name, 'value')] });
      await kv.get(name, { serializable: true });
      await kv.delete(name);
    },
  },
  'refused and canceled calls': {
    run: async ({ client: { kv } }, name) => {
      await kv.put(name, '', { lease: 1n }).catch(ignore);
      const abort = new AbortController();
      setImmediate(() => abort.abort());
      await kv.get(name, { signal: abort.signal }).catch(ignore);
    },
  },
  watches: {
    run: async ({ client }, name) => {
      await client.watches.open(name).cancel();
      const watcher = client.watches.open(name);
      await watcher.whenCreated();
      await watcher.cancel();
    },
  },
  leases: {
    run: async ({ client }) => {
      const session = await Session.open(client);
      await client.leases.keepAliveOnce(session.leaseId);
      await session.close();
    },
  },
  locks: {
    run: async ({ session }) => {
      const mutex = new Mutex(session, 'lock');
      await mutex.lock({ signal: new AbortController().signal });
      await mutex.unlock();
    },
  },
  campaigns: {
    run: ({ session }) => new Election(session, 'election').lead('me', async () => undefined),
  },
  'connections and logins': {
    cost: 5,
    run: async ({ connect }, name) => {
      const client = connect();
      await client.kv.get(name).finally(() => client.close());
    },
  },
  compactions: {
    isForMember: true,
    run: async ({ client: { kv } }) => {
      await kv.compact((await kv.put('key', '')).header.revision, { physical: true });
    },
  },
  'users and roles': {
    cost: 5,
    isForMember: true,
    run: async ({ client: { auth } }, name) => {
      await auth.roleAdd(name);
      await auth.userAdd(name, 'password');
      await auth.userGrantRole(name, name);
      await auth.userDelete(name);
      await auth.roleDelete(name);
    },
  },
  'backups and defragmentations': {
    cost: 20,
    isForMember: true,
    run: async ({ client: { maintenance, endpoints } }) => {
      for await (const _ of maintenance.snapshot());
      await maintenance.defragment(endpoints[0]);
    },
  },
};
