// Timestamps as Go writes them in JSON: RFC 3339 with up to nine fractional digits and no trailing
// zeros. In memory they are nanoseconds since 1970.

const NS_PER_SECOND = 1_000_000_000n;

/** Go's zero time. */
export const GO_TIME_ZERO = '0001-01-01T00:00:00Z';

/** In UTC, as 2026-12-18T18:54:56.729638758Z. */
export function formatGoTime(timeNs: bigint): string {
  // The fraction is positive even before 1970.
  const fractionNs = ((timeNs % NS_PER_SECOND) + NS_PER_SECOND) % NS_PER_SECOND;
  const seconds = Number((timeNs - fractionNs) / NS_PER_SECOND);
  const second = new Date(seconds * 1000).toISOString().slice(0, -'.000Z'.length);
  const fraction = fractionNs.toString().padStart(9, '0').replace(/0+$/, '');
  return fraction === '' ? `${second}Z` : `${second}.${fraction}Z`;
}

const GO_TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;

/** Returns undefined for any other format. */
export function parseGoTime(text: string): bigint | undefined {
  const [, second = '', fraction = '', zone = ''] = GO_TIME.exec(text) ?? [];
  const milliseconds = Date.parse(`${second}${zone}`);
  if (Number.isNaN(milliseconds)) return undefined;
  return BigInt(milliseconds) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}
