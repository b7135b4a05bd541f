// Generates TypeScript types for specs and statuses from their schemas, so that each field is
// defined once. Kubernetes' own types stay PassedOn, because the operator never reads their fields.
import { isHandedOn } from '../../operator/api/core-schemas.ts';
import type { Schema } from '../../operator/api/schema.ts';

/** One interface for each schema, by name. */
export function apiTypesFile(schemas: Readonly<Record<string, Schema>>): string {
  const interfaces = Object.entries(schemas).map(
    ([name, schema]) => `export interface ${name} ${typeOf(schema, '')}\n`,
  );
  const text = interfaces.join('\n');
  const uses = (type: string): boolean => new RegExp(`\\b${type}\\b`).test(text);
  const imports = [
    uses('PassedOn') ? "import type { PassedOn } from '../kube-objects.ts';\n" : '',
    uses('StringMap') ? "import type { StringMap } from '../meta.ts';\n" : '',
  ].join('');
  return `// Generated from operator/api by "npm run gen:crd"; edits are overwritten.
${imports}
${text}`;
}

function typeOf(schema: Schema, indent: string): string {
  if (isHandedOn(schema) || schema['x-kubernetes-preserve-unknown-fields'] === true) {
    return 'PassedOn';
  }
  if (schema['x-kubernetes-int-or-string'] === true) return 'string | number';
  switch (schema.type) {
    case 'integer':
      return 'number';
    case 'array':
      return `readonly ${inList(typeOf(schema.items ?? {}, indent))}[]`;
    case 'object':
      return schema.properties === undefined ? 'StringMap' : recordType(schema, indent);
    case 'string':
      return schema.enum?.map((value) => `'${value}'`).join(' | ') ?? 'string';
    default:
      return schema.type ?? 'unknown';
  }
}

function inList(item: string): string {
  return item.includes(' | ') && !item.startsWith('{') ? `(${item})` : item;
}

function recordType({ properties = {}, required = [] }: Schema, indent: string): string {
  const inner = `${indent}  `;
  const fields = Object.entries(properties).map(([name, field]) => {
    const mark = required.includes(name) ? '' : '?';
    const about = `${inner}/** ${field.description} */\n`;
    return `${about}${inner}readonly ${name}${mark}: ${typeOf(field, inner)};\n`;
  });
  return `{\n${fields.join('')}${indent}}`;
}
