// The reference page of a member's memory budget. A new use does not compile until it is described
// here.

import {
  type MemoryBudget,
  type MemoryUse,
  memoryBudgetOf,
  memoryUsesOf,
} from '../../lib/base/memory-budget.ts';
import { page } from './markdown.ts';

type Row = readonly [what: string, whenFull: string];

const MIB = 2 ** 20;
const BUDGETS = [256, 512, 1024, 2048].map((mebibytes) => memoryBudgetOf(mebibytes * MIB));

const USES: Readonly<Record<MemoryUse, Row>> = {
  runtime: ['Node.js, RocksDB and the watchdog thread', ''],
  threads: ['threads that copy the store', 'the event loop does the work'],
  storeWrites: ['writes that are not yet flushed', 'they are flushed'],
  compression: ['dictionaries that RocksDB trains', ''],
  valueCache: ['cache of values', 'the oldest are evicted'],
  raftLog: ['Raft log in memory, and what a start replays', 'a Raft snapshot is taken'],
  catchUp: ['more log while a peer lags', 'the peer gets a snapshot'],
  requests: ['gRPC requests that are arriving or waiting', '`too many unfinished requests`'],
  writes: ['writes of 2 KiB or more in progress', 'further ones wait'],
  responses: [
    'responses that clients have not read, without the reserve',
    'large ones wait, and stalled clients lose theirs',
  ],
  archive: ['log that is not archived yet', 'it is read from the Raft log on disk'],
  upload: ['an upload of the archive', 'the upload waits'],
  audit: ['audit lines that are not yet written', 'further ones are dropped'],
  garbage: ['buffers that await collection', 'they are collected'],
  keys: [
    'indexes of keys, blocks and tables, and watchers: the rest',
    'both shares of the log shrink',
  ],
};

const CEILINGS = {
  admittedRequestBytes: ['requests over 64 KiB that may arrive at once', 'further ones wait'],
  httpRequestBytes: ['HTTP requests that are arriving', '`too many unfinished requests`'],
  readBytes: ['the rows of reads in progress', 'further long reads wait'],
  proposalBytes: ['writes of any size that are not yet applied', '`too many requests`'],
  uncommittedBytes: ['the same on the leader, with forwarded ones', 'a timeout'],
  inflightBytes: ['log on its way to each peer', 'the leader waits'],
  loadedBytes: [
    'values that a request loads at once; blocks kept for lists (128 at most)',
    'it reads in steps',
  ],
  builtResponseBytes: ['a response that is built whole', 'it is streamed'],
  surveyBytes: ['the list of an archive without retention', 'its ranges are no longer updated'],
} as const satisfies Partial<Record<keyof MemoryBudget, Row>>;

export function memoryPage(): string {
  return page(
    'The memory budget',
    'How a member divides its memory limit, in MiB. [Sizing](../sizing.md#the-memory-budget) says how it finds the limit.',
    [
      '\n## Shares\n',
      'They add up to the limit. Unread responses can take about twice their share, because [a reserve](../slow-clients.md) ' +
        'for clients that read promptly comes on top of it.\n',
      table(USES, (budget, use) => memoryUsesOf(budget)[use]),
      '\n## Ceilings\n',
      'These uses are rare, or a share normally keeps them far lower. They borrow what the shares leave unused, as do a ' +
        'defragmentation, the encryption of the archive and its verification. ' +
        'A sort by value may use four times the ceiling of loaded values, and watch events four times that of a response.\n',
      table(CEILINGS, (budget, field) => budget[field]),
    ],
  );
}

function table<Name extends string>(
  rows: Readonly<Record<Name, Row>>,
  bytesOf: (budget: MemoryBudget, name: Name) => number,
): string {
  const line = (cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;
  // The keys of a record are its names.
  const body = (Object.keys(rows) as Name[]).map((name) => {
    const [what, whenFull] = rows[name];
    return line([what, ...BUDGETS.map((budget) => bytesOf(budget, name) / MIB), whenFull]);
  });
  return [
    line(['use', ...BUDGETS.map(({ limitBytes }) => `of ${limitBytes / MIB}`), 'when it is full']),
    line(['---', ...BUDGETS.map(() => '---:'), '---']),
    ...body,
  ].join('\n');
}
