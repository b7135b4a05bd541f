// Parses YAML as etcd and kubectl do (sigs.k8s.io/yaml over go-yaml). Unlike js-yaml, it accepts
// unindented lines in flow lists and quoted strings (as in etcd's own sample), duplicate keys (the
// last wins), and anything after the first document. Numbers follow Go: 010 is eight and 1:30 is a
// string. Booleans stay strings, because whether "on" is a boolean depends on the key.

import {
  boolYaml11Tag,
  defineScalarTag,
  floatCoreTag,
  load,
  mapTag,
  mergeTag,
  NOT_RESOLVED,
  nullYaml11Tag,
  Schema,
  seqTag,
  strTag,
  YAMLException,
} from 'js-yaml';
import { INT64_END, parseGoInteger } from '../base/go-number.ts';

const goIntegerTag = defineScalarTag<number>('tag:yaml.org,2002:int', {
  implicit: true,
  resolve: (source) => {
    const value = parseGoInteger(source, -INT64_END, 2n * INT64_END);
    return typeof value === 'number' ? value : NOT_RESOLVED;
  },
  identify: () => false,
});

/** Programs such as PyYAML write these tags. A value gets them only if it names them. */
const EXPLICIT_TAGS = Object.entries({
  binary: (source: string) => Buffer.from(source, 'base64').toString(),
  bool: String,
  timestamp: String,
}).map(([name, resolve]) =>
  defineScalarTag<string>(`tag:yaml.org,2002:${name}`, { resolve, identify: () => false }),
);

const GO_SCHEMA = new Schema([
  strTag,
  seqTag,
  mapTag,
  mergeTag,
  nullYaml11Tag,
  goIntegerTag,
  floatCoreTag,
  ...EXPLICIT_TAGS,
]);

/** For values whose keys are not ours: an unquoted "on" is true. */
export const WITH_BOOLEANS: Schema = GO_SCHEMA.withTags(boolYaml11Tag);

/** The first document of `text`; undefined for an empty one. Throws YAMLException. */
export function parseYaml(text: string, schema: Schema = GO_SCHEMA): unknown {
  const document = firstDocument(text);
  if (!/^[^#\r\n]*[^#\s]/m.test(document)) return undefined;
  try {
    return load(document, { schema, json: true });
  } catch (refusal) {
    if (!(refusal instanceof YAMLException)) throw refusal;
    return loadIndented(document, schema, refusal);
  }
}

/** Retries with continuation lines indented. If that fails too, throws the original error. */
function loadIndented(document: string, schema: Schema, refusal: YAMLException): unknown {
  const indented = indentOpenLines(document);
  if (indented === document) throw refusal;
  try {
    return load(indented, { schema, json: true });
  } catch (cause) {
    if (cause instanceof YAMLException) throw refusal;
    throw cause;
  }
}

/** Up to the end marker or the beginning of the second document: etcd reads no further. */
export function firstDocument(text: string): string {
  const lines = text.split('\n');
  let isBegun = false;
  for (const [index, line] of lines.entries()) {
    const isMarker = /^(?:---|\.\.\.)(?:\s|$)/.test(line);
    if (isMarker && isBegun) return lines.slice(0, index).join('\n');
    isBegun ||= isMarker || !/^\s*(?:[#%].*)?\r?$/.test(line);
  }
  return text;
}

/** The line that begins a block scalar, as the value of a key or as an item. */
const BLOCK_SCALAR = /^(?:( *(?:- +)*)[\w./-]+:|( *(?:- +)*)-) +[|>][-+\d]*(?: +#.*)?\s*$/;

/**
 * Indents each line that starts inside brackets or quotes deeper than the line that opened them.
 * Whitespace is insignificant there. The lines of a block scalar ("|", ">") stay as they are.
 */
export function indentOpenLines(document: string): string {
  let indentation = '';
  let quote = '';
  let depth = 0;
  let blockColumn = Infinity;
  const result: string[] = [];
  for (const line of document.split('\n')) {
    if (line.trim() === '' || line.search(/\S/) > blockColumn) {
      result.push(line);
      continue;
    }
    const isOpen = depth > 0 || quote !== '';
    if (!isOpen) indentation = ' '.repeat((/^ *(?:- +)*/.exec(line)?.[0].length ?? 0) + 2);
    const shown = isOpen ? indentation + line.trimStart() : line;
    result.push(shown.replace(/([[{,:])\t+/g, '$1 '));
    ({ quote, depth } = scanLine(line, { quote, depth }));
    const [, beforeKey, beforeDash] = (!isOpen && BLOCK_SCALAR.exec(line)) || [];
    blockColumn = (beforeKey ?? beforeDash)?.length ?? Infinity;
  }
  return result.join('\n');
}

interface Open {
  /** The quote that is open, or nothing. */
  readonly quote: string;
  /** How many brackets are open. */
  readonly depth: number;
}

/** The open quote and brackets after a line. They can open only at the start of a value. */
function scanLine(line: string, open: Open): Open {
  let { quote, depth } = open;
  let before = ' ';
  for (let index = 0; index < line.length; index++) {
    const char = line.charAt(index);
    if (quote !== '') {
      const isEscape =
        quote === '"' ? char === '\\' : char === "'" && line.charAt(index + 1) === "'";
      if (isEscape) index++;
      else if (char === quote) quote = '';
      before = char;
      continue;
    }
    const isStart = /[\s[{,]/.test(before);
    if (char === '#' && /\s/.test(before)) break;
    if (isStart && (char === '"' || char === "'")) quote = char;
    else if ((isStart || depth > 0) && (char === '[' || char === '{')) depth++;
    else if (depth > 0 && (char === ']' || char === '}')) depth--;
    before = char;
  }
  return { quote, depth };
}
