// Parses an argument that is a number, with Go's words for what is wrong with it.

import { NumberError } from '../../lib/base/go-number.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';

/** Throws ExitError, whose text `words` makes from the reason. */
export function numberArgument(parse: () => bigint, words: (reason: string) => string): bigint {
  try {
    return parse();
  } catch (error) {
    throw error instanceof NumberError ? badArgs(words(error.message)) : error;
  }
}
