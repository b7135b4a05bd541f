// Merges kubeconfigs and chooses the server and the user, as kubectl does (client-go's
// tools/clientcmd). The first file that has a name supplies the whole entry, and the first that has
// a current context supplies that. Entries that are not chosen may be incomplete.

import { maybeYamlBoolean } from '../../lib/base/yaml-boolean.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';
import { entryProblem } from './kubeconfig-rules.ts';

export interface KubeconfigFile {
  readonly content: Json;
  /** Makes a path in this file absolute. */
  readonly resolve: (path: string) => string;
  /** The same for a program that gives credentials. */
  readonly resolveCommand: (command: string) => string;
}

/** The chosen context. `cluster` and `user` have the fields of a kubeconfig, with absolute paths. */
export interface Target {
  readonly context: string;
  readonly namespace: string | undefined;
  readonly cluster: Json;
  readonly user: Json;
}

interface Entry {
  readonly fields: Json;
  readonly file: KubeconfigFile;
}

const PATHS = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile'];
const INSECURE = 'insecure-skip-tls-verify';

/** Undefined if no context is named. Throws if the named one leads to no server. */
export function chooseTarget(files: readonly KubeconfigFile[], named?: string): Target | undefined {
  const context =
    named ?? files.map(({ content }) => nameOf(content['current-context'])).find(Boolean);
  if (context === undefined) return undefined;
  const chosen = findEntry(files, 'context', context)?.fields;
  if (chosen === undefined) throw new Error(`the kubeconfig has no context "${context}"`);
  const cluster = withPaths(findEntry(files, 'cluster', nameOf(chosen['cluster'])));
  const server = textAt(cluster, 'server');
  if (!server) throw new Error(`the kubeconfig names no server for the context "${context}"`);
  cluster[INSECURE] = maybeYamlBoolean(cluster[INSECURE]) === true;
  const user = withPaths(findEntry(files, 'user', nameOf(chosen['user'])));
  const problem = entryProblem(cluster, user);
  if (problem !== undefined) throw new Error(`the kubeconfig's context "${context}" ${problem}`);
  // Credentials never travel unencrypted. Impersonation does, for `kubectl proxy`.
  const fields = Object.entries(user).filter(
    ([key]) => /^https/i.test(server) || /^as\b/.test(key),
  );
  const namespace = nameOf(chosen['namespace']) || undefined;
  return { context, namespace, cluster, user: Object.fromEntries(fields) };
}

function findEntry(
  files: readonly KubeconfigFile[],
  kind: 'context' | 'cluster' | 'user',
  name: string,
): Entry | undefined {
  for (const file of files) {
    const found = listAt(file.content, `${kind}s`).find((each) => nameOf(each['name']) === name);
    if (found !== undefined) return { fields: recordAt(found, kind), file };
  }
  return undefined;
}

/** Paths are relative to the entry's own file. Empty fields count as absent, as in Go. */
function withPaths(entry: Entry | undefined): Record<string, unknown> {
  if (entry === undefined) return {};
  const { fields, file } = entry;
  const given = Object.entries(fields).filter(([, value]) => value !== null && value !== '');
  const resolved = given.map(([key, value]) => {
    if (PATHS.includes(key) && typeof value === 'string') return [key, file.resolve(value)];
    // The parser has decoded a value that was tagged !!binary.
    if (key.endsWith('-data') && String(value).includes('-----BEGIN ')) {
      return [key, Buffer.from(String(value)).toString('base64')];
    }
    const exec = key === 'exec' ? recordAt(fields, key) : undefined;
    const command = exec && textAt(exec, 'command');
    return [key, command ? { ...exec, command: file.resolveCommand(command) } : value];
  });
  return Object.fromEntries(resolved);
}

/** YAML reads some names as numbers or booleans. */
function nameOf(value: unknown): string {
  return ['string', 'number', 'boolean'].includes(typeof value) ? String(value) : '';
}
