// Goal: backups are made when they are due, one at a time, and tried again when they fail; what a
// schedule keeps is what its numbers say, and it deletes nothing that is not its own. Method: the
// planner in a small world of Pods that succeed, fail and vanish, with the clock put forward, and
// properties over random times. A failure means a backup that is missing when it is needed.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { EtcdBackup, EtcdBackupSchedule } from '../../../operator/api/etcd-backup.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import type { Pod } from '../../../operator/api/kube-objects.ts';
import { LABEL_SCHEDULE_UID } from '../../../operator/api/labels.ts';
import { formatTime, parseTime } from '../../../operator/api/time.ts';
import { readTimetable } from '../../../operator/controller/timetable.ts';
import type { BackupAct, BackupStep } from '../../../operator/model/backups.ts';
import { planBackups } from '../../../operator/reconcile/backups/plan.ts';
import { keptTimes } from '../../../operator/reconcile/backups/retention.ts';

const START_MS = Date.UTC(2026, 0, 1);
const HOUR_MS = 3_600_000;
const BUCKET = { volume: { claimName: 'backups' } };
const REPORT = {
  name: 'x.db',
  sizeBytes: 1,
  sha256: 'a'.repeat(64),
  revision: 5,
  raftIndex: 9,
  hash: 7,
  clusterID: 'ab',
  endpoint: 'http://main-b.main-peers.default.svc:2379',
  version: '3.7.1',
};

/** The API server, kubelet and controller, as far as backups go. */
class World {
  nowMs: number = START_MS;
  readonly backups: Map<string, EtcdBackup> = new Map();
  schedules: EtcdBackupSchedule[] = [];
  pods: Pod[] = [];
  readonly events: string[] = [];
  readonly deletedFiles: string[] = [];
  cluster: EtcdCluster | undefined = {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: { name: 'main', uid: 'c' },
    spec: {},
    status: {
      endpoints: [REPORT.endpoint],
      conditions: [
        { type: 'Available', status: 'True', reason: '', message: '', lastTransitionTime: '' },
      ],
    },
  };

  removeCluster(): void {
    this.cluster = undefined;
  }

  addBackup(name: string, spec: Partial<EtcdBackup['spec']> = {}): void {
    this.#put({
      apiVersion: 'etcd-ts.io/v1alpha1',
      kind: 'EtcdBackup',
      metadata: { name },
      spec: { clusterName: 'main', bucket: BUCKET, ...spec },
    });
  }

  addSchedule(spec: Partial<EtcdBackupSchedule['spec']>): void {
    this.schedules.push({
      apiVersion: 'etcd-ts.io/v1alpha1',
      kind: 'EtcdBackupSchedule',
      metadata: { name: 'hourly', uid: 's', creationTimestamp: formatTime(this.nowMs) },
      spec: { schedule: '0 * * * *', backup: { clusterName: 'main', bucket: BUCKET }, ...spec },
    });
  }

  #put(backup: EtcdBackup): void {
    const { name } = backup.metadata;
    const made = { uid: `uid-${name}`, creationTimestamp: formatTime(this.nowMs) };
    this.backups.set(name, { ...backup, metadata: { ...made, ...backup.metadata } });
  }

  /** `isCutShort`: the operator dies between the acts of a step and its status. */
  round(isCutShort: boolean = false): void {
    const timetables = new Map(
      this.schedules.map((each) => [each.metadata.uid ?? '', readTimetable(each, this.nowMs)]),
    );
    const { cluster, backups, schedules, pods } = this;
    const observed = {
      ...(cluster === undefined ? {} : { cluster }),
      backups: [...backups.values()],
      schedules,
      pods,
      timetables,
      agentImage: 'agent',
    };
    for (const step of planBackups(observed, this.nowMs).steps) {
      for (const act of step.acts) this.#perform(act);
      if (isCutShort) return;
      this.#write(step);
    }
    const running = this.pods.filter(({ status }) => status?.phase === 'Running');
    const saving = running.filter(({ metadata }) => !metadata.name.includes('delete'));
    expect(saving.length).toBeLessThanOrEqual(1 + this.#deleting());
  }

  #deleting(): number {
    return [...this.backups.values()].filter(({ status }) => status?.phase === 'Deleting').length;
  }

  #write({ changed, events }: BackupStep): void {
    if (changed?.kind === 'EtcdBackup') this.backups.set(changed.metadata.name, changed);
    if (changed?.kind === 'EtcdBackupSchedule') this.schedules = [changed];
    for (const { reason } of events) this.events.push(reason);
  }

  #perform(act: BackupAct): void {
    switch (act.kind) {
      case 'createBackup':
        if (!this.backups.has(act.backup.metadata.name)) this.#put(act.backup);
        return;
      case 'createAgent': {
        if (this.pods.some(({ metadata }) => metadata.name === act.pod.metadata.name)) return;
        const metadata = { ...act.pod.metadata, creationTimestamp: formatTime(this.nowMs) };
        const status = { phase: 'Running', ready: true } as const;
        // A Pod of a member has more; the planner of backups reads what is here.
        this.pods.push({ ...act.pod, metadata, status } as unknown as Pod);
        return;
      }
      case 'deleteAgent':
        this.pods = this.pods.filter(({ metadata }) => metadata.name !== act.name);
        return;
      case 'deleteBackup':
        this.backups.delete(act.name);
        this.deletedFiles.push(act.name);
        this.pods = this.pods.filter(
          ({ metadata }) => metadata.ownerReferences?.[0]?.uid !== act.uid,
        );
    }
  }

  end(phase: 'Succeeded' | 'Failed', report: string = JSON.stringify(REPORT)): void {
    this.pods = this.pods.map((pod) =>
      pod.status?.phase === 'Running' ? { ...pod, status: { phase, ready: false, report } } : pod,
    );
  }

  phaseOf(name: string): string | undefined {
    return this.backups.get(name)?.status?.phase;
  }

  reasonOf(name: string): string | undefined {
    return this.backups.get(name)?.status?.conditions?.[0]?.reason;
  }
}

describe('an EtcdBackup', () => {
  it('is stored, and says what it is', () => {
    const world = new World();
    world.addBackup('one');
    world.round();
    expect(world.phaseOf('one')).toBe('Running');
    world.end('Succeeded');
    world.round();
    expect(world.backups.get('one')?.status).toMatchObject({
      phase: 'Succeeded',
      revision: 5,
      member: 'main-b',
      file: 'x.db',
      conditions: [
        { type: 'Complete', status: 'True', reason: 'Stored' },
        { type: 'Ready', status: 'True', reason: 'Stored' },
      ],
    });
    expect(world.pods).toEqual([]);
    expect(world.events).toEqual(['BackupStarted', 'BackupStored']);
  });

  it('tells Helm and Flux that it has failed, also if an earlier release ended it', () => {
    const world = new World();
    const told = () =>
      world.backups.get('one')?.status?.conditions?.map(({ type, status }) => `${type}=${status}`);
    world.addBackup('one', { attempts: 1 });
    world.round();
    expect(told()).toEqual(['Complete=False', 'Ready=False']);
    world.end('Failed', 'no such bucket');
    world.round();
    expect(told()).toEqual(['Complete=False', 'Ready=False', 'Stalled=True']);
    for (const [name, { status, ...backup }] of world.backups) {
      const conditions = status?.conditions?.slice(0, 1) ?? [];
      world.backups.set(name, { ...backup, status: { ...status, conditions } });
    }
    world.round();
    expect(told()).toEqual(['Complete=False', 'Ready=False', 'Stalled=True']);
  });

  it('is tried again, later each time, and given up in the end', () => {
    const world = new World();
    world.addBackup('one', { attempts: 2 });
    world.round();
    world.end('Failed', 'no route to host');
    world.round();
    expect(world.reasonOf('one')).toBe('AttemptFailed');
    world.round();
    expect(world.pods).toEqual([]);
    world.nowMs += 20_000;
    world.round();
    expect(world.pods.map(({ metadata }) => metadata.name)).toEqual([
      expect.stringMatching(/^one-\w{5}-2$/),
    ]);
    world.end('Failed', 'no route to host');
    world.round();
    expect(world.phaseOf('one')).toBe('Failed');
    expect(world.backups.get('one')?.status?.conditions?.[0]).toMatchObject({
      reason: 'AttemptsExhausted',
      message: 'attempt 2: no route to host',
    });
    // For its log.
    expect(world.pods).toHaveLength(1);
  });

  it.each([
    ['there is no cluster', (world: World) => world.removeCluster(), 'ClusterMissing'],
    ['another one runs', (world: World) => world.addBackup('a'), 'OtherBackupRunning'],
  ])('waits while %s', (_why, hinder, reason) => {
    const world = new World();
    hinder(world);
    world.addBackup('one');
    world.round();
    world.round();
    expect(world.reasonOf('one')).toBe(reason);
    expect(world.events.filter((event) => event === 'Waiting')).toHaveLength(1);
  });

  it('is not believed without a report, nor waited for without end', () => {
    const world = new World();
    world.addBackup('one', { attempts: 2, timeout: '1m' });
    world.round();
    world.end('Succeeded', '{"revision":5}');
    world.round();
    expect(world.reasonOf('one')).toBe('AttemptFailed');
    world.nowMs += 20_000;
    world.round();
    world.nowMs += 61_000;
    world.round();
    expect(world.phaseOf('one')).toBe('Failed');
  });

  it.each([
    [0, 'Running', 'Succeeded'],
    [0, 'Failed', 'Succeeded'],
    [1, 'Running', 'Failed'],
  ] as const)('is judged by exit code %i, not by a Pod that is %s', (agentExitCode, phase, end) => {
    const world = new World();
    world.addBackup('one', { attempts: 1 });
    world.round();
    const status = { phase, ready: false, agentExitCode, report: JSON.stringify(REPORT) };
    world.pods = world.pods.map((pod) => ({ ...pod, status }));
    world.round();
    expect([world.phaseOf('one'), world.pods]).toEqual([end, []]);
  });

  it('times out from its creation, whatever it waits for', () => {
    const world = new World();
    world.addBackup('a', { timeout: '2m' });
    world.addBackup('b', { timeout: '1m' });
    world.round();
    world.nowMs += 61_000;
    world.round();
    expect(world.backups.get('b')?.status).toMatchObject({
      phase: 'Failed',
      conditions: Array(3).fill({
        reason: 'TimedOut',
        message: 'not stored within 1m: a is running',
      }),
    });
    world.end('Failed', 'no route to host');
    world.round();
    world.nowMs += 20_000;
    world.round();
    expect(world.backups.get('a')?.status).toMatchObject({ phase: 'Running', attempts: 2 });
    world.nowMs += 40_000;
    world.round();
    expect([world.reasonOf('a'), world.pods]).toEqual(['TimedOut', []]);
  });

  it('that is stored counts, however late the operator looks', () => {
    const world = new World();
    world.addBackup('one');
    world.round();
    world.end('Succeeded');
    world.nowMs += 2 * HOUR_MS;
    world.round();
    expect(world.phaseOf('one')).toBe('Succeeded');
  });

  it('ends whenever Pods fail or vanish and operators die', async () => {
    const event = fc.constantFrom('die', 'succeed', 'fail', 'vanish', 'wait');
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), (history) => {
        const world = new World();
        world.addBackup('one');
        world.addBackup('two');
        for (const what of history) {
          if (what === 'succeed') world.end('Succeeded');
          if (what === 'fail') world.end('Failed', 'x');
          if (what === 'vanish') world.pods = [];
          world.nowMs += 20_000;
          world.round(what === 'die');
        }
        for (let round = 0; round < 20; round++) {
          world.end('Succeeded');
          world.nowMs += 100_000;
          world.round();
        }
        for (const name of ['one', 'two']) {
          expect(['Succeeded', 'Failed']).toContain(world.phaseOf(name));
        }
      }),
    );
  });
});

describe('an EtcdBackupSchedule', () => {
  it('makes one each hour, keeps what it should, and deletes files before objects', () => {
    const world = new World();
    world.addSchedule({ retention: { latest: 2, daily: 2 } });
    world.addBackup('by-hand');
    for (let hour = 0; hour < 50; hour++) {
      world.nowMs += HOUR_MS;
      for (let round = 0; round < 6; round++) {
        world.round();
        world.end('Succeeded');
      }
    }
    const left = [...world.backups.values()].filter(
      ({ metadata }) => metadata.labels?.[LABEL_SCHEDULE_UID] === 's',
    );
    const hours = left.map(
      ({ metadata }) => ((parseTime(metadata.creationTimestamp) ?? 0) - START_MS) / HOUR_MS,
    );
    // The last of the day before, and the two latest of this one.
    expect(hours.sort((a, b) => a - b)).toEqual([47, 49, 50]);
    expect(world.phaseOf('by-hand')).toBe('Succeeded');
    expect(world.schedules[0]?.status).toMatchObject({
      lastScheduleTime: '2026-01-03T02:00:00Z',
      nextScheduleTime: '2026-01-03T03:00:00Z',
    });
    expect(world.deletedFiles).toHaveLength(47);
  });

  it('is not blocked by a backup that cannot start', () => {
    const world = new World();
    world.removeCluster();
    world.addSchedule({});
    for (let minute = 0; minute < 125; minute++) {
      world.nowMs += 60_000;
      world.round();
    }
    const phases = [...world.backups.values()].map(({ status }) => status?.phase);
    expect(phases).toEqual(['Failed', 'Pending']);
  });

  it('starts nothing while the cluster is hibernated', () => {
    const world = new World();
    if (world.cluster !== undefined) world.cluster = { ...world.cluster, spec: { replicas: 0 } };
    world.addSchedule({});
    world.nowMs += HOUR_MS;
    world.round();
    expect(world.backups.size).toBe(0);
    expect(world.schedules[0]?.status?.conditions?.[0]?.reason).toBe('ClusterHibernated');
  });

  it('skips what nobody was there to start in time, and starts nothing while suspended', () => {
    const world = new World();
    world.addSchedule({ startingDeadline: '10m' });
    world.nowMs += 1.5 * HOUR_MS;
    world.round();
    expect(world.events).toEqual(['BackupSkipped']);
    world.nowMs += 0.5 * HOUR_MS;
    world.schedules = world.schedules.map((each) => ({
      ...each,
      spec: { ...each.spec, suspend: true },
    }));
    world.round();
    expect(world.backups.size).toBe(0);
    expect(world.schedules[0]?.status?.conditions?.[0]?.reason).toBe('Suspended');
  });

  it.each([
    [{ schedule: 'every day' }, 'InvalidSchedule'],
    [{ timeZone: 'Mars/Olympus' }, 'InvalidSchedule'],
    [{ backup: { clusterName: 'main', bucket: {} } }, 'InvalidSpec'],
  ])('says what is wrong with %j', (spec, reason) => {
    const world = new World();
    world.addSchedule(spec);
    world.round();
    expect(world.schedules[0]?.status?.conditions?.[0]?.reason).toBe(reason);
  });

  it('goes by the clock of its time zone', () => {
    const world = new World();
    world.addSchedule({ schedule: '30 2 * * *', timeZone: 'Europe/Berlin' });
    const [schedule] = world.schedules;
    if (schedule === undefined) throw new Error('there is no schedule');
    const next = (text: string): unknown => {
      const found = readTimetable(schedule, parseTime(text) ?? 0);
      return found.kind === 'read' ? formatTime(found.nextMs ?? 0) : found;
    };
    expect(next('2026-07-01T12:00:00Z')).toBe('2026-07-02T00:30:00Z');
    // The night in which 2:30 is left out.
    expect(next('2026-03-28T12:00:00Z')).toBe('2026-03-29T01:00:00Z');
  });
});

describe('what is kept', () => {
  const times = fc.uniqueArray(fc.integer({ min: 0, max: 24 * 400 }).map((hour) => hour * HOUR_MS));
  const count = fc.integer({ min: 0, max: 5 });
  const rule = fc.record({
    latest: count,
    hourly: count,
    daily: count,
    weekly: count,
    monthly: count,
  });

  it('is at most what the numbers add up to, with the latest always', async () => {
    await fc.assert(
      fc.property(times, rule, (all, numbers) => {
        const kept = keptTimes(all, numbers);
        const sum = Object.values(numbers).reduce((total, each) => total + each, 0);
        if (sum === 0) expect(kept.size).toBe(all.length);
        else expect(kept.size).toBeLessThanOrEqual(Math.max(1, sum + 1));
        if (all.length > 0) expect(kept.has(Math.max(...all))).toBe(true);
      }),
    );
  });

  it('stays kept when it is asked again, and older ones go first when time goes on', async () => {
    await fc.assert(
      fc.property(times, rule, (all, numbers) => {
        const kept = keptTimes(all, numbers);
        expect(keptTimes([...kept], numbers)).toEqual(kept);
        // Deleting at every step keeps as much as deleting once at the end.
        let left: readonly number[] = [];
        for (const timeMs of [...all].sort((a, b) => a - b)) {
          left = [...keptTimes([...left, timeMs], numbers)];
        }
        expect(new Set(left)).toEqual(kept);
      }),
    );
  });
});

it('keeps a bounded number of objects through a year of backups, some of which fail', () => {
  const world = new World();
  world.addSchedule({ schedule: '0 0 * * *', retention: { daily: 7, monthly: 3 } });
  for (let day = 1; day <= 365; day++) {
    world.nowMs = START_MS + day * 24 * HOUR_MS;
    const fails = day % 10 === 0;
    for (let round = 0; round < (fails ? 20 : 6); round++, world.nowMs += HOUR_MS / 2) {
      world.round();
      world.end(fails ? 'Failed' : 'Succeeded');
    }
    expect(world.backups.size + world.pods.length).toBeLessThan(20);
  }
  expect(world.deletedFiles.length).toBeGreaterThan(350);
});
