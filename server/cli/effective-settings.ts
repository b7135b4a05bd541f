// Lists every setting of a member with the value in effect and where it came from.

import { formatDurationNs } from '../../lib/base/duration.ts';
import { shownValue } from '../../lib/base/safe-text.ts';
import type { ServerConfig } from '../config/config.ts';
import type { LoadedSettings } from '../config/config-load.ts';
import { FLAGS, type Flag, type FlagValue } from '../config/flag-values.ts';
import { configFields } from './config-print.ts';

export interface EffectiveSetting {
  readonly name: string;
  /** Without secrets. */
  readonly value: string;
  readonly source: string;
}

export function effectiveSettings(
  config: ServerConfig,
  { values, sourceOf }: LoadedSettings,
): readonly EffectiveSetting[] {
  const derived: Readonly<Record<string, unknown>> = {
    ...configFields(config),
    ...moreDerived(config),
  };
  return [...FLAGS.values()]
    .filter(({ name, options }) => values.isGiven(name) || (!options.hidden && !options.ignored))
    .filter(({ name }) => name !== 'version' && name !== 'config-file')
    .map((flag) => {
      const { name } = flag;
      const text = name in derived ? String(derived[name]) : textOf(flag, values.get(name));
      return { name, value: text && shownValue(name, text), source: sourceOf(name) };
    });
}

/** Settings whose given value may be replaced, and that the first log line lacks. */
function moreDerived(config: ServerConfig): Readonly<Record<string, unknown>> {
  const duration = (durationMs: number): string => formatDurationNs(durationMs * 1e6);
  return {
    'backend-batch-interval': duration(config.backendBatchIntervalMs),
    'backend-batch-limit': config.backendBatchLimit,
    'bcrypt-cost': config.bcryptCost,
    'compaction-batch-limit': config.compactionBatchLimit,
    'enable-pprof': config.enablePprof,
    'log-outputs': config.log.outputs,
    'raft-read-timeout': duration(config.raftReadTimeoutMs),
    'watch-progress-notify-interval': duration(config.watchProgressNotifyIntervalMs),
  };
}

function textOf({ kind }: Flag, value: FlagValue): string {
  if (typeof value === 'object') {
    return value.map((item) => (typeof item === 'string' ? item : item.text)).join(',');
  }
  return kind === 'duration' ? formatDurationNs(Number(value)) : String(value);
}
