// Binary search. Hot paths spell it out instead, because this one needs a closure.

/** How many of `count` sorted items come first. `isBefore` is true for those, and for no others. */
export function countBefore(count: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
