// Reads the flags for the space on a disk, and for stalled and damaged disks.

import { STORE_COMPRESSIONS, type StoreCompression } from '../../lib/base/backend.ts';
import { formatDurationNs } from '../../lib/base/duration.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';

/** A shorter --disk-stall-timeout or --scrub-interval is most likely a mistake in the unit. */
const DISK_DURATION_MS_MIN = 1000;

const REPAIR_MODES = ['quorum', 'any-peer', 'off'] as const;

const QUOTA_MODES = ['size', 'in-use'] as const;

export interface SpaceConfig {
  readonly quotaMode: (typeof QUOTA_MODES)[number];
  readonly storeCompression: StoreCompression;
}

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
  const repair = choice(values, 'disk-repair', REPAIR_MODES);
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

/** Throws ConfigError. */
export function buildSpace(values: FlagValues): SpaceConfig {
  return {
    quotaMode: choice(values, 'quota-mode', QUOTA_MODES),
    storeCompression: choice(values, 'store-compression', STORE_COMPRESSIONS),
  };
}

function choice<Mode extends string>(
  values: FlagValues,
  name: 'disk-repair' | 'quota-mode' | 'store-compression',
  modes: readonly Mode[],
): Mode {
  const text = values.text(name);
  const mode = modes.find((one) => one === text);
  if (mode !== undefined) return mode;
  throw new ConfigError(
    `--${name} must be one of ${modes.join(', ')} (set to ${JSON.stringify(text)})`,
  );
}
