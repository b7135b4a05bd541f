// Finds the names that a mistyped word was most likely meant to be: for commands, flags and keys of
// files.

/** The most typos for which a name is still suggested. */
const EDITS_MAX = 4;

/** Longer than any flag, command or key. A comparison costs the product of both lengths. */
const WORD_LENGTH_MAX = 100;

/**
 * The names closest to `word`, in their original order: fewest letters added, dropped, changed or
 * swapped, ignoring case. A prefix match counts as one edit. Short words need a closer match: one
 * edit in three letters.
 *
 *   nearestWords('helth', ['hashkv', 'health', 'status'])    ['health']
 *   nearestWords('pre', ['prefix', 'prev-kv', 'rev'])        ['prefix', 'prev-kv']
 *   nearestWords('foo', ['prefix'])                          []
 */
export function nearestWords(word: string, names: Iterable<string>): readonly string[] {
  if (word === '' || word.length > WORD_LENGTH_MAX) return [];
  const typed = word.toLowerCase();
  let fewest = Math.min(Math.max(Math.floor(typed.length / 3), 1), EDITS_MAX);
  let found: string[] = [];
  for (const name of names) {
    const known = name.toLowerCase();
    const edits = known.startsWith(typed) ? 1 : editsBetween(typed, known);
    if (edits > fewest) continue;
    if (edits < fewest) found = [];
    fewest = edits;
    found.push(name);
  }
  return found;
}

/** A line to append to the refusal of an unknown flag; empty when no flag is near. */
export function flagHint(name: string, known: Iterable<string>): string {
  return hintOf(nearestWords(name, known).map((near) => `--${near}`));
}

/** The same for a command. */
export function commandHint(word: string, known: Iterable<string>): string {
  return hintOf(nearestWords(word, known).map((near) => `"${near}"`));
}

function hintOf(meant: readonly string[]): string {
  return meant.length === 0 ? '' : `\nDid you mean ${meant.join(' or ')}?`;
}

/**
 * Fields of the log line about an unknown environment variable, with the one that was meant. etcd
 * adds the value, which may be a password under any name.
 */
export function variableFields(variable: string, known: Iterable<string>): Record<string, string> {
  // Their common prefix would make all of them look alike.
  const prefix = variable.slice(0, variable.indexOf('_') + 1);
  const names = Array.from(known, (name) => name.slice(prefix.length));
  const [meant] = nearestWords(variable.slice(prefix.length), names);
  const fields = { 'environment-variable': variable };
  return meant === undefined ? fields : { ...fields, 'did-you-mean': prefix + meant };
}

/**
 * The optimal string alignment distance: Levenshtein's, with two swapped neighbours as one edit.
 */
export function editsBetween(a: string, b: string): number {
  let older: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const isSame = a[i - 1] === b[j - 1];
      const changed = (row[j - 1] ?? 0) + (isSame ? 0 : 1);
      let edits = Math.min(changed, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1);
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (isSwapped) edits = Math.min(edits, (older[j - 2] ?? 0) + 1);
      next.push(edits);
    }
    older = row;
    row = next;
  }
  return row[b.length] ?? 0;
}
