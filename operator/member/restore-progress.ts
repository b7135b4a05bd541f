// Reads the progress of a restore from the metrics of ctl/backup/progress-page.ts.
import type { RestoreProgress } from '../model/observed.ts';
import { metricValue } from './metrics-text.ts';

/** Undefined between two phases. */
export function parseRestoreProgress(metrics: string): RestoreProgress | undefined {
  const phase = /^etcd_restore_phase\{phase="([a-z ]{1,64})"\} 1$/m.exec(metrics)?.[1];
  if (phase === undefined) return undefined;
  const figure = (name: string): number => metricValue(metrics, `etcd_restore_phase_${name}`) ?? 0;
  const [bytes, seconds] = [figure('done_bytes'), figure('elapsed_seconds')];
  const bytesPerSecond = seconds > 0 ? Math.round(bytes / seconds) : 0;
  return { phase, bytes, totalBytes: figure('size_bytes'), bytesPerSecond };
}
