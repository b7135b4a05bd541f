// Goal: who installs the package can run its programs and import its modules, from every kind of
// project. Method: the packed file is checked by publint and by "are the types wrong", and
// installed into an empty project; there the README's lines and the examples beside this file are
// compiled with each way of finding modules, and run against the package's own server. Fetches from
// npm's registry. `npm run test:slow -- package`.

import { deepStrictEqual, rejects } from 'node:assert';
import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { TOOLS, toolPath } from '../../scripts/package/tools.ts';
import { freePorts } from '../support/free-ports.ts';
import { checkLazyFeatures } from '../support/lazy-features.ts';
import { MemberProcess } from '../support/member-process.ts';
import { ROOT } from '../support/paths.ts';
import { runSuite } from '../support/suite.ts';
import type { Tally } from '../support/tally.ts';
import { checkInstalls } from './installs.ts';
import { recipeExamples } from './recipe-examples.ts';

/** All files of a project that installs nothing optional. */
const INSTALLED_BYTES_MAX = 6_000_000;
const INSTALL = ['install', '--no-audit', '--no-fund', '--prefer-offline'];
const EXAMPLES_NEED = ['@types/node@26', '@opentelemetry/api@1', '@opentelemetry/sdk-trace@3'];
const COMPILER = join(ROOT, 'node_modules/.bin/tsc');
/** Their examples start their own etcd. */
const SERVER_PAGES = ['testing', 'embedding'];
const TIMEOUT_MS = 300_000;
const README_ENDPOINT = '127.0.0.1:2379';

interface Packed {
  readonly filename: string;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string }[];
}

const PARTS: Readonly<Record<string, (steps: Tally, archive: string) => Promise<unknown>>> = {
  lint: lintPackage,
  project: checkFullProject,
  'small-project': checkSmallProject,
  features: checkFeatures,
  installs: (steps) => checkInstalls(steps, folder),
  'api-docs': (steps) =>
    steps.run('every export is documented', () =>
      run(ROOT, process.execPath, ['dist/scripts/gen-api-docs.js', '--emit', 'none']),
    ),
};

/** Both are set before the parts run. */
let folder: string;
let packed: Packed;

await runSuite({
  title: 'package',
  parts: Object.entries(PARTS).map(([name, check]) => ({
    name,
    run: (tally) => tally.tell(name, (steps) => check(steps, join(folder, packed.filename))),
  })),
  async around(_tally, runParts) {
    folder = mkdtempSync(join(tmpdir(), 'etcd-package-'));
    try {
      packed = await pack();
      await runParts();
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  },
});

async function pack(): Promise<Packed> {
  await run(ROOT, process.execPath, ['dist/scripts/build-package.js']);
  const packing = await run(join(ROOT, 'dist/package'), 'npm', [
    'pack',
    '--json',
    '--pack-destination',
    folder,
  ]);
  const [first] = JSON.parse(packing.slice(packing.indexOf('['))) as readonly Packed[];
  if (first === undefined) throw new Error(`npm packed nothing: ${packing}`);
  return first;
}

async function lintPackage(steps: Tally, archive: string): Promise<void> {
  await steps.run('has programs and modules, and no tests', async () => contentOf(packed));
  await steps.run('publint', () => run(folder, toolPath('publint'), ['--strict', archive]));
  await steps.run('are the types wrong', async () => {
    await run(folder, toolPath('attw'), [archive, '--format', 'ascii']);
    return '';
  });
}

async function checkFullProject(steps: Tally, archive: string): Promise<void> {
  const project = mkdtempSync(join(folder, 'project-'));
  cpSync(join(import.meta.dirname, 'project'), project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }');
  await run(project, 'npm', [...INSTALL, archive, ...EXAMPLES_NEED]);
  await checkProject(steps, project);
  await compileServerPages(steps, project);
}

function contentOf({ files, unpackedSize: size }: Packed): string {
  const wrong = files.filter(({ path }) => /^dist\/(?:test|bench|scripts)\//.test(path));
  if (wrong.length > 0) throw new Error(`it has ${wrong.map(({ path }) => path).join(', ')}`);
  if (size > INSTALLED_BYTES_MAX) throw new Error(`it has ${size} bytes`);
  return `${files.length} files, ${size} bytes`;
}

async function checkProject(steps: Tally, project: string): Promise<void> {
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const bin = join(project, 'node_modules/.bin/etcd-ts');
  const member = new MemberProcess({ dataDir: join(project, 'data'), clientPort, peerPort, bin });
  try {
    await member.ready();
    steps.pass('its server starts');
    writeFileSync(join(project, 'readme.ts'), firstExample('README.md', member.endpoint));
    writeFileSync(join(project, 'readme-zh.ts'), firstExample('README.zh-CN.md', member.endpoint));
    writeFileSync(join(project, 'etcd3.ts'), firstExample('docs/etcd3.md', member.endpoint));
    const recipes = recipeExamples(member.endpoint);
    for (const { name, source } of recipes) writeFileSync(join(project, `${name}.ts`), source);
    for (const settings of ['bundler', 'node16', 'nodenext']) {
      await steps.run(`compiles with ${settings}`, () =>
        run(project, COMPILER, ['-p', `tsconfig.${settings}.json`]),
      );
    }
    for (const example of [
      'built/readme.js',
      'built/readme-zh.js',
      'built/etcd3.js',
      'built/module.js',
      'built/required-types.cjs',
      'required.cjs',
    ]) {
      await steps.run(`runs ${example}`, () =>
        run(project, process.execPath, [example, member.endpoint]),
      );
    }
    for (const { name, printed } of recipes) {
      await steps.run(`runs ${name}`, async () => {
        deepStrictEqual(
          (await run(project, process.execPath, [`built/${name}.js`])).split('\n'),
          printed,
        );
        return '';
      });
    }
    await steps.run('etcdctl-ts reads what they wrote', () =>
      run(project, 'npx', ['etcdctl-ts', '--endpoints', member.endpoint, 'get', 'greeting']),
    );
    await steps.run('etcdutl-ts reads a snapshot', async () => {
      await run(project, 'npx', [
        'etcdctl-ts',
        '--endpoints',
        member.endpoint,
        'snapshot',
        'save',
        'saved.db',
      ]);
      return run(project, 'npx', ['etcdutl-ts', 'snapshot', 'status', 'saved.db']);
    });
    await steps.run('Jest requires it', () => run(project, toolPath('jest'), ['jest.spec.cjs']));
    await withoutStore(steps, project, member.endpoint);
  } finally {
    await member.stop();
  }
}

/** As TypeScript, against the installed package and the real types of Vitest and Jest. */
async function compileServerPages(steps: Tally, project: string): Promise<void> {
  const pages = join(project, 'pages');
  mkdirSync(join(pages, 'node_modules'));
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(pages, 'node_modules/vitest'));
  symlinkSync(join(TOOLS, 'node_modules/@jest'), join(pages, 'node_modules/@jest'));
  for (const page of SERVER_PAGES) {
    for (const [index, source] of scriptsOf(page).entries()) {
      writeFileSync(join(pages, `${page}-${index + 1}.ts`), source);
    }
  }
  for (const [resolution, module] of Object.entries({ node16: 'node16', bundler: 'esnext' })) {
    await steps.run(
      `the examples of ${SERVER_PAGES.join(' and ')} compile with ${resolution}`,
      () => run(pages, COMPILER, ['-p', '.', '--module', module, '--moduleResolution', resolution]),
    );
  }
}

function scriptsOf(page: string): readonly string[] {
  const text = readFileSync(join(ROOT, `docs/${page}.md`), 'utf8');
  const scripts = [...text.matchAll(/```js\n(.*?)```/gs)].map(([, source = '']) => source);
  if (scripts.length === 0) throw new Error(`docs/${page}.md has no examples`);
  return scripts;
}

/** Without optional packages: the examples that start their own etcd and need no test runner. */
async function checkSmallProject(steps: Tally, archive: string): Promise<void> {
  const project = mkdtempSync(join(folder, 'small-'));
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  await steps.run('installs no other package', async () => {
    await run(project, 'npm', [...INSTALL, '--omit=optional', archive]);
    const files = readdirSync(join(project, 'node_modules'), { recursive: true, encoding: 'utf8' });
    deepStrictEqual(
      files.filter((file) => file.endsWith('/package.json')),
      ['etcd-ts/package.json'],
    );
    return run(project, 'du', ['-sk', 'node_modules']);
  });
  for (const page of SERVER_PAGES) {
    for (const [index, source] of scriptsOf(page).entries()) {
      if (/'(?:vitest|@jest\/globals)'/.test(source)) continue;
      writeFileSync(join(project, 'example.mjs'), source);
      await steps.run(`runs example ${index + 1} of docs/${page}.md`, async () => {
        await run(project, process.execPath, ['example.mjs']);
        return '';
      });
    }
  }
}

/** Each feature names the package that it lacks, and works once the peers are installed. */
async function checkFeatures(steps: Tally, archive: string): Promise<void> {
  const project = mkdtempSync(join(folder, 'features-'));
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  await run(project, 'npm', [...INSTALL, archive]);
  const bin = join(project, 'node_modules/.bin');
  const s3 = ['--archive-url=s3://bucket', '--archive-s3-endpoint=http://127.0.0.1:1'];
  const azure = ['--archive-url=azblob://etcd', '--archive-azure-endpoint=http://127.0.0.1:1'];
  const lacking = {
    '@aws-sdk/': s3,
    '@azure/': azure,
    '@opentelemetry/': ['--enable-distributed-tracing'],
  };
  for (const [scope, args] of Object.entries(lacking)) {
    await steps.run(`${args[0]} names the package to install`, async () => {
      const [clientPort = 0, peerPort = 0] = await freePorts(2);
      const dataDir = mkdtempSync(join(project, 'data-'));
      const options = { dataDir, clientPort, peerPort, bin: join(bin, 'etcd-ts'), args };
      const started = MemberProcess.start(options).then((member) => member.kill());
      await rejects(started, new RegExp(`npm install ${scope}`));
      return '';
    });
  }
  const { devDependencies, optionalDependencies } = JSON.parse(
    readFileSync(join(ROOT, 'package.json'), 'utf8'),
  );
  const peers = Object.entries({ ...devDependencies, ...optionalDependencies })
    .filter(([name]) => Object.keys(lacking).some((scope) => name.startsWith(scope)))
    .map(([name, version]) => `${name}@${version}`);
  await run(project, 'npm', [...INSTALL, ...peers]);
  await checkLazyFeatures(steps, {
    directory: project,
    command: (program, variables) => [
      'env',
      ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
      join(bin, program.endsWith('backup') ? program : `${program}-ts`),
    ],
  });
}

/** As on a machine for which RocksDB has no build. */
async function withoutStore(steps: Tally, project: string, endpoint: string): Promise<void> {
  rmSync(join(project, 'node_modules/@nxtedition'), { recursive: true });
  await steps.run('the client works without the store', () =>
    run(project, process.execPath, ['built/module.js', endpoint]),
  );
  await steps.run('the server says what is missing', async () => {
    const start = run(project, 'npx', ['etcd-ts', '--data-dir', join(folder, 'none')]);
    const reason = await start.then(() => 'it started', String);
    const sentence = 'the package @nxtedition/rocksdb is not installed';
    if (!reason.includes(sentence)) throw new Error(reason);
    return '';
  });
}

/** What a page tells people to write. */
function firstExample(page: string, endpoint: string): string {
  const [, lines] = /```ts\n(.*?)```/s.exec(readFileSync(join(ROOT, page), 'utf8')) ?? [];
  if (lines === undefined) throw new Error(`${page} has no TypeScript`);
  if (!lines.includes(README_ENDPOINT)) throw new Error(`${page} does not use ${README_ENDPOINT}`);
  return lines.replaceAll(README_ENDPOINT, endpoint);
}

/** The last line of its output; throws all of it when it fails. */
async function run(cwd: string, command: string, args: readonly string[]): Promise<string> {
  const options = { cwd, timeout: TIMEOUT_MS, maxBuffer: 1 << 26 };
  try {
    const { stdout } = await promisify(execFile)(command, args, options);
    return stdout.trim();
  } catch (error) {
    const { stdout = '', stderr = '' } = error as { stdout?: string; stderr?: string };
    throw new Error(`${command} ${args.join(' ')} failed:\n${stdout}${stderr}`, { cause: error });
  }
}
