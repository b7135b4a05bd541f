// Owns what is known about targets that are missed now and then: what was tried, and what the limit
// is. The page shows a line of it where a run misses the target, and none where it does not. Keys
// are the `work` of targets.ts.

const LONE_WRITER =
  'A put costs three members 0.5 to 0.7 ms of processor time on two cores. Tried and kept: the leader sends before it syncs, commit ' +
  'notices travel with the next entries and are not acknowledged, messages go to the socket past node:http, a lone entry is synced on ' +
  'the event loop, applied entries share a batch of the store: half of the processor time. Tried in vain: streams read without ' +
  "node:http's parser (8 us a put), a leader that syncs in a thread while its followers work (a fifth slower). What is late waits " +
  'for a processor or for the disk that three logs share. Most of it is gone after some seconds: when a thousand clients leave and one ' +
  'stays, V8 compiles again, 0.7 s of its threads over three members, and a put waits until a time slice of 3 ms is over. p99 in the ' +
  'first two seconds 2.9 ms, after four 1.1 to 1.3, where etcd has 1.05 throughout. In vain: one or two threads for V8, baseline code or ' +
  'feedback at once; small integers kept small in cold code took a third of the deoptimizations, and little of the time.';

const LARGE_STORE =
  'Right after a fill of 10 M keys the rate does not collapse; what is left is cache and TLB misses in the index: 0.5 us an ' +
  'update with 10 000 keys, 1.95 us with 4 M since a row lies in one piece (2.3 before). RocksDB takes under 5 % of the time.';

const LONE_CLIENT =
  'Met on the hosts before and after (0.98, 0.78), missed on one that was slower for both programs: its disk takes over 0.6 ms a sync, ' +
  'so that a lone put waits for a thread of the pool, and a halted processor takes up to 1 ms to wake. Not looked into further.';

const FAN_OUT =
  'An event costs the server 0.76 to 0.96 us and the load generator 0.5 to 0.6 us, measured on a busy machine: a million a second take ' +
  'most of two processors. Kept: watchers with the same events and watch id are sent the same bytes. Left in the profile: writes to ' +
  'sockets 11 %, garbage collection 11 %, new output buffers once a turn sends over 32 KiB to a connection 7 %. Not tried: a pool of ' +
  'those buffers, several revisions in one response.';

const RANGE_STREAM =
  'A key of 1 KiB costs 8 us over all threads right after the fill, on a busy machine; 800 MB/s leave the event loop 1.35 us. The largest ' +
  "parts are RocksDB's lookup of each value, which returns a buffer for each, and garbage collection; memory grew by 23 to 80 MB with " +
  '100 000 to 200 000 keys. Kept: one chunk a turn, in the slice that large reads share. Not tried: reading the next chunk in a thread, ' +
  'bypassing the value cache.';

const HOT_PATH =
  'Kept: output buffers used again, short responses encoded in one buffer, no string built for counting a request (together a read ' +
  'from 7.0 to between 4.4 and 5.3 us on one host), CRC-32C over words (2.0 to 0.8 ns a byte). In vain: letting the heap grow further ' +
  'between collections. The profile of a put is flat: writes 11 %, garbage collection 6 %, nothing else over 6 %. Absolute figures ' +
  'moved by a factor of two on one host within a day.';

const BUSY_SOAK =
  'The soak ran beside the whole test suite, at a load of 5 to 12 on two processors: its tails and stalls follow the suites, and say ' +
  'little of the server. A soak on a quiet machine is still to be run.';

export const KNOWN_LIMITS: ReadonlyMap<string, string> = new Map([
  ['soak: p99.9, last eighth to first', BUSY_SOAK],
  ['soak: longest stall', BUSY_SOAK],
  [
    'range of 1000 keys, 1 member',
    'The profile is flat: the kernel 29 %, walking the key index 14 %, encoding and copying 12 %. In vain: plain instead of private ' +
      'class fields in the bundle (4 % at most, as for a put).',
  ],
  [
    'a new member: memory',
    'Two thirds are pages of files: 40 MB of Node.js and 10 of RocksDB. Tried and not taken: no optimizing compiler (4 MB less), the ' +
      'smallest young generation (2 MB), one arena of malloc (1 MB), no source maps (nothing).',
  ],
  ['1000 watchers x 1000 puts/s: events', FAN_OUT],
  ['1000 watchers x 1000 puts/s: put to event, p99', FAN_OUT],
  ['100 watchers x 10 000 puts/s: events', FAN_OUT],
  ['100 watchers x 10 000 puts/s: put to event, p99', FAN_OUT],
  [
    'stalled watchers: 1 M events caught up',
    "It took 24 s on a machine with five times more work than processors. About half of the profile is RocksDB's scan on the event " +
      'loop, a fifth is writes, under a tenth garbage collection. Not tried: scanning ahead in a thread, as a start does.',
  ],
  ['put, 1 member', HOT_PATH],
  ['put, 3 members', HOT_PATH],
  ['put: processor time', HOT_PATH],
  ['range of one key: processor time', HOT_PATH],
  ['RangeStream of 1 GiB', RANGE_STREAM],
  ['RangeStream of 1 GiB: memory growth', RANGE_STREAM],
  ['put, one client, 1 member: p99', LONE_CLIENT],
  ['put, one client, 3 members', LONE_WRITER],
  ['put, one client, 3 members: p99', LONE_WRITER],
  [
    '10 000 idle watchers on one prefix: memory of the server',
    'The watchers take 16 MB; the program itself 81 MB before its first request, 55 of them code; the memtable of RocksDB up to 64 MB, ' +
      'twice that for a moment while it is flushed (its binding takes a smaller one only with compression of all older data); the rest ' +
      'is garbage that V8 has not looked for yet. Tried and kept: values written are cached as bytes, a lone member keeps 500 log ' +
      'entries in memory: 22 to 50 MB less, and 7 % less processor time a put. Tried and not taken: --single-threaded-gc (35 MB ' +
      'less, with half the young generation 47, for 3 % more processor time a put), limits of malloc (nothing).',
  ],
  [
    '1 M keys: worst answer under load, compaction, snapshot and defrag',
    'Two processors are not enough for server, load, snapshot thread and RocksDB at once. Of a late answer 10 to 25 ms are work of ' +
      'the loop, garbage collection included; the rest is waiting for a processor, by the loop or by a thread that holds what it needs: ' +
      'a neighbour on the machine made that 120 ms. Tried and kept: slices of 2 ms for compaction and hashing (they took 7), ' +
      'collections of the young generation without helpers, a snapshot thread of low priority, no syncs on the loop with several ' +
      'clients: in two pairs of runs of 32 s the worst were 45 and 51 ms before, 38 and 33 after, answers over 30 ms 7 and 25 before, ' +
      '5 and 1 after. Left: copying for a defragmentation and reading for a compaction, 5 us a record, in a thread.',
  ],
  ['10 M keys: put rate, empty to full (1 / ratio)', LARGE_STORE],
  [
    "a learner joins under load: writers' p99, during to before",
    'The learner works for 8 ms per MB, garbage collection included, on two processors that three members and the load share, and on ' +
      'their disk. Tried and kept: a learner reads 512 KiB and rests as long as that took; its leader sends large entries uncopied ' +
      '(copied, V8 collected its whole heap four times a second) and does not cut the log off in the middle; tables, databases and ' +
      "RocksDB's log reach the disk in pieces (75 MB at once before). With 512 MB, p99 before and during, under a load of the same shape: " +
      '35 and 85 ms, now 31 and 35. Tried in vain: rests three times as long, smaller messages and slices.',
  ],
]);
