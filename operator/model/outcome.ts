// Types for the outcomes of the operator's writes. Without them, the planner would repeat a refused
// or reverted write forever without backoff. They are kept in memory, so a restarted operator tries
// again.

/** The last write of one kind to one object. */
export interface Outcome {
  /** "Service main-client" */
  readonly object: string;
  /** Fingerprint of the written content. Different content resets the count. */
  readonly wanted: string;
  /** Consecutive writes that were refused, or succeeded and were soon needed again. */
  readonly attempts: number;
  readonly atMs: number;
  /** The API server's reason for refusing the write; undefined if it succeeded. */
  readonly refusal?: Refusal;
}

export interface Refusal {
  readonly message: string;
  /** The name is taken by an object that the operator did not create. */
  readonly isForeign: boolean;
  /** True if a retry would be refused too. False if the server was unavailable or busy. */
  readonly isFinal: boolean;
}

/** Keyed by action kind and object name. */
export type Outcomes = ReadonlyMap<string, Outcome>;
