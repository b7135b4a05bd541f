// The names of the compared programs.

export const OURS = 'etcd-ts';
/** From Debian's stable suite. */
export const STABLE_ETCD = 'etcd';
/** From Debian's newest suite. Targets are judged against it if it was measured. */
export const NEWEST_ETCD = 'newest etcd';
/** The released build of ours, which bench/baseline.json names. */
export const BASELINE = 'baseline';

export const SYSTEM_NAMES: readonly string[] = [OURS, STABLE_ETCD, NEWEST_ETCD];

export interface System {
  readonly name: string;
  readonly binary: string;
}
