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

it('ranks a client by its sum over the members, and shows no time for 0.6.0', () => {
  const counts = [count('a', { one: 40, spread: 30 }), count('b', { spread: 35 })];
  const { rows } = clientsPrinter('bytes').table(counts);
  const names = rows.map((row) => row.slice(0, 2).join(' '));
  expect(names).toEqual(['b spread', 'a spread', 'a one', 'a total', 'b total']);
  expect(rows[0].slice(-2)).toEqual(['-', '-']);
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

it('divides the size of the database, and expands only without --depth', () => {
  const row = (name: string) => createHistorySize({ name: Buffer.from(name), historyBytes: 1000 });
  const history = createHistoryResponse({
    prefixes: [row('/r/')],
    expanded: [row('/r/jobs/')],
    sizeBytes: 2000,
    historyBytes: 1000,
    database: { sizeBytes: 20_000, inUseBytes: 12_000, leases: 100, leaseBytes: 5000 },
  });
  expect(historyPrinter(true, 'bytes').notes(history)).toBe(
    'The database has 20 kB: free space 8.0 kB, 100 leases 5.0 kB, overhead 4.0 kB, ' +
      'current values 2.0 kB, history 1.0 kB.\n',
  );
  expect(historyPrinter(true, 'bytes').table(history).rows[0][1]).toBe('"/r/jobs/"');
  expect(historyPrinter(false, 'bytes').table(history).rows[0][1]).toBe('"/r/"');
});

it('keeps the row of an expanded prefix, after its subgroups', () => {
  const rows = (...names: string[]) =>
    names
      .map((text) => Buffer.from(text))
      .map((name) => ({ ...createHistorySize({ name }), prefix: name }));
  const answer = createHistoryResponse({
    prefixes: rows('/r/', '/z/'),
    expanded: rows('/r/jobs/', '/z/'),
  });
  const names = ['"/r/jobs/"', '"/z/"', '"/r/"'];
  expect(
    historyPrinter(true, 'bytes')
      .table(answer)
      .rows.map((row) => row[1]),
  ).toEqual([...names, '']);
  expect(
    prefixSizesPrinter(true)
      .table(answer)
      .rows.map((row) => row[0]),
  ).toEqual([...names, 'total']);
});

it('escapes in JSON what a terminal would act on', () => {
  const user = '\u009b2J\u202e\x7f\u2066';
  const text = jsonText(clientsPrinter('bytes').json([count('a', { a: 1 }, user)], false));
  expect(text).toMatch(/^[ -~]*$/);
  expect(JSON.parse(text)[0].clients[0].user).toBe(user);
});
