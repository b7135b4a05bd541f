// Goal: people hear that the log is not archived, once, and are not disturbed otherwise. Method: a
// cluster of the simulator at rest, whose leader tells one thing after the other. A failure means
// an archive that has ended unnoticed, or alerts about one that is well.

import { expect, it } from 'vitest';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { formatTime } from '../../../operator/api/time.ts';
import { drawCluster } from '../../../operator/kubectl/tree.ts';
import { parseArchiveFigures } from '../../../operator/member/archive-figures.ts';
import type { Observed, ObservedArchive } from '../../../operator/model/observed.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { createArchiveMetrics } from '../../../server/archive/metrics.ts';
import { settle } from '../../operator-sim/history.ts';
import { RestoringWorld } from '../../operator-sim/restoring-world.ts';
import { World } from '../../operator-sim/world.ts';
import { newKeyPair } from '../../support/age-keys.ts';

const GOOD = { lagMs: 4_000, baseMs: 60_000, verifiedMs: 60_000, isVerifyFailing: false };
const EMPTY = { ...GOOD, baseMs: 0, verifiedMs: 0 };

/** A cluster that has been told `before`, and is then told `archive`: reason, status and events. */
class Teller {
  readonly world: World;
  #seen: Observed;

  constructor(verify: boolean = true, more: object = {}) {
    this.world = new World(
      { replicas: 1, version: '3.7.0', archive: { s3: { bucket: 'logs' }, verify, ...more } },
      new Prng(1),
    );
    settle(this.world, []);
    const seen = this.world.observe(0);
    if (seen === undefined) throw new Error('there is no cluster');
    this.#seen = seen;
  }

  get bases(): unknown {
    return this.#seen.cluster.status?.archive;
  }

  get message(): string | undefined {
    return findCondition(this.#seen.cluster.status?.conditions, 'Archived')?.message;
  }

  get drawing(): string {
    return drawCluster(this.#seen.cluster, new Map(), []);
  }

  tell(figures: ObservedArchive['figures'] | 'silent'): readonly string[] {
    const { archive: _, ...rest } = this.#seen;
    const member = rest.members[0]?.metadata.name ?? '';
    const observed = figures === 'silent' ? rest : { ...rest, archive: { member, figures } };
    const { status, actions } = plan(observed, this.world.nowMs);
    this.#seen = { ...observed, cluster: { ...observed.cluster, status } };
    const { reason = '', status: is = '' } = findCondition(status.conditions, 'Archived') ?? {};
    return [reason, is, ...actions.map(({ event }) => event.reason)];
  }
}

it('tells of an archive that falls behind, and of its return', () => {
  const cluster = new Teller();
  expect(cluster.tell('silent')).toEqual(['ArchivePending', 'Unknown']);
  expect(cluster.tell(EMPTY)).toEqual(['ArchivePending', 'Unknown']);
  expect(cluster.tell(GOOD)).toEqual(['LogArchived', 'True', 'BaseVerified']);
  expect(cluster.tell('silent')).toEqual(['LogArchived', 'True']);
  const late = { ...GOOD, lagMs: 100_000 };
  expect(cluster.tell(late)).toEqual(['ArchiveBehind', 'False', 'ArchiveBehind']);
  expect(cluster.tell(late)).toEqual(['ArchiveBehind', 'False']);
  expect(cluster.tell('silent')).toEqual(['ArchiveBehind', 'False']);
  expect(cluster.tell(GOOD)).toEqual(['LogArchived', 'True', 'ArchiveCaughtUp']);
});

it('does not vouch for an archive of which it has not heard for half a minute', () => {
  const cluster = new Teller();
  cluster.tell(GOOD);
  const later = (figures: Parameters<Teller['tell']>[0]) => {
    cluster.world.pass(20_000);
    return cluster.tell(figures)[1];
  };
  const told = [
    GOOD,
    'silent',
    'silent',
    GOOD,
    'silent',
    'silent',
    'silent',
    'silent',
    GOOD,
  ] as const;
  expect(told.map(later).join(' ')).toBe('True True True True True True Unknown Unknown True');
});

it('reports each verified base, and one that fails', () => {
  const cluster = new Teller();
  expect(cluster.tell({ ...GOOD, verifiedMs: 0 })).toEqual(['ArchivePending', 'Unknown']);
  expect(cluster.tell(GOOD)).toEqual(['LogArchived', 'True', 'BaseVerified']);
  const next = { ...GOOD, baseMs: 120_000 };
  expect(cluster.tell(next)).toEqual(['LogArchived', 'True']);
  const failing = { ...next, isVerifyFailing: true };
  expect(cluster.tell(failing)).toEqual(['BaseNotVerified', 'False', 'BaseNotVerified']);
  expect(cluster.tell('silent')).toEqual(['BaseNotVerified', 'False']);
  expect(cluster.bases).toEqual({
    lastBaseTime: '1970-01-01T00:02:00Z',
    lastVerifiedBaseTime: '1970-01-01T00:01:00Z',
    unreportedSince: formatTime(cluster.world.nowMs),
  });
  expect(cluster.tell({ ...next, verifiedMs: 120_000 })).toEqual([
    'LogArchived',
    'True',
    'BaseVerified',
  ]);
});

const RANGES = [
  { fromMs: 1_200, untilMs: 9_900 },
  // No whole second is in it.
  { fromMs: 20_100, untilMs: 20_900 },
  { fromMs: 30_000, untilMs: 70_500 },
];
const at = (seconds: number): string => formatTime(seconds * 1000);

it('shows the ranges that can be restored, and the gaps', () => {
  const cluster = new Teller();
  cluster.tell({ ...GOOD, ranges: RANGES });
  const message = `restorable: ${at(2)} to ${at(9)}, then a gap, ${at(30)} to the latest write`;
  expect(cluster.message).toBe(message);
  expect(cluster.drawing).toContain(
    `restorable  ${at(2)} to ${at(9)}\n!   gap         ${at(9)} to ${at(30)}\n    restorable  ${at(30)} to the latest write`,
  );
  // A new leader that has not listed the archive yet.
  cluster.tell(GOOD);
  expect(cluster.message).toBe(message);
  const broken = { ...GOOD, ranges: RANGES, isEndMissing: true };
  expect(cluster.tell(broken)).toEqual(['ArchiveIncomplete', 'False', 'ArchiveIncomplete']);
  expect(cluster.message).toContain(`${at(30)} to ${at(70)}`);
});

it.each([[{ ranges: RANGES }], [{}]])(
  'ends the last range of an archive that is behind',
  (told) => {
    const cluster = new Teller();
    cluster.tell({ ...GOOD, ranges: RANGES });
    cluster.tell({ ...GOOD, ...told, lagMs: 100_000 });
    const until = 'ranges' in told ? at(70) : formatTime(cluster.world.nowMs - 100_000);
    expect(cluster.bases).toMatchObject({ restorable: [{}, { from: at(30), until }] });
  },
);

it('reads the ranges as a member prints them', () => {
  const registry = new MetricRegistry();
  const metrics = createArchiveMetrics(registry);
  const ranges = RANGES.map((each) => ({ ...each, untilMs: each.untilMs + 1_798_139_340_001 }));
  metrics.showRanges([{ fromMs: 0, untilMs: 1 }, ...ranges]);
  metrics.showRanges(ranges);
  expect(parseArchiveFigures(registry.print())).toMatchObject({ ranges, isEndMissing: false });
});

it('waits for no verification that is switched off', () => {
  expect(new Teller(false).tell({ ...GOOD, verifiedMs: 0 })).toEqual(['LogArchived', 'True']);
});

it("says that etcd's own image writes none", () => {
  expect(new Teller().tell(undefined)).toEqual(['ArchiveNotSupported', 'False']);
});

it('reads the metrics of a member', () => {
  const lines = ['# TYPE x gauge', 'etcd_archive_lag_seconds 1.5'];
  const based = [
    ...lines,
    'etcd_archive_base_timestamp_seconds 1798139340',
    'etcd_archive_verified_base_timestamp_seconds 1.7e+09',
    'etcd_archive_verification_failing 1',
  ];
  expect(parseArchiveFigures(based.join('\n'))).toEqual({
    lagMs: 1_500,
    baseMs: 1_798_139_340_000,
    verifiedMs: 1_700_000_000_000,
    isVerifyFailing: true,
  });
  expect(parseArchiveFigures(lines.join('\n'))).toEqual({ ...EMPTY, lagMs: 1_500 });
  expect(parseArchiveFigures('etcd_server_has_leader 1')).toBeUndefined();
});

it('reports refused keys before the archive is far behind', () => {
  const figures = parseArchiveFigures('etcd_archive_lag_seconds 6\netcd_archive_access_denied 1');
  const cluster = new Teller();
  expect(cluster.tell(figures)).toEqual(['ArchiveBehind', 'False', 'ArchiveBehind']);
  expect(cluster.message).toContain('is denied access');
});

it('keeps the times from before a restore in place, while the archive stays where it is', () => {
  const world = new RestoringWorld(new Prng(1), false);
  const archiveIn = (bucket: string) => {
    world.api.editSpec((spec) => ({ ...spec, archive: { s3: { bucket } } }));
    settle(world, []);
  };
  const bornMs = new Map<unknown, number>();
  const observe = world.observe.bind(world);
  world.observe = (age) => {
    const [seen, { clusterID }] = [observe(age), world.status];
    if (seen === undefined || clusterID === undefined) return seen;
    const fromMs = bornMs.get(clusterID) ?? world.nowMs;
    bornMs.set(clusterID, fromMs);
    const figures = { ...GOOD, ranges: [{ fromMs, untilMs: world.nowMs }] };
    return { ...seen, archive: { member: 'm', figures } };
  };
  archiveIn('logs');
  const from = world.status.archive?.restorable?.[0]?.from;
  world.request();
  settle(world, []);
  const closed = { from, until: expect.any(String) };
  expect(world.status.archive?.restorable).toEqual([closed, { from: expect.any(String) }]);
  expect(findCondition(world.status.conditions, 'Archived')?.message).toContain(`${from} to`);
  archiveIn('elsewhere');
  expect(world.status.archive?.restorable).toHaveLength(1);
});

it('shows the keys that restores need, a missing one, and a leader that does not encrypt', async () => {
  const recipients = [(await newKeyPair()).recipient];
  const cluster = new Teller(true, { encryption: { recipients } });
  expect(cluster.tell(GOOD).slice(0, 2)).toEqual(['ArchiveNotSupported', 'False']);
  const registry = new MetricRegistry();
  const metrics = createArchiveMetrics(registry);
  const tell = () => cluster.tell(parseArchiveFigures(registry.print()))[0];
  metrics.isEncrypted.set(1);
  metrics.baseSeconds.set(60);
  metrics.showRanges([{ fromMs: 0, untilMs: 90_000 }]);
  metrics.showKeys([
    { recipients: [], untilMs: 60_500 },
    { recipients, untilMs: Infinity },
  ]);
  expect([tell(), cluster.message]).toEqual([
    'LogArchived',
    expect.stringContaining('not verified'),
  ]);
  cluster.tell('silent');
  expect(cluster.bases).toHaveProperty('keys', [
    { recipients: [], until: formatTime(61_000) },
    { recipients },
  ]);
  expect(cluster.drawing).toContain(`${recipients[0]} until the latest write`);
  metrics.isKeyMissing.set(1);
  expect([tell(), cluster.message]).toEqual([
    'BaseNotVerified',
    expect.stringContaining('missing or wrong'),
  ]);
});
