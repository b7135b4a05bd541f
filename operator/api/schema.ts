// Structural schemas as data: constructors that require a description for every field, and a schema
// check for the operator's own validation.

export interface CelRule {
  readonly rule: string;
  readonly message: string;
  readonly fieldPath?: string;
}

export interface Schema {
  readonly type?: 'object' | 'array' | 'string' | 'integer' | 'boolean';
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  /** Without it the API server drops a null, also from objects that it has stored. */
  readonly nullable?: true;
  readonly pattern?: string;
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
  readonly 'x-kubernetes-preserve-unknown-fields'?: true;
  /** In place of a type. */
  readonly 'x-kubernetes-int-or-string'?: true;
  readonly 'x-kubernetes-list-type'?: 'map' | 'atomic';
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly CelRule[];
}

type Extra = Omit<Schema, 'type' | 'description' | 'properties' | 'items'>;

export function text(description: string, extra: Extra = {}): Schema {
  // A length for every string keeps the cost of CEL rules within the API server's budget.
  const bounded = extra.enum === undefined && extra.maxLength === undefined;
  return { type: 'string', description, ...(bounded ? { maxLength: 253 } : {}), ...extra };
}

export function whole(description: string, extra: Extra = {}): Schema {
  return { type: 'integer', description, ...extra };
}

export function flag(description: string, extra: Extra = {}): Schema {
  return { type: 'boolean', description, ...extra };
}

export function record(
  description: string,
  properties: Readonly<Record<string, Schema>>,
  extra: Extra = {},
): Schema {
  return { type: 'object', description, properties, ...extra };
}

/** A list that is replaced as a whole. */
export function list(description: string, items: Schema, maxItems: number): Schema {
  return { type: 'array', description, items, maxItems, 'x-kubernetes-list-type': 'atomic' };
}

/** A list whose items have a key, so that several writers can own items of it. */
export function keyedList(
  description: string,
  items: Schema,
  { key, maxItems }: { readonly key: string; readonly maxItems: number },
): Schema {
  return {
    ...list(description, items, maxItems),
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': [key],
  };
}

/** A name of at most 63 characters, with or without a domain before it. */
export const KEY_PATTERN =
  '^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$';
export const KEY_RULE: CelRule = {
  rule: `self.all(key, key.matches('${KEY_PATTERN}'))`,
  message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."',
};

/** A string map, like annotations. key-rules.ts has the operator's own check of the keys. */
export function stringMap(description: string, value: Extra = { maxLength: 4096 }): Schema {
  return {
    type: 'object',
    description,
    additionalProperties: { type: 'string', ...value },
    maxProperties: 64,
    'x-kubernetes-validations': [KEY_RULE],
  };
}

/** A valid Kubernetes label value. */
export const LABEL_VALUE: { readonly pattern: string; readonly maxLength: number } = {
  pattern: '^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$',
  maxLength: 63,
};

export function labelMap(description: string): Schema {
  return stringMap(description, LABEL_VALUE);
}

export interface Problem {
  readonly path: string;
  readonly message: string;
}

/** Validates a value against its schema. An absent value is valid. */
export function checkSchema(schema: Schema, value: unknown, path: string): readonly Problem[] {
  if (value === undefined || (value === null && schema.nullable === true)) return [];
  switch (schema.type) {
    case 'string':
      return typeof value === 'string' ? checkText(schema, value, path) : [wrongType(schema, path)];
    case 'integer':
      return Number.isInteger(value)
        ? checkWhole(schema, Number(value), path)
        : [wrongType(schema, path)];
    case 'boolean':
      return typeof value === 'boolean' ? [] : [wrongType(schema, path)];
    case 'array':
      return Array.isArray(value) ? checkList(schema, value, path) : [wrongType(schema, path)];
    case 'object':
      return typeof value === 'object' && value !== null && !Array.isArray(value)
        ? checkRecord(schema, value, path)
        : [wrongType(schema, path)];
    default:
      return checkNumberOrText(schema, value, path);
  }
}

/** A node without a type: a port, or a quantity like cpu: 0.5. */
function checkNumberOrText(schema: Schema, value: unknown, path: string): readonly Problem[] {
  if (typeof value === 'number') return checkWhole(schema, value, path);
  if (typeof value === 'string') return checkText(schema, value, path);
  return [{ path, message: 'must be a number or a string' }];
}

function checkText(schema: Schema, value: string, path: string): readonly Problem[] {
  const problems: Problem[] = [];
  if (schema.enum !== undefined && !schema.enum.includes(value)) {
    problems.push({ path, message: `must be one of ${schema.enum.join(', ')}` });
  }
  if (schema.pattern !== undefined && !new RegExp(schema.pattern).test(value)) {
    problems.push({ path, message: `must match ${schema.pattern}` });
  }
  if (value.length > (schema.maxLength ?? value.length)) {
    problems.push({ path, message: `must have at most ${schema.maxLength} characters` });
  }
  if (value.length < (schema.minLength ?? 0)) {
    problems.push({ path, message: `must have at least ${schema.minLength} characters` });
  }
  return problems;
}

function checkWhole(schema: Schema, value: number, path: string): readonly Problem[] {
  const problems: Problem[] = [];
  if (value < (schema.minimum ?? value)) {
    problems.push({ path, message: `must be at least ${schema.minimum}` });
  }
  if (value > (schema.maximum ?? value)) {
    problems.push({ path, message: `must be at most ${schema.maximum}` });
  }
  return problems;
}

function checkList(schema: Schema, value: readonly unknown[], path: string): readonly Problem[] {
  const { items, minItems = 0, maxItems = value.length } = schema;
  if (value.length < minItems) return [{ path, message: `must have ${minItems} or more items` }];
  const tooLong =
    value.length > maxItems ? [{ path, message: `must have at most ${maxItems} items` }] : [];
  const inner = value.flatMap((item, index) =>
    items === undefined ? [] : checkSchema(items, item, `${path}[${index}]`),
  );
  return [...tooLong, ...repeatedKeys(schema, value, path), ...inner];
}

/** Items of a keyed list must have unique keys. */
function repeatedKeys(schema: Schema, value: readonly unknown[], path: string): readonly Problem[] {
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  if (keys.length === 0) return [];
  const seen = new Set<string>();
  return value.flatMap((item, index) => {
    const fields = new Map(Object.entries(typeof item === 'object' && item !== null ? item : {}));
    const id = JSON.stringify(keys.map((key) => fields.get(key)));
    if (!seen.has(id)) {
      seen.add(id);
      return [];
    }
    return [{ path: `${path}[${index}]`, message: `repeats the ${keys.join(' and ')} of another` }];
  });
}

function checkRecord(schema: Schema, value: object, path: string): readonly Problem[] {
  const problems: Problem[] = [];
  const fields = new Map<string, unknown>(Object.entries(value));
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true;
  for (const name of schema.required ?? []) {
    if (!fields.has(name)) problems.push({ path: `${path}.${name}`, message: 'is required' });
  }
  for (const [name, field] of fields) {
    const inner = schema.properties?.[name] ?? schema.additionalProperties;
    if (inner !== undefined) problems.push(...checkSchema(inner, field, `${path}.${name}`));
    // An API server drops unknown fields silently, unless strict validation is requested.
    else if (!isOpen) problems.push({ path: `${path}.${name}`, message: 'unknown field' });
  }
  return problems;
}

function wrongType(schema: Schema, path: string): Problem {
  return { path, message: `must be of type ${schema.type}` };
}
