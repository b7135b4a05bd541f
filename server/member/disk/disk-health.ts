// The health of a member's disk, for the call gate, probes, status and metrics. The node reports
// stalls; damage-keeper.ts reports damage and scrubs.

import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import type { DiskStatusResponse, ScrubFinding } from '../../../lib/proto/gen/disk.ts';
import type { DiskConfig } from '../../config/config-disk.ts';
import type { Node } from '../../node/node.ts';
import type { StallGuard } from '../../node/stall-guard.ts';
import type { DiskPort } from '../../rpc/disk-service.ts';

export class DiskStallError extends Error {
  override readonly name: string = 'DiskStallError';
}

export interface DiskChecks {
  /** Verifies all files now. */
  scrub(): Promise<ScrubFinding[]>;
  /** Reads all records of the store. Damage is reported like any other. */
  checkRecords(): Promise<void>;
}

export class DiskHealth implements DiskPort {
  /** Undefined for a member in memory. */
  checks: DiskChecks | undefined = undefined;
  /** Damage to the store's records; empty without any. */
  damage = '';
  /** Damage to another file that could not be rewritten. The member still serves. */
  fileDamage = '';
  advice = '';
  lastScrubMs = 0;
  lastRepair: { readonly timeMs: number; readonly damage: string } = { timeMs: 0, damage: '' };
  readonly #stalls: StallGuard;
  readonly #config: DiskConfig;
  readonly #listeners: ((problem: string | undefined) => void)[] = [];
  #wasOut = false;

  constructor(node: Node, config: DiskConfig, registry: MetricRegistry) {
    this.#stalls = node.stalls;
    this.#config = config;
    const gauge = (name: string, help: string, read: () => number): void => {
      const series = registry.gauge(name, help);
      registry.beforePrint(() => series.set(read()));
    };
    gauge(
      'etcd_disk_stalled_seconds',
      'Duration of the current stall of the disk; 0 without one.',
      () => this.#stalls.stalledMs / 1000,
    );
    gauge('etcd_disk_damaged', '1 while the member knows of damage that is not repaired.', () =>
      Number(this.status().damage !== ''),
    );
    gauge(
      'etcd_disk_last_repair_timestamp_seconds',
      'When damage was last repaired; 0 for never.',
      () => this.lastRepair.timeMs / 1000,
    );
    gauge(
      'etcd_disk_last_scrub_timestamp_seconds',
      'When the last complete scrub ended; 0 for never.',
      () => this.lastScrubMs / 1000,
    );
    gauge(
      'etcd_disk_scrub_interval_seconds',
      'The value of --scrub-interval.',
      () => config.scrubIntervalMs / 1000,
    );
  }

  /** Why the member refuses clients, if it does. */
  get outage(): 'stalled' | 'damaged' | undefined {
    if (this.#stalls.state === 'leftBehind') return 'stalled';
    return this.damage !== '' && this.#config.repair !== 'off' ? 'damaged' : undefined;
  }

  get problem(): string | undefined {
    if (this.#stalls.state !== 'healthy') return 'etcdserver: the disk is stalled';
    return this.damage === '' ? undefined : 'etcdserver: the store is damaged';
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

  /** To be called at every heartbeat. Returns an error when the member has to exit. */
  tick(): DiskStallError | undefined {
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
    return {
      stalledMs: Math.round(this.#stalls.stalledMs),
      damage: this.damage || this.fileDamage,
      advice: this.advice,
      lastScrubMs: this.lastScrubMs,
      lastRepairMs: this.lastRepair.timeMs,
      lastRepaired: this.lastRepair.damage,
    };
  }

  async scrub(): Promise<ScrubFinding[]> {
    if (this.checks === undefined) throw new Error('this member has no data directory to scrub');
    return await this.checks.scrub();
  }
}
