// The client under test, in a process of its own. It runs the operations that its parent asks for.

import { Channel } from '../../client/channel.ts';
import { EtcdClient, readTlsFiles, Session } from '../../client/index.ts';
import { OPERATIONS } from './operations.ts';

export interface Order {
  readonly kinds: readonly string[];
  readonly count: number;
  /** Leaves out the second cancellation of calls, without which grpc-js leaks streams. */
  readonly leaksStreams?: boolean;
}

const { tls, ...options } = JSON.parse(process.argv[2]);
const connect = () => new EtcdClient({ ...options, ...(tls && { tls: readTlsFiles(tls) }) });
const client = connect();
const stage = { client, connect, session: await Session.open(client, { ttlSeconds: 600 }) };
const { noteEnd } = Channel.prototype;
let serial = 0;

async function perform({ kinds, count, leaksStreams }: Order): Promise<void> {
  Channel.prototype.noteEnd = leaksStreams ? () => undefined : noteEnd;
  for (const { run, cost = 1 } of kinds.map((kind) => OPERATIONS[kind])) {
    for (let i = 0; i < count / cost; i++) await run(stage, `name-${serial++}`);
  }
  process.send?.('done');
}

process.on('message', (order: Order) => void perform(order));
process.on('disconnect', () => process.exit());
process.send?.('ready');
