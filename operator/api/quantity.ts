// Converts between Kubernetes quantities ("8Gi", "500M", 1024) and numbers of bytes. Milli-units
// make no sense for bytes and are refused.

const SUFFIXES: Readonly<Record<string, number>> = {
  '': 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
};

export const QUANTITY_PATTERN = '^[0-9]+(\\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$';

const BINARY: readonly string[] = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi'];

/** A human-readable size with one decimal: "1.5Gi". */
export function formatBytes(bytes: number): string {
  const power = Math.min(BINARY.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))}${BINARY[power]}`;
}

/** An exact quantity in the largest unit that divides it: "1536Mi". */
export function quantityOf(bytes: number): string {
  let power = 0;
  while (power < BINARY.length - 1 && bytes > 0 && bytes % 1024 ** (power + 1) === 0) power++;
  return `${bytes / 1024 ** power}${BINARY[power]}`;
}

/** Bytes, rounded up as Kubernetes does; undefined for an invalid quantity. */
export function parseQuantity(value: string | number): number | undefined {
  const match = /^(\d+(?:\.\d+)?)([kMGTP]i?|Ki)?$/.exec(String(value));
  if (match === null) return undefined;
  const scale = SUFFIXES[match[2] ?? ''];
  if (scale === undefined) return undefined;
  const bytes = Math.ceil(Number(match[1]) * scale);
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

const FRACTIONS: Readonly<Record<string, number>> = { n: 1e-9, u: 1e-6, m: 1e-3 };

/** Any quantity of a container's resources ("500m", "1.5Gi", "1e9"), for comparing two. */
export function parseAmount(text: string): number {
  const [, digits = '', suffix = ''] = /^(.*?)([a-zA-Z]*)$/.exec(text) ?? [];
  return Number(digits) * (FRACTIONS[suffix] ?? SUFFIXES[suffix] ?? Number.POSITIVE_INFINITY);
}
