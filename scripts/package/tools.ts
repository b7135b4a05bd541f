// Installs the packaging tools in a separate project, because several need the JavaScript API of
// TypeScript 6, which our compiler lacks.
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const VERSIONS = {
  '@arethetypeswrong/cli': '0.18.6',
  jest: '30.5.2',
  publint: '0.3.25',
  // rollup-plugin-dts does not accept version 5.
  rollup: '4.71.1',
  'rollup-plugin-dts': '6.5.1',
  typedoc: '0.28.20',
  typescript: '6.0.3',
};

/** npm runs scripts in the root of the repository. */
export const TOOLS: string = resolve('node_modules/.cache/package-tools');

export function installTools(): void {
  installPackages(TOOLS, VERSIONS);
}

/** Makes `folder` a project with these packages. */
export function installPackages(folder: string, versions: Readonly<Record<string, string>>): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ dependencies: versions }));
  const flags = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
  execFileSync('npm', ['install', ...flags], { cwd: folder });
}

export function toolPath(name: string): string {
  return join(TOOLS, 'node_modules/.bin', name);
}
