// The tables of `etcdctl top` rank over all members, and their notes keep a row from misleading.
import { expect, it } from 'vitest';
import { jsonText } from '../../ctl/print/go-json.ts';
import { clientsPrinter, historyPrinter, prefixSizesPrinter } from '../../ctl/print/top.ts';
import {
  createClientLoad,
  createClientsResponse,
  createHistoryResponse,
  createHistorySize,
} from '../../lib/proto/gen/top.ts';

function count(endpoint: string, bytes: Record<string, number>, user = '') {
  const clients = Object.entries(bytes).map(([address, sentBytes]) =>
    createClientLoad({ address, user, sentBytes }),
  );
  const sentBytes = Object.values(bytes).reduce((a, b) => a + b);
  return { endpoint, ...createClientsResponse({ clients, sentBytes }) };
}

it('ranks a client by its sum over the members', () => {
  const counts = [count('a', { one: 40, spread: 30 }), count('b', { spread: 35 })];
  const { rows } = clientsPrinter('bytes').table(counts);
  const names = rows.map((row) => row.slice(0, 2).join(' '));
  expect(names).toEqual(['b spread', 'a spread', 'a one', 'a total', 'b total']);
});

it('says when no row stands out', () => {
  const { notes } = clientsPrinter('bytes');
  expect(notes([count('a', { a: 2, b: 2, c: 2, d: 2, e: 2 })])).toContain('the first has 20%');
  expect(notes([count('a', { a: 0 })])).toContain('nothing to rank by');
  expect(notes([count('a', { a: 8, b: 2 })])).toBe('');
});

it("says when the clients do not explain most of a busy member's processor time", () => {
  const notes = (...members: [timeMs: number, processorMs: number][]) =>
    clientsPrinter('time', 5000).notes(
      members.map(([timeMs, processorMs], i) => ({
        endpoint: `m${i}`,
        ...createClientsResponse({ timeUs: 1000 * timeMs, processorUs: 1000 * processorMs }),
      })),
    );
  expect(notes([20, 200], [5, 4000])).toMatch(/^[^\n]*m1 used 4000 ms .* explain 5 ms.\n$/);
  expect(notes([3000, 4000], [0, 2000])).toBe('');
  // A flood of puts.
  expect(notes([387, 917])).toBe('');
});

it('divides the size of the database', () => {
  const row = (name: string) => createHistorySize({ name: Buffer.from(name), historyBytes: 1000 });
  const history = createHistoryResponse({
    prefixes: [row('/r/')],
    sizeBytes: 2000,
    historyBytes: 1000,
    database: { sizeBytes: 20_000, inUseBytes: 12_000, leases: 100, leaseBytes: 5000 },
  });
  expect(historyPrinter(false, 'bytes').notes(history)).toBe(
    'The database has 20 kB: free space 8.0 kB, 100 leases 5.0 kB, overhead 4.0 kB, ' +
      'current values 2.0 kB, history 1.0 kB.\n',
  );
});

it.each([
  ['top prefixes', prefixSizesPrinter, 0],
  ['top history', (descends) => historyPrinter(descends, 'bytes'), 1],
  ['top history by revisions', (descends) => historyPrinter(descends, 'revisions'), 1],
])('%s shows the parts of a prefix, except with --depth', (_, printer, column) => {
  const sums = (bytes: number) => ({
    sizeBytes: bytes,
    historyBytes: bytes,
    revisions: bytes / 100,
    keyCount: 1,
  });
  const rows = (sizes: Record<string, number>) =>
    Object.entries(sizes).map(([text, bytes]) => {
      const name = Buffer.from(text);
      return { name, prefix: name, ...sums(bytes) };
    });
  const answer = createHistoryResponse({
    prefixes: rows({ '/r/': 9000, '/z/': 1000 }),
    expanded: rows({ '/r/jobs/': 8000, '/z/': 1000, '/r/pods/': 1000 }),
    ...sums(10_000),
  });
  const names = (descends: boolean, shown = answer) =>
    printer(descends)
      .table(shown)
      .rows.slice(0, -1)
      .map((row) => row[column]);
  expect(names(true)).toEqual(['"/r/jobs/"', '"/z/"', '"/r/pods/"']);
  expect(names(false)).toEqual(['"/r/"', '"/z/"']);
  expect(names(true, { ...answer, expanded: [] })).toEqual(names(false));
  expect(printer(true).notes(answer)).toBe('');
  const even = { ...answer, expanded: rows({ '/r/jobs/': 2000, '/r/pods/': 2000 }) };
  expect(printer(true).notes(even)).toMatch(/^No row stands out/);
});

it('escapes in JSON what a terminal would act on', () => {
  const user = '\u009b2J\u202e\x7f\u2066';
  const text = jsonText(clientsPrinter('bytes').json([count('a', { a: 1 }, user)], false));
  expect(text).toMatch(/^[ -~]*$/);
  expect(JSON.parse(text)[0].clients[0].user).toBe(user);
});
