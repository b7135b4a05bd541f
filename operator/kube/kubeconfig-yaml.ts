// Parses the YAML of a kubeconfig. Each of two parsers refuses some files that kubectl reads, so
// that of @kubernetes/client-node goes first, and ours takes the rest.

import { loadYaml } from '@kubernetes/client-node';
import { messageOf } from '../../lib/base/message-of.ts';
import { firstDocument, parseYaml } from '../../lib/yaml/yaml.ts';

/** The part of js-yaml's state that the listener changes. */
interface LoaderState {
  implicitTypes: readonly { readonly tag?: string }[];
  result: unknown;
}

/** With `json`, the last of two equal keys wins, as in kubectl. */
const OPTIONS = { json: true, listener: keepStrings };

/** Undefined for an empty file. Errors never quote the text, which has keys. */
export function parseKubeconfig(text: string): unknown {
  try {
    return loadYaml(firstDocument(text), OPTIONS);
  } catch {
    return parseOrRefuse(text);
  }
}

function parseOrRefuse(text: string): unknown {
  try {
    return parseYaml(text);
  } catch (error) {
    // Even the parser's first line may quote a value, as the name of an alias or a tag.
    const [, line, column] = /^.*\((\d+):(\d+)\)(?:\n|$)/.exec(messageOf(error)) ?? [];
    throw new Error(`it is not valid YAML${line ? ` at line ${line}, column ${column}` : ''}`);
  }
}

/** Dates and bytes are strings to kubectl. The library does not export its parser's schemas. */
function keepStrings(_event: string, state: LoaderState): void {
  state.implicitTypes = state.implicitTypes.filter(({ tag }) => !tag?.endsWith(':timestamp'));
  if (state.result instanceof Date) state.result = state.result.toISOString();
  if (state.result instanceof Uint8Array) {
    const bytes = Buffer.from(state.result);
    // PEM belongs in the fields that end in "-data", which hold base64.
    state.result = bytes.toString(bytes.includes('-----BEGIN ') ? 'base64' : 'utf8');
  }
}
