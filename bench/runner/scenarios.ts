// The measured workloads. They model a Kubernetes control plane and, where possible, use the
// settings of etcd's published figures (100 connections, 1000 clients, 256-byte values).

export interface Scenario {
  readonly name: string;
  readonly about: string;
  /** Arguments for bench/load, other than endpoints, process IDs and duration. */
  readonly load: readonly string[];
  /** Runs only on single-member clusters. */
  readonly isSingleOnly?: true;
  /** Runs on a new cluster, because memory is measured. No workload may follow it. */
  readonly isAlone?: true;
  /** On the port that has TLS. */
  readonly isTls?: true;
  /** An earlier workload that differs in one feature. The ratio of their rates is reported. */
  readonly plain?: string;
}

export const MANY: readonly string[] = ['--conns', '100', '--clients', '1000'];
const ONE = ['--conns', '1', '--clients', '1'];

export const SCENARIOS: readonly Scenario[] = [
  { name: 'put', about: 'put, 1000 clients', load: ['put', ...MANY] },
  {
    name: 'put-auth',
    about: 'put, 1000 clients, authentication enabled: 1000 users, 1000 roles, 10 000 grants',
    load: ['put', ...MANY, '--auth'],
    plain: 'put',
    isSingleOnly: true,
  },
  {
    name: 'put-tls',
    about: 'put, 1000 clients, over TLS',
    load: ['put', ...MANY],
    isSingleOnly: true,
    isTls: true,
    plain: 'put',
  },
  { name: 'put-1', about: 'put, 1 client', load: ['put', ...ONE] },
  { name: 'range', about: 'linearizable read of one key, 1000 clients', load: ['range', ...MANY] },
  {
    name: 'range-tls',
    about: 'linearizable read of one key, 1000 clients, over TLS',
    load: ['range', ...MANY],
    isSingleOnly: true,
    isTls: true,
    plain: 'range',
  },
  {
    name: 'range-1',
    about: 'linearizable read of one key, 1 client',
    load: ['range', ...ONE],
    isSingleOnly: true,
  },
  {
    name: 'range-serializable',
    about: 'serializable read of one key, 1000 clients',
    load: ['range-serializable', ...MANY],
  },
  {
    name: 'range-many',
    about: 'linearizable read of 1000 keys, 20 clients',
    load: ['range-many', '--conns', '20', '--clients', '20'],
  },
  {
    name: 'txn-mixed',
    about: 'half reads, half puts, each in a transaction',
    load: ['txn-mixed', ...MANY],
  },
  {
    name: 'txn-kube',
    about: 'put if the revision is the one last seen, else read',
    load: ['txn-kube', ...MANY],
  },
  {
    name: 'put-1-changed',
    about: 'put, 1 client at 500 a second, in the first two seconds after 1000 clients left',
    load: ['put', ...ONE, '--rate', '500', '--warmup', '0', '--seconds', '2'],
  },
  {
    name: 'txn-kube-paced',
    about: "an API server's transactions, 80 000 a second offered",
    load: ['txn-kube', ...MANY, '--rate', '80000', '--warmup', '0'],
    isSingleOnly: true,
  },
  {
    name: 'put-paced',
    about: 'put, 10 000 a second offered',
    load: ['put', ...MANY, '--rate', '10000'],
  },
  {
    name: 'put-json',
    about: 'put over HTTP as JSON, 200 clients',
    load: ['put-json', '--conns', '1', '--clients', '200'],
    isSingleOnly: true,
  },
  {
    name: 'range-json',
    about: 'linearizable read of one key over HTTP as JSON, 200 clients',
    load: ['range-json', '--conns', '1', '--clients', '200'],
    isSingleOnly: true,
  },
  { name: 'lease-keepalive', about: 'keep-alive, 1000 leases', load: ['lease-keepalive', ...MANY] },
  {
    name: 'lease-life',
    about: 'grant, put, revoke; 100 clients',
    load: ['lease-life', '--conns', '20', '--clients', '100'],
  },
  {
    name: 'lock',
    about: 'lock and unlock, each of 100 clients a lock of its own',
    load: ['lock', '--conns', '20', '--clients', '100'],
    isSingleOnly: true,
  },
  {
    name: 'watch-latency',
    about: '1000 puts per second to 100 watchers of all keys',
    load: ['watch-latency', '--conns', '20', '--clients', '100', '--rate', '1000'],
    isSingleOnly: true,
  },
  {
    name: 'list',
    about: 'list of 100 000 keys, 4 clients; pages of 500',
    load: [
      ...['list', '--conns', '4', '--clients', '4'],
      ...['--range-keys', '500', '--key-space-size', '100000'],
    ],
  },
  {
    name: 'put-idle-watchers',
    about: 'put, 1000 clients, 10 000 idle watchers on one other prefix',
    load: ['put', ...MANY, '--idle-watchers', '10000'],
    isSingleOnly: true,
    isAlone: true,
  },
];

/** The workloads that are profiled by layer. */
export const LAYER_SCENARIOS: readonly Scenario[] = SCENARIOS.filter(({ name }) =>
  ['put', 'put-1', 'range', 'range-serializable', 'txn-kube', 'lease-keepalive'].includes(name),
);
