// The maintenance operations that can be requested from members.

export type MaintenanceWork =
  /** Discards the history of all keys. */
  | { readonly kind: 'compact' }
  | { readonly kind: 'defragment'; readonly memberId: string }
  /** Fails when the members do not all have the same data. */
  | { readonly kind: 'compare' }
  /** Fails unless `learner` has the data of `source`, and all `peers` have connected to it. */
  | {
      readonly kind: 'verify';
      readonly learner: string;
      /** Without it, only the connections are checked. */
      readonly source?: string;
      readonly peers: readonly { readonly id: string; readonly name: string }[];
    }
  /** Enables a downgrade to this version. Without a version, cancels the downgrade. */
  | { readonly kind: 'downgrade'; readonly version?: string }
  /** Finds the largest prefixes, for the event. */
  | { readonly kind: 'survey' };
