// Reads one flag as Go's flag package does: one dash or two, then "=" or the next argument.

export interface GoFlag {
  readonly name: string;
  /** Undefined if the flag needs a value and no argument is left. */
  readonly value: string | undefined;
  /** The index of the argument after it. */
  readonly next: number;
}

/** The flag at `args[index]`; undefined for any other argument. A boolean alone is "true". */
export function readGoFlag(
  args: readonly string[],
  index: number,
  isBoolean: (name: string) => boolean,
): GoFlag | undefined {
  const argument = args[index] ?? '';
  if (!argument.startsWith('-') || argument === '-' || argument === '--') return undefined;
  const body = argument.replace(/^--?/, '');
  const equals = body.indexOf('=');
  const next = index + 1;
  if (equals >= 0) return { name: body.slice(0, equals), value: body.slice(equals + 1), next };
  if (isBoolean(body)) return { name: body, value: 'true', next };
  return { name: body, value: args[next], next: next + 1 };
}
