// Reads our .proto files into the form that the generators use. Annotations in trailing comments
// control the generated TypeScript (@id, @always, @zero, @presence).

import protobuf from 'protobufjs';

export interface Field {
  /** As in the .proto file. */
  readonly name: string;
  /** lowerCamelCase, acronyms as words. */
  readonly property: string;
  readonly number: number;
  readonly type: string;
  readonly repeated: boolean;
  /** The full name of its oneof. */
  readonly oneof: string | undefined;
  readonly marks: ReadonlySet<string>;
}

export interface Message {
  readonly kind: 'message';
  readonly name: string;
  readonly fields: Field[];
}

export interface EnumType {
  readonly kind: 'enum';
  readonly name: string;
  readonly values: [name: string, value: number][];
  /** The same names as in the .proto file. */
  readonly names: string[];
}

/** One line of a service. */
export interface Method {
  /** "/etcdserverpb.KV/Put". */
  readonly path: string;
  readonly request: string;
  readonly response: string;
  readonly kind: 'unary' | 'serverStream' | 'bidi';
  /** The JSON gateway's routes, if any, from the trailing comment. */
  readonly routes: readonly string[];
}

export interface Schema {
  readonly file: string;
  readonly syntax: 'proto2' | 'proto3';
  readonly package: string;
  readonly imports: string[];
  readonly types: (Message | EnumType)[];
  readonly methods: Method[];
}

/** lowerCamelCase of a .proto name; acronyms become words: grantedTTL -> grantedTtl, member_ID -> memberId. */
export function propertyName(name: string): string {
  const words = name.split(/_|(?<=[a-z0-9])(?=[A-Z])/).map((word) => word.toLowerCase());
  return words.map((word, i) => (i === 0 ? word : capitalised(word))).join('');
}

function capitalised(word: string): string {
  return word.slice(0, 1).toUpperCase() + word.slice(1);
}

/** Throws with the line of a syntax error. */
export function parseSchema(file: string, text: string): Schema {
  const options = { keepCase: true, alternateCommentMode: true, preferTrailingComment: true };
  const { root, package: packageName = '', imports = [] } = protobuf.parse(text, options);
  const declared = root.define(packageName).nestedArray;
  return {
    file,
    syntax: text.includes('syntax = "proto2"') ? 'proto2' : 'proto3',
    package: packageName,
    imports,
    types: declared.flatMap(typesOf),
    methods: declared.flatMap((one) =>
      one instanceof protobuf.Service ? one.methodsArray.map(methodOf) : [],
    ),
  };
}

/** A message comes before its nested types. */
function typesOf(declared: protobuf.ReflectionObject): (Message | EnumType)[] {
  const name = typeName(declared.name, declared.parent);
  if (declared instanceof protobuf.Type) {
    const fields = declared.fieldsArray.map(fieldOf);
    return [{ kind: 'message', name, fields }, ...declared.nestedArray.flatMap(typesOf)];
  }
  if (!(declared instanceof protobuf.Enum)) return [];
  const values = Object.entries(declared.values).map(([key, value]): [string, number] => [
    propertyName(key),
    value,
  ]);
  return [{ kind: 'enum', name, values, names: Object.keys(declared.values) }];
}

function fieldOf(field: protobuf.Field): Field {
  const { name, id, type, repeated, partOf, parent, comment } = field;
  if (field.map) throw new Error(`${name} is a map, which the generators do not support`);
  return {
    name,
    property: propertyName(name),
    number: id,
    type: typeName(type, parent),
    repeated,
    oneof: partOf?.fullName.slice(1),
    marks: new Set(comment?.match(/@\w+/g)),
  };
}

/** Without its package. A nested enum called just "Type" borrows the name of its message. */
function typeName(written: string, parent: protobuf.Namespace | null): string {
  const short = written.slice(written.lastIndexOf('.') + 1);
  return short === 'Type' ? `${parent?.name}Type` : short;
}

function methodOf(method: protobuf.Method): Method {
  const { parent, name, requestStream, responseStream, comment } = method;
  return {
    path: `/${parent?.fullName.slice(1)}/${name}`,
    request: method.requestType,
    response: method.responseType,
    kind: requestStream ? 'bidi' : responseStream ? 'serverStream' : 'unary',
    routes: /^POST (.*)/.exec(comment ?? '')?.[1]?.split(' ') ?? [],
  };
}
