// Finds what a YAML text says but its parsed value lacks. Go's parser drops the earlier value of a
// repeated key and every later document, and joins the lines of a list item, all without a word.

import { EVENT_ID, type Event, getScalarValue, parseEvents, SCALAR_STYLE } from 'js-yaml';
import { at } from '../base/assert.ts';
import { countBefore } from '../base/count-before.ts';
import { firstDocument, indentOpenLines } from './yaml.ts';

export interface Loss {
  /** Where the slip is, from 1. */
  readonly line: number;
  /** Names the lines, but quotes no value. */
  readonly problem: string;
  /** The text that has no effect, on one line. */
  readonly lost: string;
}

interface Key {
  readonly name: string | undefined;
  readonly start: number;
}

interface Collection {
  readonly isMapping: boolean;
  readonly isInList: boolean;
  readonly keys: Key[];
  childCount: number;
}

/** In the order of their lines. Never throws. */
export function findLosses(text: string): readonly Loss[] {
  const document = firstDocument(text);
  const losses = [...lossesWithin(document), ...lossAfter(document, text)];
  return losses.sort((a, b) => a.line - b.line);
}

function lossAfter(document: string, text: string): readonly Loss[] {
  const lost = oneLine(
    text.slice(document.length).replace(/^(?:(?:---|\.\.\.)(?=\s|$)|%.*)/gm, ''),
  );
  if (lost === '') return [];
  const line = document.split('\n').length + 1;
  return [{ line, problem: `line ${line} ends the first document, and no other is read`, lost }];
}

function lossesWithin(document: string): readonly Loss[] {
  const { source, events } = eventsOf(document);
  const lineAt = lineFinder(source);
  const losses: Loss[] = [];
  const open: Collection[] = [];
  for (const event of events) {
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) {
      const ended = open.pop();
      for (const loss of ended ? repeatedKeys(source, ended, lineAt) : []) losses.push(loss);
      continue;
    }
    const parent = open.at(-1);
    const isInList = parent?.isMapping === false;
    if (parent?.isMapping === true && parent.childCount++ % 2 === 0) {
      parent.keys.push(keyOf(source, event));
    }
    if (event.type === EVENT_ID.SCALAR) {
      const written = source.slice(event.valueStart, event.valueEnd).trim();
      if (!isInList || event.style !== SCALAR_STYLE.PLAIN || !/[\r\n]/.test(written)) continue;
      const line = lineAt(event.valueStart + written.search(/(?<=[\r\n]\s*)\S/));
      const problem = `line ${line} continues the list item of line ${lineAt(event.valueStart)} (is a dash or a comma missing, or the indentation wrong?)`;
      losses.push({ line, problem, lost: oneLine(written) });
    } else if (event.type !== EVENT_ID.ALIAS) {
      open.push({ isMapping: event.type === EVENT_ID.MAPPING, isInList, keys: [], childCount: 0 });
    }
  }
  return losses;
}

/** Indenting moves no text to another line. */
function eventsOf(document: string): { readonly source: string; readonly events: Event[] } {
  for (const source of [document, indentOpenLines(document)]) {
    try {
      return { source, events: parseEvents(source, {}) };
    } catch {
      // Whether a text is refused is for `parseYaml` to say.
    }
  }
  return { source: '', events: [] };
}

function keyOf(source: string, event: Event): Key {
  if (event.type === EVENT_ID.SCALAR) {
    const isQuoted = /["']/.test(source.charAt(event.valueStart - 1));
    return { name: getScalarValue(source, event), start: event.valueStart - Number(isQuoted) };
  }
  return { name: undefined, start: 'anchorStart' in event ? event.anchorStart : -1 };
}

function* repeatedKeys(
  source: string,
  { keys, isInList }: Collection,
  lineAt: (offset: number) => number,
): Generator<Loss> {
  const texts = new Map<string, { readonly start: number; readonly end: number | undefined }>();
  for (const [index, { name, start }] of keys.entries()) {
    if (name === undefined) continue;
    const earlier = texts.get(name);
    texts.set(name, { start, end: keys[index + 1]?.start });
    if (earlier === undefined) continue;
    // Of two merges, the first wins where they differ.
    const lost = name === '<<' ? /.*/.exec(source.slice(start))?.[0] : undefined;
    const line = lineAt(start);
    const hint = isInList ? ' (is a dash missing?)' : '';
    yield {
      line,
      problem: `line ${line} repeats the key ${JSON.stringify(name)} of line ${lineAt(earlier.start)}${hint}`,
      lost: oneLine(lost ?? source.slice(earlier.start, earlier.end)).replace(/,$/, ''),
    };
  }
}

function lineFinder(source: string): (offset: number) => number {
  const ends = [...source.matchAll(/\r\n?|\n/g)].map(({ index }) => index);
  return (offset) => 1 + countBefore(ends.length, (i) => at(ends, i) < offset);
}

function oneLine(text: string): string {
  const lines = text.split(/[\r\n]/).map((line) => line.trim());
  return lines.filter((line) => line !== '' && !line.startsWith('#')).join(' ');
}
