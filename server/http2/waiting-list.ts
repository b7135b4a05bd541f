// Intrusive lists of waiting streams, with constant-time insertion, removal and concatenation. Each
// is a ring with the list as its sentinel, so a stream can leave without knowing its list.

/** The links in a stream. Both are undefined while it is on no list. */
export interface WaitingLink {
  nextWaiting: WaitingLink | undefined;
  previousWaiting: WaitingLink | undefined;
}

export class WaitingList<T extends WaitingLink> implements WaitingLink {
  nextWaiting: WaitingLink = this;
  previousWaiting: WaitingLink = this;

  get isEmpty(): boolean {
    return this.nextWaiting === this;
  }

  /** The stream that waits longest. */
  get first(): T | undefined {
    // Every link except the sentinel is a stream.
    return this.nextWaiting === this ? undefined : (this.nextWaiting as T);
  }

  /** Adds a stream that is in no list. */
  push(stream: T): void {
    const last = this.previousWaiting;
    stream.previousWaiting = last;
    stream.nextWaiting = this;
    last.nextWaiting = stream;
    this.previousWaiting = stream;
  }

  /** Moves all streams of another list to the end of this one. */
  pushAll(other: WaitingList<T>): void {
    if (other.isEmpty) return;
    const { nextWaiting: first, previousWaiting: last } = other;
    this.previousWaiting.nextWaiting = first;
    first.previousWaiting = this.previousWaiting;
    last.nextWaiting = this;
    this.previousWaiting = last;
    other.nextWaiting = other;
    other.previousWaiting = other;
  }
}

/** Takes a stream out of whichever list it is in; does nothing when it is in none. */
export function stopWaiting(stream: WaitingLink): void {
  const { nextWaiting: next, previousWaiting: previous } = stream;
  if (next === undefined || previous === undefined) return;
  next.previousWaiting = previous;
  previous.nextWaiting = next;
  stream.nextWaiting = undefined;
  stream.previousWaiting = undefined;
}
