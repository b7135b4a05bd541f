// Goal: the rules of CONTRIBUTING.md and docs/adr hold in every file. Method: all sources are read
// as text; imports are compared with the table below, which is the one of the architecture. A
// failure names file and line, and is mended in the file: the tables here change only together with
// the decision they stand for.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  allFiles,
  codeOf,
  folderOf,
  imports,
  isGeneratedSource,
  matches,
  packageOf,
  ROOT,
  readSource,
  relativeImports,
  sources,
  textMatches,
} from './support/sources.ts';

/** Which folders a folder may import: their values, or only their types. */
interface Allowed {
  readonly values: readonly string[];
  readonly types?: readonly string[];
}

/** A longer list raises this; nothing lowers it. */
const END_TO_END_TESTS_MIN = 348;

const SERVER =
  'raft mvcc lease auth alarm v2 identity apply repair storage http2 cluster discovery node archive rpc http listen config log tracing console host';

const IMPORTS: Readonly<Record<string, Allowed>> = {
  'lib/base': { values: [] },
  'lib/proto': { values: lib('base') },
  'lib/process': { values: lib('base') },
  'lib/yaml': { values: lib('base') },
  'lib/age': { values: lib('base process') },
  'lib/bucket': { values: lib('base process age') },
  'lib/command-line': { values: lib('base process') },
  client: { values: lib('base proto process') },
  'server/raft': { values: lib('base') },
  'server/mvcc': { values: lib('base') },
  'server/lease': { values: lib('base proto') },
  'server/auth': { values: lib('base proto') },
  'server/alarm': { values: lib('base proto') },
  'server/v2': { values: lib('base proto') },
  'server/identity': { values: lib('base process'), types: server('auth node') },
  'server/http2': { values: lib('base') },
  'server/apply': {
    values: [...lib('base proto'), ...server('mvcc lease auth alarm')],
    types: server('v2'),
  },
  'server/repair': { values: lib('base'), types: server('config') },
  'server/storage': {
    values: [...lib('base proto process'), ...server('repair')],
    types: server('raft mvcc'),
  },
  'server/cluster': { values: lib('base proto process'), types: server('raft repair') },
  'server/discovery': { values: [...lib('base proto process'), 'client', ...server('config')] },
  'server/node': {
    values: [...lib('base proto process'), ...server('raft apply mvcc lease auth alarm')],
    types: server('storage cluster'),
  },
  'server/archive': {
    values: [
      ...lib('base proto process age bucket'),
      ...server('raft apply mvcc lease auth alarm storage cluster node'),
    ],
  },
  'server/rpc': {
    values: [...lib('base proto process'), ...server('http2 node')],
    types: server('apply auth mvcc'),
  },
  'server/http': {
    values: [...lib('base proto process'), ...server('node v2')],
    types: server('apply rpc'),
  },
  'server/listen': {
    values: [...lib('base process'), ...server('http2')],
    types: server('rpc http'),
  },
  'server/config': { values: lib('base yaml') },
  'server/log': { values: lib('base process') },
  'server/tracing': { values: lib('base process'), types: server('config rpc') },
  'server/console': {
    values: [...lib('base proto'), ...server('auth mvcc cluster rpc http')],
    types: ['lib/process', ...server('lease node')],
  },
  'server/host': {
    values: [...lib('base process'), ...server('listen')],
    types: server('config'),
  },
  'server/member': { values: [...lib('base proto process yaml age bucket'), ...server(SERVER)] },
  'server/proxy': {
    values: [
      ...lib('base proto process'),
      'client',
      ...server('discovery config log listen http rpc http2 node mvcc host'),
    ],
  },
  'server/embed': {
    values: [...lib('base process'), ...server('config node raft storage host member')],
    types: server('log'),
  },
  'server/testing': {
    values: [...lib('base proto process'), 'client', ...server('node rpc embed')],
    types: server('member'),
  },
  'server/cli': {
    values: [...lib('base process'), ...server('config log storage host member proxy')],
  },
  // The types of its API, and the arithmetic of intervals.
  console: { values: ['lib/base', ...server('console')] },
  ctl: {
    values: [
      ...lib('base proto process age bucket command-line'),
      'client',
      ...server('storage cluster discovery archive auth identity config member cli listen v2'),
    ],
  },
  'operator/api': { values: lib('base') },
  'operator/model': { values: operator('api') },
  'operator/specs': { values: [...lib('base'), ...operator('api')], types: operator('model') },
  'operator/certificates': {
    values: [...lib('base process'), ...operator('api')],
    types: operator('model'),
  },
  'operator/reconcile': { values: [...lib('base'), ...operator('api model specs')] },
  'operator/kube': {
    values: [...lib('base process yaml'), ...operator('api certificates')],
    types: operator('model'),
  },
  'operator/member': {
    values: [...lib('base process'), 'client', ...operator('api')],
    types: operator('model'),
  },
  'operator/controller': {
    values: [...lib('base process'), ...operator('api model reconcile')],
    types: operator('kube member'),
  },
  'operator/kubectl': { values: [...lib('base process command-line'), ...operator('api kube')] },
  'operator/cli': {
    values: [
      ...lib('base process'),
      ...operator('api model specs reconcile kube member controller'),
    ],
  },
};

function lib(names: string): readonly string[] {
  return names.split(' ').map((name) => `lib/${name}`);
}

function server(names: string): readonly string[] {
  return names.split(' ').map((name) => `server/${name}`);
}

function operator(names: string): readonly string[] {
  return names.split(' ').map((name) => `operator/${name}`);
}

/** Folders outside of the table. They may import whatever they measure, generate or test. */
const FREE = ['scripts', 'bench', 'test'];

/** Where a package may be imported; everything else is not imported at all. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  '@node-rs/crc32': ['server/storage'],
  '@nxtedition/rocksdb': ['server/storage'],
  '@aws-sdk/client-s3': ['lib/bucket', 'test'],
  '@aws-sdk/lib-storage': ['lib/bucket'],
  '@azure/identity': ['lib/bucket'],
  '@azure/storage-blob': ['lib/bucket', 'test'],
  'age-encryption': ['lib/age', 'bench', 'test'],
  '@grpc/grpc-js': ['client', 'test'],
  '@opentelemetry/api': ['server/tracing'],
  '@opentelemetry/core': ['server/tracing'],
  '@opentelemetry/exporter-trace-otlp-grpc': ['server/tracing'],
  '@opentelemetry/exporter-trace-otlp-proto': ['server/tracing'],
  '@opentelemetry/resources': ['server/tracing'],
  '@opentelemetry/sdk-trace': ['server/tracing'],
  '@kubernetes/client-node': ['operator/kube', 'test'],
  'pprof-format': ['server/http'],
  croner: ['operator/controller'],
  '@peculiar/asn1-schema': ['operator/certificates', 'server/listen', 'test'],
  '@peculiar/asn1-x509': ['operator/certificates', 'server/listen', 'test'],
  koffi: ['lib/process', 'test'],
  pino: ['server/log', 'operator/cli'],
  ws: ['server/listen', 'test'],
  'js-yaml': ['console', 'lib/yaml', 'operator/cli', 'operator/kubectl', 'scripts', 'test'],
  // Itself, by the name that others know.
  'etcd-ts': ['test'],
  'etcd-ts/operator/api': ['test'],
  vitest: ['test', '.'],
  rolldown: ['scripts', 'test'],
  'tar-stream': ['scripts'],
  protobufjs: ['scripts'],
  preact: ['console'],
  '@codemirror/commands': ['console'],
  '@codemirror/lang-json': ['console'],
  '@codemirror/lang-yaml': ['console'],
  '@codemirror/language': ['console'],
  '@codemirror/lint': ['console'],
  '@codemirror/state': ['console'],
  '@codemirror/view': ['console'],
  '@lezer/highlight': ['console'],
  diff: ['console'],
  'playwright-core': ['test'],
  'axe-core': ['test'],
  'fast-check': ['test'],
  '@marcbachmann/cel-js': ['test'],
  fengari: ['test'],
  'dns-packet': ['test'],
  etcd3: ['bench', 'test'],
  cockatiel: ['test'],
};

const PURE = [
  ...server('raft mvcc lease auth alarm v2 apply repair http2 config'),
  ...['api', 'model', 'specs', 'reconcile'].map((name) => `operator/${name}`),
];

/** Modules of Node that decide and do nothing else. */
const PURE_MODULES = ['node:net', 'node:path'];

/** Pure folders that have no asynchronous code either. */
const SYNC = [...server('raft lease auth alarm v2 repair'), 'operator/model', 'operator/reconcile'];

/** Folders under server/ that may use Buffer: they hold bytes of the network or the disk. */
const BUFFER = server(
  'storage console identity rpc listen http cli config log member proxy host testing',
);

const IMPURE =
  /(?<![.\w#$])(?:Date(?!\.(?:parse|UTC)\(|\((?!\)))|performance|crypto|setTimeout|setInterval|setImmediate|clearTimeout|clearInterval|clearImmediate|queueMicrotask|process|console|fetch)(?![\w$]|\s*\??:)|Math\.random/;
const ASYNCHRONOUS = /(?<![.\w#$])(?:async|await|Promise)(?![\w$])/;

/** Files longer than the limit, with the reason. */
const LONG_FILES: ReadonlySet<string> = new Set([
  // One row per flag.
  'server/config/flag-table.ts',
  // One data structure: descent, split and merge share the path in its private fields.
  'server/mvcc/key-tree.ts',
]);

/** Exports that no code here uses, with the reason. */
const USED_OUTSIDE: ReadonlySet<string> = new Set([
  // Programs that use the client library build transactions with them.
  'txnOp',
  'compareRange',
  // The Dockerfile has them too, and a test compares.
  'DEBIAN_SUITE',
  'NODE_MAJOR',
]);

const LINES_MAX = 600;
const COLUMNS_MAX = 100;
const README_LINES_MAX = 60;

describe('the checks themselves', () => {
  it('see code and nothing else', () => {
    const text = `// Date
const a = 'Date'; /* Date
 Date */ const b = \`Date\`; const c = x / Date.now() / 2;
const d = { fetch: 1 }.fetch + /'Date'/.source; process.exit(1);
`;
    const sample = { path: 'x.ts', folder: 'x', text, code: codeOf(text) };
    expect(matches([sample], IMPURE)).toEqual([
      expect.stringContaining('const c = x / Date.now() / 2;'),
      expect.stringContaining('process.exit(1);'),
    ]);
    expect(sample.code.split('\n')).toHaveLength(5);
  });

  it('tell imports of types from imports of values', () => {
    const text = `import type { A } from './a.ts';
import { type B, type C } from './b.ts';
import {
  type D,
  e,
} from './d.ts';
import './f.ts';
export { g } from './g.ts';
const h = await import('./h.ts');
`;
    const found = imports({ path: 'x.ts', folder: 'x', text, code: codeOf(text) });
    expect(found.map(({ specifier, typeOnly, line }) => [specifier, typeOnly, line])).toEqual([
      ['./a.ts', true, 1],
      ['./b.ts', true, 2],
      ['./d.ts', false, 3],
      ['./f.ts', false, 7],
      ['./g.ts', false, 8],
      ['./h.ts', false, 9],
    ]);
  });
});

describe('imports', () => {
  it('follow the table of folders', () => {
    const wrong: string[] = [];
    for (const source of sources) {
      const allowed = IMPORTS[source.folder];
      if (allowed === undefined) continue;
      for (const { target, typeOnly, line } of relativeImports(source)) {
        const folder = folderOf(target);
        if (folder === source.folder || allowed.values.includes(folder)) continue;
        if (typeOnly && allowed.types?.includes(folder) === true) continue;
        wrong.push(`${source.path}:${line} imports ${typeOnly ? 'types of ' : ''}${folder}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it('know every folder', () => {
    const unknown = sources.filter(
      ({ path, folder }) =>
        path.includes('/') && IMPORTS[folder] === undefined && !FREE.includes(folder),
    );
    expect(unknown.map((source) => source.path)).toEqual([]);
  });

  it('have no cycles between folders', () => {
    const finished = new Set<string>();
    const visit = (folder: string, path: readonly string[]): void => {
      if (path.includes(folder)) throw new Error(`cycle: ${[...path, folder].join(' > ')}`);
      if (finished.has(folder)) return;
      const { values = [], types = [] } = IMPORTS[folder] ?? {};
      for (const next of [...values, ...types]) visit(next, [...path, folder]);
      finished.add(folder);
    };
    for (const folder of Object.keys(IMPORTS)) visit(folder, []);
  });

  it('of packages stay in their folders', () => {
    const wrong: string[] = [];
    for (const source of sources) {
      for (const { specifier, line } of imports(source)) {
        if (/^(?:\.|node:)/.test(specifier)) continue;
        const name = packageOf(specifier);
        if (PACKAGES[name]?.includes(source.folder) === true) continue;
        wrong.push(`${source.path}:${line} imports ${specifier}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it('run one way: lib, client, then server and operator, which never reach each other', () => {
    for (const [folder, { values, types = [] }] of Object.entries(IMPORTS)) {
      for (const target of [...values, ...types]) {
        if (folder.startsWith('lib/') || folder === 'client') expect(target).toMatch(/^lib\//);
        if (target.startsWith('lib/') || target === 'client') continue;
        if (folder.startsWith('server/')) expect(target).toMatch(/^server\//);
        if (folder.startsWith('operator/')) expect(target).toMatch(/^operator\//);
      }
    }
  });
});

describe('purity', () => {
  it('has no clocks, randomness, timers or I/O in pure folders', () => {
    const pure = sources.filter((source) => PURE.includes(source.folder));
    const impureImports = pure.flatMap((source) =>
      imports(source)
        .filter(({ specifier }) => specifier.startsWith('node:'))
        .filter(({ specifier }) => !PURE_MODULES.includes(specifier))
        .map(({ specifier, line }) => `${source.path}:${line} imports ${specifier}`),
    );
    expect([...impureImports, ...matches(pure, IMPURE)]).toEqual([]);
  });

  it('has no asynchronous code in synchronous folders', () => {
    const sync = sources.filter((source) => SYNC.includes(source.folder));
    expect(matches(sync, ASYNCHRONOUS)).toEqual([]);
  });

  it('keeps Buffer where bytes come from outside', () => {
    const other = sources.filter(
      (source) => source.path.startsWith('server/') && !BUFFER.includes(source.folder),
    );
    expect(matches(other, /(?<![.\w#$])Buffer(?![\w$])/)).toEqual([]);
  });
});

describe('output', () => {
  it('goes through lib/process/output.ts, which knows what to do when it cannot be written', () => {
    const programs = sources.filter(
      ({ path, folder }) => folder !== 'lib/process' && !path.endsWith('.test.ts'),
    );
    expect(matches(programs, /\bprocess\.std(?:out|err)\.write\b|\bconsole\./)).toEqual([]);
  });
});

describe('timers', () => {
  it('of a member come from lib/process/real-timers.ts, which fake timers do not reach', () => {
    // The proxies cannot be embedded, and server/testing is the side of the test.
    const wrong = sources
      .filter(
        ({ path, folder }) =>
          path.startsWith('server/') && !server('proxy testing').includes(folder),
      )
      .flatMap(({ path, text, code }) => {
        const real = /\{([^}]*)\} from '[./]*lib\/process\/real-timers/.exec(text)?.[1] ?? '';
        const used = code.match(/(?<![.\w#$])(?:set|clear)(?:Timeout|Interval|Immediate)\b/g) ?? [];
        return [...used, ...(text.match(/'node:timers\b/) ?? [])]
          .filter((name) => !real.includes(name))
          .map((name) => `${path} ${name}`);
      });
    expect(wrong).toEqual([]);
  });
});

describe('files', () => {
  it('open with a comment that says what they do', () => {
    const bare = sources.filter(({ text }) => !/^(?:#!.*\n)?\/[/*]/.test(text));
    expect(bare.map((source) => source.path)).toEqual([]);
  });

  it(`have at most ${LINES_MAX} lines`, () => {
    const long = sources.filter(
      ({ path, text }) => text.split('\n').length > LINES_MAX + 1 && !LONG_FILES.has(path),
    );
    expect(long.map((source) => source.path)).toEqual([]);
  });

  it(`have comments of at most ${COLUMNS_MAX} columns`, () => {
    const wide = sources.flatMap(({ path, text }) =>
      text
        .split('\n')
        .map((line, index) => ({ line, place: `${path}:${index + 1}` }))
        .filter(({ line }) => line.length > COLUMNS_MAX && /^\s*(?:\/\/|\/?\*)/.test(line))
        // Drawings, tables and code are as wide as they are.
        .filter(({ line }) => !/\S {2,}\S|(?:\/\/|\*) {2,}|->|\||`/.test(line)),
    );
    expect(wide.map(({ place }) => place)).toEqual([]);
  });

  it('have names in kebab case', () => {
    const name = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.[a-z]+)*$/;
    const wrong = sources.filter(({ path }) => !path.split('/').every((part) => name.test(part)));
    expect(wrong.map((source) => source.path)).toEqual([]);
  });

  it('export by name and own what they export', () => {
    // Vitest and VitePress read a default export; a declaration file describes somebody else's
    // module; what the package exports is a list.
    const configs = ['vitest.config.ts', 'scripts/site/config.mjs'];
    const others = sources.filter(
      ({ path }) => !configs.includes(path) && !/\.d\.ts$|\/index\.ts$/.test(path),
    );
    const wrong = [
      ...matches(others, /^\s*export\s+default\b/),
      ...matches(others, /^\s*export\s+(?:type\s+)?(?:\*|\{[^}]*\}\s*from)/),
    ];
    expect(wrong).toEqual([]);
  });

  it('export what something that is not a test uses', () => {
    const own = sources.filter(({ path }) => !path.startsWith('test/'));
    const usersOf = new Map<string, number>();
    const all = [...own, ...allFiles.filter(isGeneratedSource).map(readSource)];
    for (const { code } of all) {
      for (const [name] of code.matchAll(/[A-Za-z_$][\w$]*/g)) {
        usersOf.set(name, (usersOf.get(name) ?? 0) + 1);
      }
    }
    const declared = /^export (?:async )?(?:const|function\*?|(?:abstract )?class) (\w+)/gm;
    const unused = own.flatMap(({ path, code }) =>
      [...code.matchAll(declared)]
        .map(([, name = '']) => name)
        .filter((name) => usersOf.get(name) === 1 && !USED_OUTSIDE.has(name))
        .map((name) => `${path} ${name}`),
    );
    expect(unused).toEqual([]);
  });

  it('leave nothing to do without an issue, and no test out', () => {
    const others = sources.filter((source) => source.path !== 'test/tidy.test.ts');
    const undone = textMatches(others, /\b(?:TODO|FIXME|XXX)\b(?!.*#\d)/);
    const left = matches(others, /\b(?:it|test|describe)\.(?:only|skip|todo)\b/);
    expect([...undone, ...left]).toEqual([]);
  });

  it('exist where shell scripts, the Dockerfile and npm scripts name them', () => {
    const named =
      /\b(?:lib|server|client|ctl|operator|scripts|bench|test)\/[\w./-]+\.(?:ts|js|mjs|sh)\b/g;
    const missing = allFiles
      .filter((path) => /\.sh$|^bin\/|^\.ci\/|^Dockerfile$|^package\.json$/.test(path))
      .flatMap((path) =>
        (readFileSync(join(ROOT, path), 'utf8').match(named) ?? [])
          .filter((name) => !allFiles.includes(name.replace(/\.(?:js|d\.ts)$/, '.ts')))
          .map((name) => `${path} ${name}`),
      );
    expect(missing).toEqual([]);
  });

  it('name no place of one machine', () => {
    const texts = allFiles
      .filter((path) => /\.(?:[cm]?[jt]s|md|json|ya?ml|sh|txt|proto)$|^bin\/|^\.ci\//.test(path))
      .filter((path) => path !== 'test/tidy.test.ts' && path !== 'package-lock.json')
      .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }));
    expect(textMatches(texts, /(?<![\w.])\/(?:work|home|Users)\/\w/)).toEqual([]);
  });
});

describe('documents', () => {
  it('describe every folder', () => {
    const folders = new Set(
      sources.map((source) => source.folder).filter((folder) => IMPORTS[folder] !== undefined),
    );
    const missing = [...folders].filter((folder) => !allFiles.includes(`${folder}/README.md`));
    expect(missing).toEqual([]);
    const long = [...folders]
      .map((folder) => `${folder}/README.md`)
      .filter(
        (path) => readFileSync(join(ROOT, path), 'utf8').split('\n').length > README_LINES_MAX + 1,
      );
    expect(long).toEqual([]);
  });

  it('name every part of the folders that put a member together', () => {
    const missing = sources
      .filter(({ folder }) => server('cli config log host member').includes(folder))
      .filter(({ path, folder }) => {
        const page = readFileSync(join(ROOT, folder, 'README.md'), 'utf8');
        return !page.includes(`\`${path.slice(folder.length + 1).replace(/\/.*/, '/')}\``);
      });
    expect(missing.map(({ path }) => path)).toEqual([]);
  });

  it('show how to start and how to test', () => {
    const readme = readFileSync(join(ROOT, 'README.md'), 'utf8');
    expect(readme).toMatch(/npm (?:ci|install) && npm start/);
    expect(readme).toMatch(/npm (?:ci|install) && npm test/);
  });

  it("run what stays in the shell's own process, which is the one npm passes signals to", () => {
    const manifest = readFileSync(join(ROOT, 'package.json'), 'utf8');
    for (const script of ['start', 'cluster', 'operator']) {
      expect(manifest).toMatch(new RegExp(`"${script}": "exec `));
    }
  });

  it('lock the packages of every platform', () => {
    // npm leaves out what its registry does not have, and then npm ci refuses the file everywhere.
    const lock: unknown = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
    const paths = keysAt(lock, 'packages');
    const wanted = paths.flatMap((path) => keysAt(lock, 'packages', path, 'optionalDependencies'));
    const missing = wanted.filter((name) => !paths.some((path) => path.endsWith(`/${name}`)));
    expect(missing).toEqual([]);
  });

  it("lose none of etcd's end-to-end tests that pass", () => {
    const lines = readFileSync(join(ROOT, 'test/compat/e2e-pass.txt'), 'utf8').split('\n');
    const tests = lines.map((line) => line.replace(/#.*/, '').trim()).filter((line) => line !== '');
    expect(new Set(tests).size).toBe(tests.length);
    expect(tests.length).toBeGreaterThanOrEqual(END_TO_END_TESTS_MIN);
  });

  it('give a reason for every dependency', () => {
    const manifest: unknown = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    const pages = ['docs/dependencies.md', 'CONTRIBUTING.md'];
    const reasons = pages.map((page) => readFileSync(join(ROOT, page), 'utf8')).join();
    const missing = [
      ...keysAt(manifest, 'dependencies'),
      ...keysAt(manifest, 'optionalDependencies'),
      ...keysAt(manifest, 'devDependencies'),
    ].filter((name) => !reasons.includes(`\`${name}\``));
    expect(missing).toEqual([]);
  });
});

/** The keys of what lies under a path of keys; none when there is nothing. */
function keysAt(value: unknown, ...path: readonly string[]): readonly string[] {
  const [key, ...rest] = path;
  if (typeof value !== 'object' || value === null) return [];
  if (key === undefined) return Object.keys(value);
  return key in value ? keysAt(Reflect.get(value, key), ...rest) : [];
}
