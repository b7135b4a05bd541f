// The clock port: the only source of time for decision logic. The simulator has its own.

/** A wall clock for timestamps, and a monotonic clock for durations. */
export interface Clock {
  /** Milliseconds since the Unix epoch; may jump. */
  wallMs(): number;
  /** Milliseconds from an arbitrary origin; never goes back. */
  monotonicMs(): number;
}
