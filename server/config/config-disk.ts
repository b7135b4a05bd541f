// Reads the flags for stalled and damaged disks.

import { formatDurationNs } from '../../lib/base/duration.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';
import { DISK_DURATION_MS_MIN } from './limits.ts';

const REPAIR_MODES = ['quorum', 'any-peer', 'off'] as const;

export type RepairMode = (typeof REPAIR_MODES)[number];

export interface DiskConfig {
  /** 0: the member never exits because of a stall. */
  readonly stallTimeoutMs: number;
  /** 0: no scheduled scrubs. */
  readonly scrubIntervalMs: number;
  readonly repair: RepairMode;
}

/** Throws ConfigError. */
export function buildDisk(values: FlagValues): DiskConfig {
  const text = values.text('disk-repair');
  const repair = REPAIR_MODES.find((mode) => mode === text);
  if (repair === undefined) {
    throw new ConfigError(
      `--disk-repair must be one of ${REPAIR_MODES.join(', ')} (set to ${JSON.stringify(text)})`,
    );
  }
  const duration = (name: 'disk-stall-timeout' | 'scrub-interval'): number => {
    const durationMs = values.durationMs(name);
    if (durationMs === 0 || durationMs >= DISK_DURATION_MS_MIN) return durationMs;
    const shown = formatDurationNs(values.count(name));
    throw new ConfigError(`--${name} must be 0 or at least 1s (set to ${shown})`);
  };
  return {
    stallTimeoutMs: duration('disk-stall-timeout'),
    scrubIntervalMs: duration('scrub-interval'),
    repair,
  };
}
