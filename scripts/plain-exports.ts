// A bundler plugin that exports constants from shared CommonJS chunks as plain properties. The
// bundler writes a getter for each, which makes the package larger, and is one more function for V8
// to compile and call on each use from another chunk.

import type { Plugin } from 'rolldown';

const GETTER =
  /^Object\.defineProperty\(exports, ["']([\w$]+)["'], \{\s*enumerable: true,\s*get: function ?\(\) \{\s*return ([\w$]+);\s*\}\s*\}\);$/gm;

export const PLAIN_EXPORTS: Plugin = {
  name: 'plain-exports',
  renderChunk(code) {
    if (code.search(GETTER) < 0) return null;
    const assigned = new Set<string>();
    findAssigned(this.parse(code), assigned, false);
    return code.replace(GETTER, (getter: string, name: string, local: string) =>
      assigned.has(local) ? getter : `exports.${name} = ${local};`,
    );
  },
};

/** Scopes are ignored: a name that is found needlessly only keeps its getter. */
function findAssigned(node: unknown, names: Set<string>, isTarget: boolean): void {
  if (typeof node !== 'object' || node === null) return;
  const { type, name }: { readonly type?: string; readonly name?: string } = node;
  if (isTarget && type === 'Identifier' && name !== undefined) names.add(name);
  for (const [field, child] of Object.entries(node)) {
    const isInTarget = isTarget && type !== 'MemberExpression';
    findAssigned(child, names, isInTarget || TARGETS.includes(`${type}.${field}`));
  }
}

const TARGETS: readonly string[] = [
  'AssignmentExpression.left',
  'UpdateExpression.argument',
  'ForInStatement.left',
  'ForOfStatement.left',
];
