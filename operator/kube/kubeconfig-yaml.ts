// Parses the YAML of a kubeconfig.

import { messageOf } from '../../lib/base/message-of.ts';
import { parseYaml, WITH_BOOLEANS } from '../../lib/yaml/yaml.ts';
import { type Json, listAt, recordAt } from './decode.ts';

/** Undefined for an empty file. Errors never quote the text, which has keys. */
export function parseKubeconfig(text: string): unknown {
  try {
    const content = parseYaml(text);
    // A sign-in program gets an extension as JSON, where true differs from "true".
    const typed = clustersOf(parseYaml(text, WITH_BOOLEANS));
    for (const [index, cluster] of clustersOf(content).entries()) {
      const extensions = typed[index]?.['extensions'];
      if (extensions !== undefined) Object.assign(cluster, { extensions });
    }
    return content;
  } catch (error) {
    // Even the parser's first line may quote a value, as the name of an alias or a tag.
    const [, line, column] = /^.*\((\d+):(\d+)\)(?:\n|$)/.exec(messageOf(error)) ?? [];
    throw new Error(`it is not valid YAML${line ? ` at line ${line}, column ${column}` : ''}`);
  }
}

function clustersOf(content: unknown): readonly Json[] {
  return listAt(recordAt(content), 'clusters').map((entry) => recordAt(entry, 'cluster'));
}
