// SEED is the one variable that chooses random input: `SEED=63`, or a range such as `SEED=1-2000`.

const given = parseSeeds(process.env['SEED']);

export const IS_SEED_GIVEN: boolean = given !== undefined;

/** For a test with one seed. Of a range, it takes the first. */
export function seedOr(fallback: number): number {
  return given?.first ?? fallback;
}

/** For a test with many seeds. By default it takes those from `first` to `last`. */
export function seedsOr(first: number, last: number): number[] {
  const range = given ?? { first, last };
  return Array.from({ length: range.last - range.first + 1 }, (_, i) => range.first + i);
}

export function parseSeeds(text: string | undefined): { first: number; last: number } | undefined {
  if (text === undefined || text === '') return undefined;
  const [, first, last = first] = /^(\d{1,10})(?:-(\d{1,10}))?$/.exec(text) ?? [];
  if (Number(first) <= Number(last)) return { first: Number(first), last: Number(last) };
  throw new Error(`SEED must be a number or a range such as 1-2000, not "${text}"`);
}
