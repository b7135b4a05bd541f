// What the user wrote, before it is validated: the values, and what did not become one.

import type { FlagValue } from './flag-values.ts';

export interface GivenSettings {
  /** By the name that the user chose, which may be an old one. */
  readonly values: ReadonlyMap<string, FlagValue>;
  /** Flags that were named without a value. Some of them are in `values` too. */
  readonly empty: ReadonlySet<string>;
  /** Durations that a file gives as a number, which counts nanoseconds. */
  readonly unitless: ReadonlySet<string>;
  /** Keys and variables that are no setting, as they were written. */
  readonly unknown: readonly string[];
  /** Flags and variables that a configuration file replaces, as they were written. */
  readonly replaced: readonly string[];
  /** A flag's name as the user wrote it: `--data-dir`, `ETCD_DATA_DIR` or `data-dir`. */
  readonly show: (name: string) => string;
}
