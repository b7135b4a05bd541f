// Formats numbers, sizes and times. English and Chinese group digits alike.

const NUMBERS = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });
const SIZE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

export function showNumber(value: number): string {
  return NUMBERS.format(value);
}

/** In powers of 1000, like etcdctl. */
export function showSize(bytes: number): string {
  const power = Math.max(
    0,
    SIZE_UNITS.findLastIndex((_, i) => bytes >= 1000 ** i),
  );
  return `${showNumber(bytes / 1000 ** power)} ${SIZE_UNITS[power]}`;
}

export function showMs(ms: number): string {
  return `${showNumber(ms)} ms`;
}

/** In hexadecimal, as etcdctl takes it. */
export function showLease(decimalId: string): string {
  const id = BigInt(decimalId);
  return id.toString(16).padStart(id < 0n ? 0 : 16, '0');
}

/** A size, and its share of the quota if there is one. */
export function showQuota(bytes: number, quotaBytes: number = 0): string {
  if (quotaBytes <= 0) return showSize(bytes);
  return `${showSize(bytes)} / ${showSize(quotaBytes)} (${Math.floor((100 * bytes) / quotaBytes)}%)`;
}

/** In the browser's time zone. */
export function showTime(ms: number): string {
  return new Date(ms).toTimeString().slice(0, 8);
}

/** With the date, unless that is today. */
export function showMoment(ms: number): string {
  const date = new Date(ms).toLocaleDateString();
  return date === new Date().toLocaleDateString() ? showTime(ms) : `${date} ${showTime(ms)}`;
}
