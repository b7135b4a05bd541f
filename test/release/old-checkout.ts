// Copies an earlier release's sources, and points its tests at today's package: public imports go
// to `etcd-ts`, and the programs that the tests start are the package's. Imports of private
// helpers stay with the old sources.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';

const PUBLIC_FILES = {
  'client/index.ts': 'etcd-ts',
  'client/etcd3/index.ts': 'etcd-ts/etcd3',
  'server/embed/index.ts': 'etcd-ts/server',
  'server/testing/index.ts': 'etcd-ts/testing',
  'testing/index.ts': 'etcd-ts/testing',
};

const DEEP_IMPORT = /import \{([^}]*)\} from '[./]+\/(?:client\/[\w-]+|\w+\/base\/errors)\.ts'/g;

/** `copy` must be a place from which `etcd-ts` resolves to `installed`. */
export function copyAgainstPackage(release: string, copy: string, installed: string): void {
  const filter = (path: string) => !['node_modules', 'dist', '.cache'].includes(basename(path));
  cpSync(release, copy, { recursive: true, filter });
  // With its name, the copy would import itself.
  writeFileSync(join(copy, 'package.json'), '{ "type": "module" }');
  for (const [file, name] of Object.entries(PUBLIC_FILES)) {
    if (existsSync(join(copy, file))) writeFileSync(join(copy, file), `export * from '${name}';`);
  }
  redirectDeepImports(release, copy);
  redirectPrograms(join(copy, 'test/support'), installed);
}

function redirectDeepImports(release: string, copy: string): void {
  const wasPublic = new Set(
    readFileSync(join(release, 'client/index.ts'), 'utf8')
      .replace(/export type \{.*?\}/gs, '')
      .match(/(?<=[{,]\s+)\w+(?=,| \})/g),
  );
  for (const name of readdirSync(join(copy, 'test'), { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.ts')) continue;
    const file = join(copy, 'test', name);
    const text = readFileSync(file, 'utf8').replace(DEEP_IMPORT, (statement, list: string) => {
      const names = list.split(',').map((each) => each.trim());
      const others = names.filter((each) => !wasPublic.has(each));
      const moved = names.filter((each) => wasPublic.has(each));
      return `import { ${moved} } from 'etcd-ts'; ${statement.replace(list, others.join())}`;
    });
    writeFileSync(file, text);
  }
}

function redirectPrograms(support: string, installed: string): void {
  const script = (path: string) => createRequire(import.meta.url).resolve(join(installed, path));
  const programs = {
    etcd: script('dist/bundle/etcd.cjs'),
    etcdctl: script('dist/ctl/etcdctl.cjs'),
    etcdutl: script('dist/ctl/etcdutl.js'),
  };
  const json = JSON.stringify(programs);
  if (existsSync(join(support, 'programs.ts'))) {
    writeFileSync(join(support, 'programs.ts'), `export const PROGRAMS = ${json};`);
    return;
  }
  // 0.1.0 started its sources.
  const server = join(support, 'server-process.ts');
  replaceIn(server, /resolve\(ROOT, 'server\/cli\/main.ts'\)/, `${json}.etcd`);
  replaceIn(server, /\.\.\.TS_LOADER_ARGS,/, '');
  const tool = join(support, 'tool-process.ts');
  replaceIn(tool, /symlinkSync\(.*?const script = .*?;/s, `const script = ${json}[name];`);
}

function replaceIn(file: string, pattern: RegExp, replacement: string): void {
  const text = readFileSync(file, 'utf8');
  if (!pattern.test(text)) throw new Error(`${file} lacks ${pattern}`);
  writeFileSync(file, text.replace(pattern, replacement));
}
