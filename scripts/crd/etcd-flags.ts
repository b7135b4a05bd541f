// Generates operator/api/gen/etcd-flags.ts from the server's flag table, because the operator does
// not import server code.
import { FLAG_GROUPS, type FlagKind } from '../../server/config/flag-table.ts';
import { ACCEPTED_FLAGS } from '../../server/config/old-flags.ts';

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
  const isRenamed = (name: string): boolean =>
    name.startsWith('experimental-') && ACCEPTED_FLAGS.has(name.replace('experimental-', ''));
  const settings = [...ACCEPTED_FLAGS.keys()].filter((name) => !isRenamed(name));
  const keys = [...ACCEPTED_FLAGS.values()].flatMap(({ name, options: { fileKey } }) =>
    fileKey ? `  ['${fileKey.toLowerCase()}', '${name}'],` : [],
  );
  return `// Generated from the server's table of flags by "npm run gen:crd"; edits are overwritten.

export type FlagShape = 'bool' | 'number' | 'duration' | 'text';

export const ETCD_FLAGS: readonly (readonly [name: string, shape: FlagShape])[] = [
${rows.sort().join('\n')}
];

/** Every setting of etcd 3.5 to 3.7 and etcd-ts, without those that only lost "experimental-". */
export type EtcdSetting =
${settings
  .sort()
  .map((name) => `  | '${name}'`)
  .join('\n')};

/** The keys of a configuration file that differ from the name of their flag. */
export const FILE_KEYS: ReadonlyMap<string, EtcdSetting> = new Map([
${keys.sort().join('\n')}
]);
`;
}
