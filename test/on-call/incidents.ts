// The table of incidents: what a culprit does, and what docs/diagnose.md must then show.

import { delay, until } from '../support/until.ts';
import { compact, type Party, ROOT_PASSWORD, type Site } from './site.ts';
import { SORTED, type Workload } from './workload.ts';

/** By section of the manual. The texts are patterns for the first row. */
interface Expected {
  readonly database?: { readonly part: string; readonly row?: string; readonly key?: string };
  /** The culprit's address must also be first. */
  readonly load?: { readonly key?: string };
  readonly trace?: string;
  readonly memory?: 'watchers' | 'leases' | 'connections';
}

export interface Incident {
  /** `busyKey` is written often by the innocent client. */
  stage(culprit: Party, site: Site, busyKey: string, innocent: Workload): Promise<void>;
  expected(culprit: Party): Expected;
  /** It goes on after `stage`, so earlier traces are not from its time. */
  readonly lasts?: boolean;
  /** Authentication is on while it lasts. */
  readonly needsAuth?: boolean;
  /** A learner serves it, if there is one. */
  readonly readsOnly?: boolean;
  /** A proxy shares its own watcher or connection, so the members have no such incident. */
  readonly isSharedByProxy?: boolean;
}

const times = (count: number, act: (i: number) => Promise<unknown>) =>
  Promise.all(Array.from({ length: count }, (_, i) => act(i)));

export const INCIDENTS: Readonly<Record<string, Incident>> = {
  'rewritten-key': {
    async stage({ load, prefix }) {
      for (let i = 0; i < 100; i++) await load.put(`${prefix}state`, 100_000);
    },
    expected: ({ prefix }) => ({
      database: {
        part: 'history',
        row: `"${prefix}" .* 9\\.9 MB`,
        key: `"${prefix}state" .* 99 .* 9.9 MB`,
      },
    }),
  },
  jobs: {
    async stage({ load, prefix }, _, busyKey) {
      await times(40, () => load.put(busyKey, 500));
      await load.fill(`${prefix}batch/report-`, 1000, 5000);
      await load.delete(prefix);
    },
    expected: ({ prefix }) => ({ database: { part: 'history', row: `"${prefix}batch/"` } }),
  },
  'large-values': {
    stage: ({ load, prefix }) => load.fill(prefix, 1000, 5000),
    expected: ({ prefix }) => ({ database: { part: 'current values', row: `"${prefix}"` } }),
  },
  'compacted-values': {
    async stage({ load, prefix }, { asked, serving }) {
      await load.fill(prefix, 1000, 5000);
      await load.delete(prefix);
      await compact(asked);
      await until('the compaction', async () => (await serving.status()).dbSizeInUse < 2_000_000);
    },
    expected: () => ({ database: { part: 'free space' } }),
  },
  lists: {
    async stage({ load, prefix }) {
      await load.fill(prefix, 1000, 1000);
      load.repeat(50, () => load.list(prefix));
    },
    expected: ({ prefix }) => ({ load: { key: `"${prefix}"` } }),
  },
  sorts: {
    lasts: true,
    readsOnly: true,
    async stage({ load, reader, prefix }) {
      await load.fill(prefix, 40_000, 500);
      // Another limit each time, since a proxy would answer from its cache.
      let limit = 0;
      reader.repeat(200, () => times(4, () => reader.list(prefix, { ...SORTED, limit: ++limit })));
    },
    expected: ({ prefix }) => ({
      load: { key: `"${prefix}"` },
      trace: `range_begin:${prefix};.*"remote":"ADDRESS:`,
    }),
  },
  'many-small-keys': {
    async stage({ load, prefix }) {
      let count = 0;
      load.repeat(5, () => times(30, () => load.put(`${prefix}session${++count}`)));
    },
    expected: ({ prefix }) => ({ load: { key: `"${prefix}"\\*` } }),
  },
  transactions: {
    async stage({ load, prefix }) {
      // Several at once, or slow commits would reduce this load to that of the innocent client.
      load.repeat(80, () => times(4, () => load.fill(prefix, 100, 1000)));
    },
    expected: ({ prefix }) => ({ load: { key: `"${prefix}"\\*` } }),
  },
  'many-events': {
    isSharedByProxy: true,
    async stage({ load }, _, busyKey) {
      load.watch(busyKey, 2000).resume();
    },
    expected: () => ({ load: {} }),
  },
  'watch-from-old-revisions': {
    async stage({ load, prefix }, { asked }) {
      const { header } = await asked.client.kv.get(prefix);
      await load.fill('/registry/events/', 20_000, 100);
      load.repeat(0, async () => {
        const stream = load.watch(`${prefix}quiet`, 1, header.revision).resume();
        await delay(200);
        stream.destroy();
      });
    },
    expected: () => ({ load: {} }),
  },
  'lease-lists': {
    async stage({ load }, _site, _key, innocent) {
      for (let i = 0; i < 20; i++) await times(500, () => innocent.grant(86_400));
      innocent.repeat(20, () => innocent.list('/registry/', { limit: 100 }));
      load.repeat(20, () => load.listLeases());
    },
    expected: () => ({ load: {} }),
  },
  hashes: {
    async stage({ load, prefix }) {
      await load.fill(prefix, 20_000, 500);
      load.repeat(100, () => load.hash());
    },
    expected: () => ({ load: {} }),
  },
  logins: {
    needsAuth: true,
    async stage({ load }) {
      load.repeat(0, () => load.logIn('root', ROOT_PASSWORD));
    },
    expected: () => ({ load: {} }),
  },
  'range-deletion': {
    async stage({ load, prefix }) {
      await load.fill(prefix, 100_000, 1);
      await load.delete(prefix);
    },
    expected: ({ prefix }) => ({ trace: `"delete_range".*key:${prefix};.*"remote":"ADDRESS:` }),
  },
  revocation: {
    async stage({ load, prefix }) {
      await load.grant(3600, 0x77n);
      await load.fill(prefix, 60_000, 1, 0x77n);
      await load.revoke(0x77n);
    },
    expected: ({ prefix }) => ({
      trace: `"lease_revoke".*lease:0+77; key:${prefix}0;.*deleted:60000;.*"remote":"ADDRESS:`,
    }),
  },
  expiry: {
    async stage({ load, prefix }, { asked: { client } }) {
      await load.grant(5, 0x78n);
      const filled = load.fill(prefix, 60_000, 1, 0x78n).then(() => true);
      while (!(await Promise.race([filled, delay(500)]))) await client.leases.keepAliveOnce(0x78n);
    },
    expected: ({ prefix }) => ({
      trace: `"lease_revoke".*lease:0+78; key:${prefix}0;.*"remote":""`,
    }),
  },
  'slow-disk': {
    lasts: true,
    async stage({ load, prefix }, { serving }) {
      serving.disk.slowSyncs(300);
      load.repeat(50, () => load.put(`${prefix}state`));
    },
    expected: () => ({ trace: '"longest":"disk".*"work_ms":0' }),
  },
  'leaked-watchers': {
    isSharedByProxy: true,
    async stage({ load, prefix }, { serving, proxy }) {
      // The keys are larger than the watchers, but do not grow.
      await load.fill(prefix, 30_000, 1);
      load.watch(`${prefix}state`, 1000).resume();
      await until('the watchers', async () =>
        (proxy ? /watcher_total 1\n/ : /watcher_total 1000/).test(
          await serving.whenProbed('/metrics', 200),
        ),
      );
      load.repeat(250, async () => load.watch(`${prefix}state`, 100).resume());
    },
    expected: () => ({ memory: 'watchers' }),
  },
  'leaked-connections': {
    isSharedByProxy: true,
    async stage({ load, prefix }) {
      load.repeat(100, () => times(5, () => load.connect().list(prefix)));
    },
    expected: () => ({ memory: 'connections' }),
  },
  'leases-beside-short-ones': {
    async stage({ load }, _, __, innocent) {
      innocent.repeat(50, () => times(15, () => innocent.grant(2)));
      // Until the short ones expire as fast as they come.
      await delay(3000);
      load.repeat(50, () => times(8, () => load.grant(86_400)));
    },
    expected: () => ({ memory: 'leases' }),
  },
  'leaked-leases': {
    async stage({ load }) {
      for (let i = 0; i < 30; i++) await times(500, () => load.grant(86_400));
      load.repeat(50, () => times(8, () => load.grant(86_400)));
    },
    expected: () => ({ database: { part: '\\d+ leases' }, memory: 'leases' }),
  },
};
