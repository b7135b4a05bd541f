// Guesses the syntax of a value.
import type { Binary } from '../../server/console/api.ts';
import type { Syntax } from './editor.ts';

/** By the name or the first characters, so that broken text is recognized too. */
export function guessSyntax(name: Binary, text: string): Syntax | undefined {
  if (/\.ya?ml$/.test(name)) return 'yaml';
  if (name.endsWith('.json') || /^\s*(?:\{|\[\s*(?:[-\d"{[\]]|true|false|null))/.test(text))
    return 'json';
  return /^(?:#.*\r?\n|\r?\n)*(?:---|-|[\w.-]+:)\s/.test(text) ? 'yaml' : undefined;
}
