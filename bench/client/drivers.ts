// Implements the same three operations for each client library. Only the chosen library is loaded,
// so that the others do not affect the memory figures.

export interface Driver {
  put(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
  /** Watches a prefix from the first revision, until `count` events have come. */
  replay(prefix: string, count: number): Promise<void>;
}

export const DRIVERS: Readonly<Record<string, (endpoint: string) => Promise<Driver>>> = {
  'etcd-ts': ours,
  etcd3,
};

async function ours(endpoint: string): Promise<Driver> {
  const { EtcdClient } = await import('../../client/index.ts');
  const { kv, watches } = new EtcdClient({ endpoints: [endpoint] });
  return {
    put: (key, value) => kv.put(key, value),
    get: (key) => kv.get(key),
    replay: async (prefix, count) => {
      let seen = 0;
      for await (const { events } of watches.open(prefix, { prefix: true, startRevision: 1 })) {
        seen += events.length;
        if (seen >= count) return;
      }
    },
  };
}

async function etcd3(endpoint: string): Promise<Driver> {
  const { Etcd3 } = await import('etcd3');
  const client = new Etcd3({ hosts: endpoint });
  return {
    put: (key, value) => client.put(key).value(value).exec(),
    get: (key) => client.get(key).exec(),
    replay: (prefix, count) =>
      new Promise((resolve, reject) => {
        let seen = 0;
        const watcher = client.watch().prefix(prefix).startRevision('1').watcher();
        watcher.on('error', reject).on('data', ({ events }) => {
          seen += events.length;
          if (seen >= count) resolve();
        });
      }),
  };
}
