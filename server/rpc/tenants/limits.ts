// Limits for fairness between users.

/** A request costs 1, plus 1 per this many bytes, which take as long as a small put. */
export const COST_UNIT_BYTES = 4096;

/** This many response bytes cost as much as one request. */
export const RESPONSE_UNIT_BYTES: number = 8 * COST_UNIT_BYTES;

/**
 * Refusals per user that are sent immediately. Further ones are delayed, to slow down retry loops.
 */
export const PROMPT_REFUSALS_PER_SECOND = 100;

/** How often a listing checks whether all quotas are measured. */
export const MEASURED_POLL_MS = 20;
