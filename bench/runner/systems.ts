// Owns the names of the programs that are compared.

export const OURS = 'etcd-ts';
/** Of Debian's stable suite. */
export const STABLE_ETCD = 'etcd';
/** Of Debian's newest suite; targets are judged against it where it was measured. */
export const NEWEST_ETCD = 'newest etcd';
/** The released build of ours, which bench/baseline.json names. */
export const BASELINE = 'baseline';

export const SYSTEM_NAMES: readonly string[] = [OURS, STABLE_ETCD, NEWEST_ETCD];

export interface System {
  readonly name: string;
  readonly binary: string;
}
