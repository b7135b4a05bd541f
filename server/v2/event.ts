// Events and point-in-time views of nodes. They are immutable, so responses, the history and
// watchers can share them.

/** A node's state between two changes. */
export interface NodeRecord {
  /** Index of the change that created the node. */
  readonly createdIndex: number;
  /** Index of the last change. Invariant: createdIndex <= modifiedIndex. */
  readonly modifiedIndex: number;
  /** Nanoseconds since 1970; 0n: it does not expire. */
  readonly expirationNs: bigint;
  readonly isDirectory: boolean;
  /** Undefined for a directory and for the node of a delete event. */
  readonly value: string | undefined;
}

/** A node and, if requested, its descendants. */
export interface Picture {
  /** The full path for the top node, and the last path segment for descendants. */
  readonly name: string;
  readonly record: NodeRecord;
  readonly children: readonly Picture[] | undefined;
}

export type V2Action =
  | 'get'
  | 'create'
  | 'set'
  | 'update'
  | 'delete'
  | 'compareAndSwap'
  | 'compareAndDelete'
  | 'expire'
  /** A membership change, which consumes an index but is not sent to watchers. */
  | 'membership';

export interface V2Event {
  readonly kind: 'event';
  readonly action: V2Action;
  readonly node: Picture;
  readonly previous: Picture | undefined;
  /** The store's index after the change, or at the time of the read. */
  readonly index: number;
  /** A TTL refresh, which does not notify watchers. */
  readonly isRefresh: boolean;
  /** When this member applied it, in nanoseconds since 1970: remaining times count from here. */
  readonly timeNs: bigint;
}

/** The change's own index, which watchers ask for. */
export function changeIndex(event: V2Event): number {
  return event.node.record.modifiedIndex;
}

/** Whether the event created a new key. */
export function isCreation({ action, previous }: V2Event): boolean {
  return action === 'create' || (action === 'set' && previous === undefined);
}

/** Whether the event deleted a directory and its contents. */
export function removesDirectory({ action, node }: V2Event): boolean {
  return (action === 'delete' || action === 'expire') && node.record.isDirectory;
}
