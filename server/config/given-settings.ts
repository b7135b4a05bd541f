// What the user wrote, before it is validated: the values, and what did not become one.

import type { FlagValue } from './flag-values.ts';

export interface GivenSettings {
  /** By the name that the user chose, which may be an old one. */
  readonly values: ReadonlyMap<string, FlagValue>;
  /** Flags that were named without a value. Some of them are in `values` too. */
  readonly empty: ReadonlySet<string>;
  /** Durations that a file gives as a number, which counts nanoseconds. */
  readonly unitless: ReadonlySet<string>;
  readonly ignored: readonly IgnoredSetting[];
  /** A flag's name as the user wrote it: `--data-dir`, `ETCD_DATA_DIR` or `data-dir`. */
  readonly show: (name: string) => string;
}

/** A flag, variable or key that has no effect. */
export interface IgnoredSetting {
  /** Its name as it was written; a key with its sections. */
  readonly written: string;
  /** Its value, which may be a secret. */
  readonly text: string;
  /** It is no setting, a configuration file replaces it, or YAML discards it. */
  readonly reason: 'unknown' | 'replaced' | 'discarded';
}

/** A variable or a key in the spelling of flags. */
export function flagNameOf(written: string): string {
  return written
    .replace(/^(?:--|ETCD_)/, '')
    .toLowerCase()
    .replaceAll('_', '-');
}
