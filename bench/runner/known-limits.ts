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
  'Medians of five rounds were 1.33 and 1.13 on two hosts, without a change for it. ' +
  'Right after a fill of 10 M keys the rate does not collapse; what is left is cache and TLB misses in the index: 0.5 us an ' +
  'update with 10 000 keys, 1.95 us with 4 M since a row lies in one piece (2.3 before). RocksDB takes under 5 % of the time. ' +
  'Commit c225bfb met this row, and still does beside ours (one fill each, medians of seven turns): 0.94 against 1.18. Ours is ' +
  'faster with both stores, but more so with the empty one: 68 800 puts a second against 46 300, and 57 600 against 49 700 when full.';

const LONE_CLIENT =
  'Met on the hosts before and after (0.98, 0.78), missed on one that was slower for both programs: its disk takes over 0.6 ms a sync, ' +
  'so that a lone put waits for a thread of the pool, and a halted processor takes up to 1 ms to wake. Beside commit c225bfb, ' +
  'which met this row, p99 was 1.04 times as long: inside the spread of the rounds. Six more rounds at commit ec896b8, on the ' +
  'host of the soak, gave 0.83 ms beside 0.98 of the newest etcd. Nothing was tried for this row alone.';

const FAN_OUT =
  'An event costs the server 0.76 to 0.96 us and the load generator 0.5 to 0.6 us, measured on a busy machine: a million a second take ' +
  'most of two processors. Kept: watchers with the same events and watch id are sent the same bytes. Left in the profile: writes to ' +
  'sockets 11 %, garbage collection 11 %, new output buffers once a turn sends over 32 KiB to a connection 7 %. Not tried: a pool of ' +
  'those buffers, several revisions in one response.';

const RANGE_STREAM =
  'Kept: lists in the order of the store read ahead (53 to 98 MB/s before; a record that is not in memory 6 instead of 20 us), and ' +
  'bypass the value cache. In vain: the binding hands over a record of 1 KiB in 3.3 to 6 us whether by multi-get, by a scan or in ' +
  'four threads, a buffer for each; 800 MB/s leave 1.35 us. That would take several records in one value of RocksDB. The first ' +
  'chunk was not worked on apart from this.';

const HOT_PATH =
  'Kept: output buffers used again, short responses encoded in one buffer, no string built for counting a request (together a read ' +
  'from 7.0 to between 4.4 and 5.3 us on one host), CRC-32C over words (2.0 to 0.8 ns a byte). In vain: letting the heap grow ' +
  'further between collections; huge pages for malloc and for code; thresholds of malloc; sweeping buffers on the event loop; plain ' +
  'instead of private class fields (4 % at most). The profile of a put is flat: writes 11 %, garbage collection 6 %, nothing else ' +
  'over 6 %. Absolute figures moved by a factor of two on one host within a day.';

const SOAK =
  'Beside it ran only a script that read /proc and, once a window, /metrics; its log was read twice. Fourteen of 120 windows had a ' +
  'stall over 50 ms. In six of them the host withheld 6 to 28 % of the processors (steal time); the longest, 236 ms, came with none' +
  ' and is not explained. Kept: scans jump over gaps that grow by a few deletions in each compaction (longest step in 100 ' +
  'compactions 92 ms before, 31 after); here 11 of 100 608 slices took over 32 ms and none over 64. The row of p99.9 is met only ' +
  'because the host disturbed the first eighth: in windows with under 1 % of steal time p99.9 of the eighths was 15, 18, 20, 23, ' +
  '22, 24, 26 and 24 ms, 1.6 times. Before that change, 76 minutes gave 2.07 times and a longest stall of 98 ms. Not tried: ' +
  'compaction in a thread.';

const SOAK_DISK =
  'The eighths took 228, 389, 439, 425, 416, 409, 413 and 439 MB: level from the third on. In a run of 60 minutes the disk is still' +
  ' filling during the second; one of 76 minutes gave 1.06. Nothing was changed for it.';

const API_SERVER =
  'A transaction takes the event loop 17 us, and 100 000 a second leave it 10. It goes the way of a put, with all that was tried ' +
  'there; no function has over 4 % of the profile (our code 42 %, V8 and Node.js 28 %, the kernel 20 %, RocksDB 4 %). The 80 000 a ' +
  'second that are offered are more than the server takes, so that p99.9 is the length of a growing queue.';

const TLS =
  'TLS adds 0.8 to 2.5 us to a read of 6.4 in the server, and 2.2 to 3 us in the load generator, on the same two processors. ' +
  'OpenSSL and node:tls are 6 % of the profile of a put and the cipher under 1 %. In vain: AES-128 instead of AES-256. Beside the ' +
  'unchanged build, in five pairs, a put took 1.03 and a read 0.98 times as long on the event loop; a put without TLS, which the ' +
  'change does not touch, 0.97.';

const START =
  'Kept: the image of the index is read while RocksDB opens, the tree is filled leaf by leaf, the hash table after the member ' +
  'serves, and the WAL is read once: 1335 to 859 ms, after kill -9 1582 to 1364, in three paired runs. Left: Node.js and the bundle ' +
  '150 to 190 ms; reading and checking the logs, opening RocksDB and reading the image 620 ms; after a kill 12 us for each record ' +
  'behind the image.';

const VAST_START =
  'The times that follow are of the first round. ' +
  'A start reads the image of the index, 1 GB, at 0.2 us a key, into 4.6 GB of new memory. After the kill it also reads the 6 ' +
  'million records behind the image, at 11 us each. Kept: a stop gives up an image that many writes have outdated and makes a new ' +
  'one, which takes it 60 s (before, the member did not serve within 180 s); the hash table, 0.7 us a key, is filled while the ' +
  'member serves. Not tried: reading the image in several threads, images of the changes alone.';

const MAINTENANCE =
  'Each program is offered half of its own highest rate, ours 20 000 to 26 000 a second, so the ratio is not one of equal loads. ' +
  'The seconds are a queue in the load generator. In four of the rounds our count of requests was read once a second. In three of ' +
  'these the queue was longest (1.6 to 5.9 s) while a learner on the same two processors took over the data, and the event loop ' +
  'got 70 % of one; the other tasks began queues of up to 1.6 s. In the remaining one it had 10 s then, and grew to 45 s during ' +
  'the compaction that followed. Kept: a leader sends a backlog in steps and does not copy its log at each answer (a turn took ' +
  '0.3 s); a snapshot is read 256 KiB at a time (50 s before, 26 after); a compaction takes slices of up to 8 ms instead of 2 ' +
  'while writes are ahead of it. What the longer slices cost, in one compaction of about 1.4 M records: at half load no queue ' +
  'forms with either build (worst answer 150 and 158 ms before, 167 and 182 after); at full load the member serves 68 % of its ' +
  'highest rate instead of 85 %, and the compaction ends after 44 s instead of outlasting the load of 60 s (one pair). That is ' +
  'more than half, so at this size the slices alone make no queue grow. Not taken: resting while the learner imports, which would ' +
  'slow every join. Not tried: compaction, hash and defragmentation in a thread. They share the event loop with the requests, and ' +
  "take several times as long as etcd's, the hash and the defragmentation tens of times.";

export const KNOWN_LIMITS: ReadonlyMap<string, string> = new Map([
  ['soak: disk, last eighth to second', SOAK_DISK],
  ['soak: longest stall', SOAK],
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
    "About half of the profile is RocksDB's scan on the event loop, a fifth is writes, under a tenth garbage collection. Reading in " +
      'threads was tried for lists, and left the time of a record as it was.',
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
      '35 and 85 ms, now 31 and 35. Tried in vain: rests three times as long, smaller messages and slices. With 1 GiB the join takes 39 s, eight to ' +
      "ten times as long as etcd's, and p99 during it is lower than etcd's.",
  ],
  ["an API server's transactions, 1 member", API_SERVER],
  ["an API server's transactions at 80 000/s: p99.9", API_SERVER],
  ['put rate, plain to TLS', TLS],
  ['range rate, plain to TLS', TLS],
  ['1 M keys: restart', START],
  ['1 M keys: restart after kill -9', START],
  [
    'restore of a base and ten minutes of log, until the member serves',
    'Medians of five rounds were 184 and 104 s, on hosts where a base and its verification took 54 and 36 s. Kept between ' +
      'the two: the restored database is hashed while a thread saves it. Not tried: writing it once instead of twice.',
  ],
  ['100 M keys: restart', VAST_START],
  ['100 M keys: restart after kill -9', VAST_START],
  ['RangeStream of 1 GiB: first chunk', RANGE_STREAM],
  ['put, one client, 3 members: p99 after a change of load', LONE_WRITER],
  [
    'put rate, authentication disabled to enabled',
    'The check of permissions is 0.7 % of the profile. In vain: leaving out the expiry of a token and its second lookup altogether ' +
      '(16.4 to 15.8 us of the event loop, in five pairs; a put without a token differed as much). The rounds differ by more than ' +
      'the target is missed.',
  ],
  [
    'puts as JSON a second',
    'A put takes the event loop 38 us, and 30 000 a second leave it 33. HTTP/1.1 has one request on a connection at a time, so each ' +
      'has a read and a write of its own: the kernel is 35 % of the profile, V8 and Node.js 31 %, and no function of ours has over ' +
      '2 %. Tried and not taken: no timer for idle connections, and heads compared as bytes. Together they saved 8 % in five pairs, ' +
      'where untouched code differed by 3 %; idle connections must end.',
  ],
  [
    '1 M idle watchers: put rate',
    'Looking a key up among a million watchers is 4 % of a put, and faults of new pages are 7 %. Tried and not taken: a filter of ' +
      '1 MB in front of the table (17.3 to 16.4 us of the event loop, in five pairs where untouched code differed by 3 %). The ' +
      'rounds differ by more than the target is missed.',
  ],
  [
    'stalled watchers: memory growth',
    'The figure includes the million puts that the watchers miss: without any watcher they make a member grow by 269 MB. Kept: the ' +
      'parts of a stream that are sent are let go at once.',
  ],
  [
    '10 M keys: memory per key',
    '46 bytes are the key, its row and its place in the tree, 13 the hash table (10 to 20, by how full it is); the rest is what the ' +
      'process grows by whatever the number of keys. Kept: shared prefixes and revisions of four bytes (half the memory), a hash table ' +
      'that is filled to 13 of 16 places.',
  ],
  ['maintenance at half load: p99.9', MAINTENANCE],
  ['maintenance at half load: worst answer', MAINTENANCE],
]);
