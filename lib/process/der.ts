// Splits DER, the encoding of certificates and revocation lists, into its elements.

export interface Element {
  readonly tag: number;
  /** First byte of the content, and the one after its last. */
  readonly start: number;
  readonly end: number;
}

/** The element at `at`; undefined unless a whole one lies before `end`. */
export function maybeElementAt(der: Uint8Array, at: number, end: number): Element | undefined {
  const [tag, first] = [der[at], der[at + 1]];
  if (tag === undefined || first === undefined) return undefined;
  let start = at + 2;
  let length = first;
  if (first >= 0x80) {
    const octets = first & 0x7f;
    if (octets === 0 || octets > 4) return undefined;
    length = 0;
    for (let i = 0; i < octets; i++) length = length * 256 + (der[start + i] ?? 0);
    start += octets;
  }
  return start + length > end ? undefined : { tag, start, end: start + length };
}

/** The elements in the content of `outer`, up to the first malformed one. */
export function* childrenOf(der: Uint8Array, { start, end }: Element): Generator<Element> {
  for (let each = maybeElementAt(der, start, end); each; each = maybeElementAt(der, each.end, end))
    yield each;
}
