// The health of a member's disk, for the call gate, probes, status and metrics. It combines the
// node's stalls, the state of the repair machine and the scrubber's findings.

import { DISK_NEARLY_FULL, type Fitness } from '../../../lib/base/member-report.ts';
import type { Counter, MetricRegistry } from '../../../lib/base/metrics.ts';
import type { DiskStatusResponse, ScrubFinding } from '../../../lib/proto/gen/disk.ts';
import type { DiskConfig } from '../../config/config-disk.ts';
import type { SpaceState } from '../../node/space/plan-space.ts';
import type { StallGuard } from '../../node/stall-guard.ts';
import type { RepairMachine } from '../../repair/repair-machine.ts';
import type { DiskPort } from '../../rpc/disk-service.ts';
import type { Scrubber } from '../../storage/scrub/scrubber.ts';

/** Shorter stalls are slow syncs, which their histogram shows. They must not add up to an alert. */
const COUNTED_STALL_MS_MIN = 5000;

export const DAMAGED = 'etcdserver: the store is damaged';

export class DiskStallError extends Error {
  override readonly name: string = 'DiskStallError';
}

function gauge(registry: MetricRegistry, name: string, help: string, read: () => number): void {
  const series = registry.gauge(name, help);
  registry.beforePrint(() => series.set(read()));
}

/** A member also reports these while it waits for a repair. */
export function registerRepairMetrics(
  registry: MetricRegistry,
  repair: RepairMachine,
  isDamaged: () => boolean,
): void {
  gauge(
    registry,
    'etcd_disk_damaged',
    '1 while the member knows of damage that is not repaired.',
    () => Number(isDamaged()),
  );
  gauge(
    registry,
    'etcd_disk_last_repair_timestamp_seconds',
    'When damage was last repaired; 0 for never.',
    () => repair.record.repairedMs / 1000,
  );
}

export class DiskHealth implements DiskPort {
  /** Undefined for a member in memory. */
  checks: Scrubber | undefined = undefined;
  /** Set by space-duties.ts. */
  space: SpaceState = 'room';
  /** The member's data differed from the quorum's at startup. Set by corruption-checks.ts. */
  isDiverged = false;
  /** The peers that had no room for the last snapshot that this member offered them. */
  readonly peersWithoutRoom: Set<bigint> = new Set();
  readonly #stalls: StallGuard;
  readonly #repair: RepairMachine;
  readonly #config: DiskConfig;
  readonly #hasCorruptAlarm: () => boolean;
  readonly #listeners: ((problem: string | undefined) => void)[] = [];
  readonly #stallSeconds: Counter;
  /** The part of the current stall that is counted. */
  #countedMs = 0;
  #wasOut = false;

  constructor(
    stalls: StallGuard,
    repair: RepairMachine,
    config: DiskConfig,
    registry: MetricRegistry,
    hasCorruptAlarm: () => boolean,
  ) {
    this.#hasCorruptAlarm = hasCorruptAlarm;
    this.#stalls = stalls;
    this.#repair = repair;
    this.#config = config;
    this.#stallSeconds = registry.counter(
      'etcd_disk_stall_seconds_total',
      'Total duration of the stalls of the disk that lasted over 5 seconds.',
    );
    registerRepairMetrics(registry, repair, () => this.status().damage !== '');
    gauge(
      registry,
      'etcd_disk_stalled_seconds',
      'Duration of the current stall of the disk; 0 without one.',
      () => stalls.stalledMs / 1000,
    );
    gauge(
      registry,
      'etcd_disk_nearly_full',
      '1 while the disk is below its reserve, and 2 while the member has stepped back for it. Always 0 without --quota-mode=in-use.',
      () => ['room', 'short', 'out'].indexOf(this.space),
    );
    gauge(
      registry,
      'etcd_disk_last_scrub_timestamp_seconds',
      'When the last complete scrub ended; 0 for never.',
      () => this.status().lastScrubMs / 1000,
    );
    gauge(
      registry,
      'etcd_disk_scrub_interval_seconds',
      'The value of --scrub-interval.',
      () => config.scrubIntervalMs / 1000,
    );
  }

  /** Confirmed damage to the store's records; empty without any. */
  get damage(): string {
    return this.#repair.record.damage;
  }

  /** Nothing is wrong or suspected, so that others may rely on this member. */
  get isHealthy(): boolean {
    return this.problem === undefined && this.#repair.state !== 'suspect';
  }

  /** True if the store may be damaged. An in-memory member's repair state is always `closed`. */
  get isSuspect(): boolean {
    return this.#repair.state !== 'healthy' && this.#repair.state !== 'closed';
  }

  get fitness(): Fitness {
    if (this.#stalls.state !== 'healthy' || this.space === 'out') return 'unavailable';
    if (this.isSuspect || this.isDiverged || this.#hasCorruptAlarm()) return 'damaged';
    if (this.space === 'short') return 'short';
    return this.#stalls.isSlow ? 'slow' : 'fit';
  }

  /** Why the member refuses clients, if it does. */
  get outage(): 'stalled' | 'full' | 'damaged' | undefined {
    if (this.#stalls.state === 'leftBehind') return 'stalled';
    if (this.space === 'out') return 'full';
    return this.damage !== '' && this.#config.repair !== 'off' ? 'damaged' : undefined;
  }

  get problem(): string | undefined {
    if (this.#stalls.state !== 'healthy') return 'etcdserver: the disk is stalled';
    if (this.damage !== '') return DAMAGED;
    return this.space === 'out' ? DISK_NEARLY_FULL : undefined;
  }

  /**
   * Liveness fails only when a restart is harmless, because the cluster already runs without this
   * member.
   */
  probeProblem(isLiveness: boolean): string | undefined {
    const isUnready = this.outage !== undefined || this.#stalls.state !== 'healthy';
    return (isLiveness ? this.outage === 'stalled' : isUnready) ? this.problem : undefined;
  }

  /** The listener gets the problem when an outage begins, and undefined when it ends. */
  onOutage(listener: (problem: string | undefined) => void): void {
    this.#listeners.push(listener);
  }

  /** Counts a stall that blocked the event loop, so that no tick and no scrape saw it. */
  countBlocked(blockedMs: number): void {
    if (blockedMs > COUNTED_STALL_MS_MIN) this.#stallSeconds.add(blockedMs / 1000);
  }

  /** To be called at every heartbeat. Returns an error when the member has to exit. */
  tick(): DiskStallError | undefined {
    const countedMs = this.#stalls.stalledMs > COUNTED_STALL_MS_MIN ? this.#stalls.stalledMs : 0;
    this.#stallSeconds.add(Math.max(0, countedMs - this.#countedMs) / 1000);
    this.#countedMs = countedMs;
    const isOut = this.outage !== undefined;
    this.#stalls.isSuspended = isOut;
    if (isOut !== this.#wasOut) {
      this.#wasOut = isOut;
      for (const listener of this.#listeners) listener(isOut ? this.problem : undefined);
    }
    const { stallTimeoutMs } = this.#config;
    if (stallTimeoutMs === 0 || this.#stalls.stalledMs < stallTimeoutMs) return undefined;
    return new DiskStallError('the disk is stalled for longer than --disk-stall-timeout; exiting');
  }

  status(): DiskStatusResponse {
    const { advice, record } = this.#repair;
    return {
      stalledMs: Math.round(this.#stalls.stalledMs),
      damage: this.damage || (this.checks?.fileDamage ?? ''),
      advice,
      lastScrubMs: this.checks?.completedMs ?? 0,
      lastRepairMs: record.repairedMs,
      lastRepaired: record.repaired,
      fitness: this.fitness,
    };
  }

  async scrub(): Promise<ScrubFinding[]> {
    if (this.checks === undefined) throw new Error('this member has no data directory to scrub');
    return await this.checks.scrub();
  }
}
