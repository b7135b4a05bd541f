// The client under test, in a process of its own. It runs the operations that its parent asks for.

import { ClientDuplexStreamImpl } from '@grpc/grpc-js/build/src/call.js';
import { EtcdClient, readTlsFiles, Session } from '../../client/index.ts';
import { OPERATIONS } from './operations.ts';

export interface Order {
  readonly kinds: readonly string[];
  readonly count: number;
  /** Leaves out the repeated cancellations of calls, without which grpc-js leaks streams. */
  readonly leaksStreams?: boolean;
}

const { tls, ...options } = JSON.parse(process.argv[2]);
const connect = () => new EtcdClient({ ...options, ...(tls && { tls: readTlsFiles(tls) }) });
const client = connect();
const stage = { client, connect, session: await Session.open(client, { ttlSeconds: 600 }) };
const { cancel } = ClientDuplexStreamImpl.prototype;
const canceled = new WeakSet();
let serial = 0;

function cancelOnce(this: object): void {
  if (!canceled.has(this)) cancel.call(this);
  canceled.add(this);
}

async function perform({ kinds, count, leaksStreams }: Order): Promise<void> {
  ClientDuplexStreamImpl.prototype.cancel = leaksStreams ? cancelOnce : cancel;
  for (const { run, cost = 1 } of kinds.map((kind) => OPERATIONS[kind])) {
    for (let i = 0; i < count / cost; i++) await run(stage, `name-${serial++}`);
  }
  process.send?.('done');
}

process.on('message', (order: Order) => void perform(order));
process.on('disconnect', () => process.exit());
process.send?.('ready');
