// Formats and parses RFC 3339 times, in seconds as Kubernetes writes them, and Go durations. The
// operator's pure folders use milliseconds since 1970.
import { parseDurationNs } from '../../lib/base/duration.ts';

/** RFC 3339 has no later time, but a duration in a spec can reach further. */
const LATEST_MS = Date.UTC(9999, 11, 31, 23, 59, 59);

/** "2026-11-20T08:09:10Z". Fractions of a second are dropped, as metav1.Time does. */
export function formatTime(timeMs: number): string {
  return `${new Date(Math.min(timeMs, LATEST_MS)).toISOString().slice(0, -5)}Z`;
}

const RFC3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)$/;

/** Milliseconds since 1970, or undefined if the text is not an RFC 3339 time. */
export function parseTime(text: string | undefined): number | undefined {
  const timeMs = text !== undefined && RFC3339.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

/** The syntax of parseDuration, for schemas. */
export const DURATION_PATTERN = '^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$';

const DURATION = new RegExp(DURATION_PATTERN);

/** "1h30m", "10s", "100ms" in milliseconds; undefined for anything else. */
export function parseDuration(text: string): number | undefined {
  if (!DURATION.test(text)) return undefined;
  // The schema has always accepted more than Go's 292 years.
  return Math.round(parseDurationNs(text, { isBounded: false }) / 1e6);
}

/** "5m", "90s": whole minutes where they fit, else seconds; for messages. */
export function formatDuration(durationMs: number): string {
  const seconds = Math.round(durationMs / 1000);
  return seconds >= 60 && seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}
