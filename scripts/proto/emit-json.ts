// Generates the JSON gateway's tables: its routes, and the field names, numbers and types of every
// message it accepts or returns.

import type { EnumType, Field, Message, Schema } from './schema.ts';

/** The union of all paths, by which the compiler checks tables of methods. */
export function emitMethodPaths(schemas: readonly Schema[]): string {
  const paths = schemas.flatMap(({ methods }) => methods.map(({ path }) => `\n  | '${path}'`));
  return `// Made by scripts/gen-proto.ts. Do not edit.\nexport type MethodPath =${paths.join('')};\n`;
}

export function emitJsonTable(schemas: readonly Schema[]): string {
  const methods = schemas.flatMap((schema) => schema.methods);
  const served = methods.filter((method) => method.routes.length > 0);
  const found: Map<string, { readonly type: Message | EnumType; readonly owner: Schema }> =
    new Map();
  for (const { request, response } of served) {
    addType(request, schemas, found);
    addType(response, schemas, found);
  }
  let text =
    '// Made by scripts/gen-proto.ts from the files in lib/proto. Do not edit: change the source and run\n' +
    '// `npm run gen:proto`.\n' +
    "import type { EnumText, MessageText, MethodText } from '../json/table-types.ts';\n\n" +
    'export const METHODS: readonly MethodText[] = [\n';
  for (const { path, request, response, kind, routes } of served) {
    const list = routes.map((route) => `'${route}'`).join(', ');
    text += `  {\n    path: '${path}',\n    request: '${request}',\n    response: '${response}',\n`;
    text += `    kind: '${kind}',\n    routes: [${list}],\n  },\n`;
  }
  text += '];\n\nexport const MESSAGES: Readonly<Record<string, MessageText>> = {\n';
  for (const { type } of found.values()) {
    if (type.kind !== 'message') continue;
    const lines = type.fields.map((field) => `    '${fieldText(field)}',\n`).join('');
    text += lines === '' ? `  ${type.name}: [],\n` : `  ${type.name}: [\n${lines}  ],\n`;
  }
  text += '};\n\nexport const ENUMS: Readonly<Record<string, EnumText>> = {\n';
  for (const { type } of found.values()) {
    if (type.kind !== 'enum') continue;
    const lines = type.names.map((name, i) => `    ${name}: ${type.values[i]?.[1]},\n`).join('');
    text += `  ${type.name}: {\n${lines}  },\n`;
  }
  return `${text}};\n`;
}

/** "number name type", followed by "repeated" or the full name of its oneof. */
function fieldText(field: Field): string {
  const { number, name, type, repeated, oneof } = field;
  const oneofName = oneof === undefined ? '' : ` ${oneof}`;
  return `${number} ${name} ${type}${repeated ? ' repeated' : oneofName}`;
}

function addType(
  name: string,
  schemas: readonly Schema[],
  found: Map<string, { readonly type: Message | EnumType; readonly owner: Schema }>,
): void {
  if (found.has(name)) return;
  for (const owner of schemas) {
    const type = owner.types.find((other) => other.name === name);
    if (type === undefined) continue;
    found.set(name, { type, owner });
    if (type.kind === 'message') {
      for (const field of type.fields) addType(field.type, schemas, found);
    }
    return;
  }
}
