// Builds enums like etcd3's: members in PascalCase, with reverse lookup by number.

/** An object that behaves like a compiled TypeScript enum. */
export function enumOf<const Members extends Record<string, number>>(members: Members): Members {
  const names = Object.entries(members).map(([name, number]) => [number, name]);
  return { ...members, ...Object.fromEntries(names) };
}

/** `NOT_EQUAL` becomes `NotEqual`. */
export function memberName(protoName: string): string {
  return protoName
    .split('_')
    .map((word) => word.charAt(0) + word.slice(1).toLowerCase())
    .join('');
}

/** Looks up a name that came from a caller without type checks; `place` says where it was given. */
export function choose<Table extends object, Name extends keyof Table & string>(
  table: Table,
  name: Name,
  place: string,
): Table[Name] {
  if (Object.hasOwn(table, name)) return table[name];
  const names = Object.keys(table).map((known) => `"${known}"`);
  throw new Error(`Unexpected "${name}" in ${place}. Possible values are: ${names.join(' ')}`);
}
