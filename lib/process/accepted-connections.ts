// Counts the connections that this thread has accepted. libuv accepts one in each turn of the event
// loop, so work that lengthens turns keeps a crowd of clients waiting in the kernel's queue.

let count = 0;

export function noteAccepted(): void {
  count++;
}

export function acceptedCount(): number {
  return count;
}
