// Applies the policy of kubectl's preferences, which says what sign-in programs a kubeconfig may
// run. kubectl: pkg/kuberc; client-go: plugin/pkg/client/auth/exec.

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, isAbsolute, join, resolve, sep } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { readTextFile } from '../../lib/process/text-file.ts';
import { parseYaml } from '../../lib/yaml/yaml.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';

/**
 * Returns what to run for `command`, or throws if the policy forbids it. Under an allowlist that is
 * a whole path, since the kubeconfig may give the program another PATH.
 */
export function allowedProgram(command: string): string {
  const { KUBERC: named, KUBECTL_KUBERC: gate } = process.env;
  const path = named || join(homedir(), '.kube', 'kuberc');
  if (named === 'off' || gate?.toLowerCase() === 'false' || !(named || existsSync(path)))
    return command;
  const preferences = readPreferences(path);
  const allowlist = listAt(preferences, 'credentialPluginAllowlist');
  const policy = preferences['credentialPluginPolicy'] || 'AllowAll';
  if (policy === 'AllowAll' && allowlist.length === 0) return command;
  if (policy === 'AllowAll')
    throw new Error(`${path} has an allowlist, but not the policy Allowlist`);
  const program = pathOf(command);
  const allowed = allowlist.map((entry) =>
    pathOf(textAt(entry, 'command') ?? textAt(entry, 'name') ?? ''),
  );
  if (policy === 'Allowlist' && program !== undefined && allowed.includes(program)) return program;
  const reason =
    policy === 'Allowlist'
      ? 'it is not installed, or not in the allowlist'
      : `the policy is ${policy}`;
  throw new Error(`${path} does not allow the sign-in program ${command}: ${reason}`);
}

/** A file that cannot be read may hold a policy, so it allows nothing. */
function readPreferences(path: string): Json {
  try {
    return recordAt(parseYaml(readTextFile(path)));
  } catch (cause) {
    throw new Error(`error loading kuberc "${path}": ${messageOf(cause)}`, { cause });
  }
}

/** As Go's exec.LookPath, which follows no link and ignores the relative folders of PATH. */
function pathOf(command: string): string | undefined {
  if (command.includes(sep) || command.includes('/')) return resolve(command);
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter(isAbsolute);
  const names = process.platform === 'win32' ? [`${command}.exe`, command] : [command];
  return folders.flatMap((folder) => names.map((name) => join(folder, name))).find(existsSync);
}
