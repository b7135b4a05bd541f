// Implements `etcdctl txn`. etcd: txn_command.go.

import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { inputLines } from '../../lib/command-line/terminal.ts';
import { writeOut } from '../../lib/process/output.ts';
import { requestBytesMax, withSession } from '../global-flags.ts';
import { txnPrinter } from '../print/keys.ts';
import { parseCompare, parseRequest } from './txn-grammar.ts';

/** One byte of a request may be written as `\xff`. */
const ESCAPE_LENGTH = 4;

const INCOMPLETE =
  'EOF: the input ended too early, and nothing was run; ' +
  'each of its three parts must end with an empty line, including the last';

export const txnCommand: Command = {
  use: 'txn [options]',
  short: 'Runs a transaction from standard input',
  long: `Runs a transaction from standard input. Three parts, each ended by an empty line: comparisons, requests to
run when all comparisons are true, and requests to run otherwise.

  mod("key1") > "0"

  put key1 "overwrote-key1"

  put key1 "created-key1"
  put key2 "some extra key"

Comparisons use ver (version), c (create revision), m (mod revision), val (value) or lease; requests are get,
put and del.`,
  group: Group.keys,
  flags: [
    {
      name: 'interactive',
      short: 'i',
      kind: 'bool',
      initial: 'false',
      usage: 'prompt for each part of the transaction',
    },
  ],
  run,
};

async function run(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('txn command does not accept argument');
  const prompt = (text: string): void => {
    if (invocation.flags.bool('interactive')) writeOut(`${text}\n`);
  };
  await withSession(invocation, async ({ client, display }) => {
    const lines = inputLines(ESCAPE_LENGTH * requestBytesMax(invocation));
    prompt('compares:');
    const compare = await readPart(lines, parseCompare);
    prompt('success requests (get, put, del):');
    const success = await readPart(lines, parseRequest);
    prompt('failure requests (get, put, del):');
    const failure = await readPart(lines, parseRequest);
    display.show(txnPrinter, await client.kv.txn({ compare, success, failure }));
  });
}

/** Lines up to an empty one. Throws ExitError when the input ends before. */
async function readPart<Item>(
  lines: AsyncGenerator<string, void, undefined>,
  parse: (line: string) => Item | Promise<Item>,
): Promise<readonly Item[]> {
  const items: Item[] = [];
  for (;;) {
    const { done, value } = await lines.next();
    if (done === true) throw new ExitError(Exit.invalidInput, INCOMPLETE);
    const line = trimmed(value);
    if (line === '') return items;
    items.push(await parse(line));
  }
}

/**
 * etcd also trims a wide or no-break space, although it may be the end of a key or value. Throws
 * ExitError where it may be.
 */
function trimmed(text: string): string {
  const line = text.trim();
  if (/^[^ \t\f\r]/.test(text.trimStart().slice(line.length)) && /[^"'`]$/.test(line)) {
    const advice = 'remove it, or write the last word in quotes';
    throw new ExitError(Exit.invalidInput, `a line ends in an unusual space (${advice}): ${line}`);
  }
  return line;
}
