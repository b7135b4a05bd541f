// Finds and reads the kubeconfigs that kubectl would read: the one that a flag names, or else those
// of KUBECONFIG, or else ~/.kube/config. Only the first kind must exist.

import { existsSync } from 'node:fs';
import { delimiter, dirname, join, resolve, sep } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { hasCode } from '../../lib/process/files.ts';
import { readTextFile } from '../../lib/process/text-file.ts';
import { isJson } from './decode.ts';
import type { KubeconfigFile } from './kubeconfig.ts';
import { parseKubeconfig } from './kubeconfig-yaml.ts';

/** Throws if a file cannot be read, since the next one may lead to another cluster. */
export function readKubeconfigs(named: string | undefined): readonly KubeconfigFile[] {
  return (named === undefined ? defaultPaths() : [named]).flatMap((path) => {
    try {
      return readKubeconfig(path);
    } catch (cause) {
      if (named === undefined && hasCode(cause, 'ENOENT')) return [];
      throw new Error(`error loading config file "${path}": ${messageOf(cause)}`, { cause });
    }
  });
}

function defaultPaths(): readonly string[] {
  const { KUBECONFIG: list, HOME, USERPROFILE } = process.env;
  if (list) return [...new Set(list.split(delimiter))].filter((path) => path !== '');
  const homes = process.platform === 'win32' ? [HOME, USERPROFILE] : [HOME];
  const paths = homes.flatMap((home) => (home ? join(home, '.kube', 'config') : []));
  return paths.filter((path) => existsSync(path)).slice(0, 1);
}

function readKubeconfig(path: string): KubeconfigFile {
  const content = parseKubeconfig(readTextFile(path)) ?? {};
  if (!isJson(content)) throw new Error('it is not a mapping of keys');
  const beside = (name: string): string => resolve(dirname(path), name);
  return {
    content,
    resolve: beside,
    // A bare name is for the PATH, and a program that is not there may be in the working directory.
    resolveCommand: (command) =>
      command.includes(sep) && existsSync(beside(command)) ? beside(command) : command,
  };
}
