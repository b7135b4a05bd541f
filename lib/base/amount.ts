// Reads the amounts of limits and quotas, as people write them.

/** "500", "10k", "1.5 MB" or "1GiB"; undefined for anything else, or if it is not whole. */
export function maybeAmount(text: string): number | undefined {
  const [, digits, unit = ' ', binary] =
    /^(\d+(?:\.\d+)?) ?(?:([kmgt])(i)?)?b?$/.exec(text.toLowerCase()) ?? [];
  const scaled = Number(digits) * (binary === undefined ? 1000 : 1024) ** ' kmgt'.indexOf(unit);
  const value = unit !== ' ' && scaled >= 1 ? Math.round(scaled) : scaled;
  return Number.isSafeInteger(value) ? value : undefined;
}
