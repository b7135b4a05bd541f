// The command lines of scripts: --help prints the usage, and a wrong option is two lines instead of
// a stack trace.
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { printErrorLine, printLine } from './output.ts';

type Options = NonNullable<ParseArgsConfig['options']>;

/** Parses this script's options. Exits for --help and for invalid options. */
export function scriptOptions<const Given extends Options>(
  usage: string,
  options: Given,
): ReturnType<typeof parseArgs<{ options: Given }>>['values'] {
  if (process.argv.slice(2).some((argument) => argument === '--help' || argument === '-h')) {
    printLine(usage);
    process.exit(0);
  }
  try {
    return parseArgs<{ options: Given }>({ options }).values;
  } catch (error) {
    printErrorLine(`${error instanceof Error ? error.message : String(error)}\n\n${usage}`);
    return process.exit(2);
  }
}
