// Goal: a program written against a release keeps working. Method: exports, flags, commands,
// resource fields and chart values are listed from the code, routes and metrics from its text, and
// compared with released.txt; UPDATE=1 adds the new ones to it. A failure is a removal.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { expect, it, vi } from 'vitest';
import type { Command } from '../../lib/command-line/command.ts';
import { USAGE } from '../../operator/cli/flags.ts';
import { FLAGS } from '../../server/config/flag-values.ts';
import { ROOT, sources } from '../support/sources.ts';

const RELEASED = join(import.meta.dirname, 'released.txt');

// The programs start when they are imported: here they hand over their commands instead.
const started = vi.hoisted(() => ({ mains: [] as unknown[], programs: [] as Command[] }));
vi.mock('../../lib/process/run-main.ts', () => ({
  runMain: (main: () => unknown) => started.mains.push(main()),
}));
vi.mock('../../lib/command-line/program.ts', () => ({
  runProgram: (program: Command) => started.programs.push(program),
}));

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const manifest = JSON.parse(read('package.json'));

async function exported() {
  const names: string[] = Object.keys(manifest.bin).map((name) => `program ${name}`);
  for (const [subpath, target] of Object.entries<{ default?: string }>(manifest.exports)) {
    if (target.default === undefined) continue;
    const source = target.default.replace(/^.\/dist\/(.*)\.js$/, '$1.ts');
    for (const [name, value] of Object.entries<{ prototype?: object }>(
      await import(join(ROOT, source)),
    )) {
      const methods = Object.getOwnPropertyNames(value?.prototype ?? {});
      const members = methods.filter((method) => method !== 'constructor');
      names.push(
        ...['', ...members.map((m) => `.${m}`)].map((m) => `export ${subpath} ${name}${m}`),
      );
    }
    for (const [, type] of read(source).matchAll(/\btype (\w+),?/g))
      names.push(`type ${subpath} ${type}`);
    for (const [, list = ''] of read(source).matchAll(/export type \{(.*?)\}/gs)) {
      names.push(
        ...(list.match(/\w+(?=\s*(?:,|$))/g) ?? []).map((type) => `type ${subpath} ${type}`),
      );
    }
  }
  return names;
}

function commandsOf(command: Command, parent = ''): string[] {
  const name = `${parent}${command.use.split(' ')[0]}`;
  const flags = [...(command.flags ?? []), ...(command.sharedFlags ?? [])];
  return [
    `command ${name}`,
    ...flags.map((flag) => `flag ${name} --${flag.name}`),
    ...flags.flatMap(({ short }) => (short === undefined ? [] : `flag ${name} -${short}`)),
    ...(command.commands ?? []).flatMap((inner) => commandsOf(inner, `${name} `)),
  ];
}

async function commands() {
  for (const path of [
    'ctl/etcdctl',
    'ctl/etcdutl',
    'ctl/etcd-ts-backup',
    'operator/kubectl/kubectl-etcd-ts',
  ]) {
    await import(join(ROOT, `${path}.ts`));
  }
  await Promise.all(started.mains);
  expect(started.programs).toHaveLength(4);
  return [
    ...started.programs.flatMap((program) => commandsOf(program)),
    ...[...FLAGS.keys()].map((name) => `flag etcd --${name}`),
    ...[...USAGE.matchAll(/^ {2}(--[\w-]+)/gm)].map(([, flag]) => `flag operator ${flag}`),
  ];
}

function inText(kind: string, folders: RegExp, pattern: RegExp) {
  return sources
    .filter(({ path }) => folders.test(path))
    .flatMap(({ text }) => [...text.matchAll(pattern)].map(([, name]) => `${kind} ${name}`));
}

interface Schema {
  type?: string;
  properties?: Record<string, Schema>;
  items?: Schema;
}

function fieldsOf({ properties = {}, items }: Schema, path: string): string[] {
  const inner = Object.entries(properties).flatMap(([key, each]) =>
    fieldsOf(each, `${path}.${key}`),
  );
  return [path, ...inner, ...(items === undefined ? [] : fieldsOf(items, path))];
}

/** Every field with its type, since a changed type breaks stored objects too. */
function typesOf({ properties = {}, items, type }: Schema, path: string): string[] {
  const inner = Object.entries(properties).flatMap(([key, each]) =>
    typesOf(each, `${path}.${key}`),
  );
  return [
    `${path} ${type}`,
    ...inner,
    ...(items === undefined ? [] : typesOf(items, `${path}.[]`)),
  ];
}

function resources() {
  return readdirSync(join(ROOT, 'manifests/crds')).flatMap((file) => {
    const [{ spec }] = loadAll(read(`manifests/crds/${file}`)) as [
      {
        spec: {
          names: { kind: string };
          versions: { name: string; schema: { openAPIV3Schema: Schema } }[];
        };
      },
    ];
    return spec.versions.flatMap(({ name, schema }) => [
      ...fieldsOf(schema.openAPIV3Schema, `field ${name} ${spec.names.kind}`),
      ...typesOf(schema.openAPIV3Schema, `typed ${spec.names.kind}`),
    ]);
  });
}

it('the public surface has all that was released', async () => {
  const present = new Set([
    ...(await exported()),
    ...(await commands()),
    ...inText('route', /^server\/(?:rpc|http|console|cluster)\//, /['`](\/[a-z][\w./-]+)['`]/g),
    ...inText(
      'metric',
      /^(?:server|operator\/cli)\//,
      /(?:'|^ +)((?:etcd|grpc|process|os)_[a-z\d_]+)[':]/gm,
    ),
    ...resources(),
    ...readdirSync(join(ROOT, 'charts')).flatMap((chart) =>
      fieldsOf(JSON.parse(read(`charts/${chart}/values.schema.json`)), `value ${chart} `),
    ),
  ]);
  const released = existsSync(RELEASED) ? readFileSync(RELEASED, 'utf8').trimEnd().split('\n') : [];
  if (process.env['UPDATE'] === '1') {
    writeFileSync(RELEASED, `${[...new Set([...released, ...present])].sort().join('\n')}\n`);
  }
  expect(released.filter((name) => !present.has(name))).toEqual([]);
  const kinds = new Set(released.map((name) => name.split(' ')[0]));
  expect([...kinds].sort().join(' ')).toBe(
    'command export field flag metric program route type typed value',
  );
});
