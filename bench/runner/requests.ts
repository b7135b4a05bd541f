// The experiment on single requests, which the layout for bulk work must not slow down. All builds
// run at once and take the load in short turns, so that they meet the same disturbances.

import { must } from '../../lib/base/assert.ts';
import { Connection } from '../load/connection.ts';
import { Driver } from '../load/driver.ts';
import { fillKeys } from '../load/fill.ts';
import { Keys } from '../load/keys.ts';
import { KV_WORKLOADS } from '../load/kv-workloads.ts';
import type { Task } from '../load/task.ts';
import { orderOf } from './rounds.ts';
import type { Emit } from './samples.ts';
import { Cluster } from './server-processes.ts';

export interface Side {
  readonly name: string;
  readonly binary: string;
  readonly emit: Emit;
}

interface Load {
  readonly workload: string;
  readonly keys: Keys;
  readonly clients: number;
}

interface Member {
  readonly emit: Emit;
  readonly connections: readonly Connection[];
}

const COLD_KEYS: Keys = new Keys(32, 500_000);
const HOT_KEYS: Keys = new Keys(32, 10_000);
const VALUE_BYTES = 256;
const CONNECTIONS = 100;
const WARM_UP_TURNS = 4;
const TURNS = 12;
const TURN = { warmupMs: 40, durationMs: 160, totalMax: Number.POSITIVE_INFINITY, rate: 0 };
const NO_HOOKS = { onCounting: (): void => undefined, onCounted: (): void => undefined };

export const REQUEST_LOADS: readonly (readonly [name: string, load: Load])[] = [
  ['put', { workload: 'put', keys: COLD_KEYS, clients: 1000 }],
  ['get, not cached', { workload: 'range', keys: COLD_KEYS, clients: 1000 }],
  ['get', { workload: 'range', keys: HOT_KEYS, clients: 1000 }],
  ['transaction', { workload: 'txn-mixed', keys: HOT_KEYS, clients: 1000 }],
  ['put, one client', { workload: 'put', keys: HOT_KEYS, clients: 1 }],
];

export async function runRequests(sides: readonly Side[]): Promise<void> {
  const clusters: Cluster[] = [];
  const members: Member[] = [];
  try {
    for (const { binary, emit } of sides) {
      const cluster = await Cluster.start(binary, 1, []);
      clusters.push(cluster);
      const open = (): Promise<Connection> => Connection.open(cluster.endpoints[0] ?? '');
      const connections = await Promise.all(Array.from({ length: CONNECTIONS }, open));
      members.push({ emit, connections });
      await fillKeys(connections, COLD_KEYS, VALUE_BYTES);
    }
    for (const [name, load] of REQUEST_LOADS) await measure(members, name, load);
  } finally {
    for (const connection of members.flatMap(({ connections }) => connections)) connection.close();
    await Promise.all(clusters.map((cluster) => cluster.remove()));
  }
}

async function measure(members: readonly Member[], name: string, load: Load): Promise<void> {
  const totals = await Promise.all(
    members.map(async (member) => ({
      ...member,
      tasks: await tasksOf(member, load),
      count: 0,
      ms: 0,
      errors: 0,
    })),
  );
  for (const { connections } of members) await fillKeys(connections, HOT_KEYS, VALUE_BYTES);
  for (let turn = 0; turn < WARM_UP_TURNS + TURNS; turn++) {
    for (const total of orderOf(totals, turn)) {
      const driver = new Driver(TURN, NO_HOOKS);
      const { histogram, elapsedMs, errorCount } = await driver.run(total.tasks, total.connections);
      total.errors += errorCount;
      if (turn < WARM_UP_TURNS) continue;
      total.count += histogram.count;
      total.ms += elapsedMs;
    }
  }
  for (const { emit, count, ms, errors } of totals) {
    emit(name, (1000 * count) / ms);
    emit('errors', errors);
  }
}

function tasksOf({ connections }: Member, load: Load): Promise<Task[]> {
  const workload = must(
    KV_WORKLOADS.find(({ name }) => name === load.workload),
    'the workload exists',
  );
  const options = {
    ...load,
    endpoints: [],
    connections: CONNECTIONS,
    valueBytes: VALUE_BYTES,
    rangeKeys: 1,
    readPercent: 50,
  };
  const tasks = Array.from({ length: load.clients }, (_, client) =>
    workload.createTask(options, client, must(connections[client % CONNECTIONS], 'it is open')),
  );
  return Promise.all(tasks);
}
