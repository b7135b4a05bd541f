// Generates operator/api/gen/etcd-flags.ts from the server's flag table, because the operator does
// not import server code.
import { FLAG_GROUPS, type FlagKind } from '../../server/config/flag-table.ts';

const SHAPES: Readonly<Partial<Record<FlagKind, string>>> = {
  bool: 'bool',
  int: 'number',
  uint: 'number',
  uint32: 'number',
  duration: 'duration',
};

export function etcdFlagsFile(): string {
  const rows = FLAG_GROUPS.flatMap((group) => group.rows)
    // The server ignores obsolete flags, so the operator need not accept them.
    .filter(([, kind, , , options]) => options?.fileOnly !== true && kind !== 'void')
    .map(([name, kind]) => `  ['${name}', '${SHAPES[kind] ?? 'text'}'],`);
  return `// Generated from the server's table of flags by "npm run gen:crd"; edits are overwritten.

export type FlagShape = 'bool' | 'number' | 'duration' | 'text';

export const ETCD_FLAGS: readonly (readonly [name: string, shape: FlagShape])[] = [
${rows.sort().join('\n')}
];
`;
}
