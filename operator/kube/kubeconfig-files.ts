// Finds and reads the kubeconfigs that kubectl would read: the one that a flag names, or else those
// of KUBECONFIG, or else ~/.kube/config. Only the first kind must exist.

import { existsSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { hasCode } from '../../lib/process/files.ts';
import { readTextFile } from '../../lib/process/text-file.ts';
import { isJson } from './decode.ts';
import type { KubeconfigFile } from './kubeconfig.ts';
import { defaultPaths } from './kubeconfig-paths.ts';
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
