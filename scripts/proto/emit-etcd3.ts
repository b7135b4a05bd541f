// Generates client/etcd3/gen/rpc.ts: etcd's messages, enums and services, named as in the npm
// package etcd3.
import { memberName } from '../../client/etcd3/enum.ts';
import { RPCS, type Rpc } from '../../client/etcd3/methods.ts';
import { ENUMS } from '../../lib/proto/gen/json-table.ts';
import type { JsonField, JsonMessage } from '../../lib/proto/json/descriptor.ts';

const HEAD = [
  '// Made by scripts/gen-etcd3.ts from the files in lib/proto. Do not edit: change the source and run',
  '// `npm run gen:etcd3`.',
  "import type { CallOptions } from '@grpc/grpc-js';",
  "import { type IDuplexStream, type IResponseStream, ServiceClient } from '../calls.ts';",
  "import { enumOf } from '../enum.ts';",
].join('\n');

export function emitEtcd3(): string {
  const received = reachable(RPCS.map(({ response }) => response));
  const messages = reachable(RPCS.flatMap(({ request, response }) => [request, response]));
  const services = [...new Set(RPCS.map(({ service }) => service))];
  const classes = (lead: string): string =>
    block(services.map((name) => `${name}: ${lead}${name}Client,`));
  const parts = [
    HEAD,
    ...Object.keys(ENUMS).map(emitEnum),
    ...[...messages].map((message) => emitMessage(message, received.has(message))),
    ...services.map(emitService),
    `/** The client class of each service. */\nexport const Services: ${classes('typeof ')} = ${classes('')};`,
    `/** The call that options are chosen for. */\nexport type CallContext =\n${RPCS.map(emitContext).join('\n')};`,
  ];
  return `${parts.join('\n\n')}\n`;
}

function reachable(roots: readonly JsonMessage[]): ReadonlySet<JsonMessage> {
  const found = new Set(roots);
  for (const { fields } of found) {
    for (const { message } of fields) if (message !== undefined) found.add(message);
  }
  return found;
}

function block(lines: readonly string[]): string {
  return `{\n${lines.map((line) => `  ${line}\n`).join('')}}`;
}

function enumName(name: string): string {
  return name === 'PermissionType' ? 'Permission' : name;
}

function emitEnum(source: string): string {
  const name = enumName(source);
  const members = Object.entries(ENUMS[source] ?? {}).map(([key, n]) => `${memberName(key)}: ${n}`);
  const literal = `{ ${members.join(', ')} }`;
  return `/** etcd's ${source}. */
export const ${name}: Readonly<${literal}> = enumOf(${literal});
/** A value of etcd's ${source}. */
export type ${name} = (typeof ${name})[keyof typeof ${name}];`;
}

function emitMessage({ name, fields }: JsonMessage, isReceived: boolean): string {
  const lines = fields.map((field) => {
    const one = typeOf(field, isReceived);
    const type = field.isRepeated ? `Array<${one}>` : one;
    return isReceived ? `${field.name}: ${type};` : `${field.name}?: ${type} | undefined;`;
  });
  return `/** etcd's ${name}. */\nexport interface I${name} ${block(lines)}`;
}

function typeOf({ kind, message, numbers }: JsonField, isReceived: boolean): string {
  if (message !== undefined) return `I${message.name}`;
  if (kind === 'bool') return 'boolean';
  if (kind === 'bytes') return 'Buffer';
  // etcd3 declares 32-bit hashes as strings too, though it returns numbers.
  if (kind !== 'enum') return isReceived || kind === 'string' ? 'string' : 'string | number';
  const name = enumName(Object.keys(ENUMS).find((key) => ENUMS[key] === numbers) ?? '');
  return isReceived ? `keyof typeof ${name}` : `${name} | keyof typeof ${name}`;
}

function emitService(name: string): string {
  const methods = RPCS.filter(({ service }) => service === name).flatMap(emitMethod);
  return `/** etcd's ${name} service, without namespaces. */
export class ${name}Client extends ServiceClient ${block(methods)}`;
}

function hasParams({ kind, request }: Rpc): boolean {
  return kind === 'unary' && request.fields.length > 0;
}

function emitMethod(rpc: Rpc): readonly string[] {
  const { service, name, kind, request, response } = rpc;
  const result = {
    unary: `I${response.name}`,
    serverStream: `IResponseStream<I${response.name}>`,
    bidi: `IDuplexStream<I${request.name}, I${response.name}>`,
  }[kind];
  const [parameter, argument] = hasParams(rpc) ? [`req: I${request.name}, `, 'req'] : ['', '{}'];
  const target = `'${service}', '${name}'`;
  return [
    `/** Calls ${rpc.method.path}. */`,
    `${name}(${parameter}options?: CallOptions): Promise<${result}> {`,
    `  return this.calls.${kind === 'unary' ? `exec(${target}, ${argument}` : `open(${target}`}, options);`,
    '}',
  ];
}

function emitContext(rpc: Rpc): string {
  const params = hasParams(rpc) ? `; params: I${rpc.request.name}` : '';
  return `  | { service: '${rpc.service}'; method: '${rpc.name}'; isStream: ${rpc.kind !== 'unary'}${params} }`;
}
