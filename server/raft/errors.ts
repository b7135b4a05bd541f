// The error for invalid persisted state or configuration. Both are input, so they are reported with
// the offending values instead of asserted.

/**
 * The persisted state or the configuration given to raft contradicts itself; starting would lose
 * data.
 */
export class InvalidRaftStateError extends Error {
  override readonly name: string = 'InvalidRaftStateError';
}
