// Parses the YAML of a kubeconfig.

import { messageOf } from '../../lib/base/message-of.ts';
import { parseYaml } from '../../lib/yaml/yaml.ts';

/** Undefined for an empty file. Errors never quote the text, which has keys. */
export function parseKubeconfig(text: string): unknown {
  try {
    return parseYaml(text);
  } catch (error) {
    // Even the parser's first line may quote a value, as the name of an alias or a tag.
    const [, line, column] = /^.*\((\d+):(\d+)\)(?:\n|$)/.exec(messageOf(error)) ?? [];
    throw new Error(`it is not valid YAML${line ? ` at line ${line}, column ${column}` : ''}`);
  }
}
