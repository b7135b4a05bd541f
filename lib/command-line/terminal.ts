// Standard input: as bytes, as lines, and as answers to questions.
import { readSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { TextDecoder } from 'node:util';
import { INPUT_BYTES_MAX, INPUT_RETRY_MS, SECRET_LINE_BYTES_MAX } from '../process/limits.ts';
import { writeOut } from '../process/output.ts';
import { encodingOf } from '../process/text-file.ts';
import { badArgs, Exit, ExitError } from './exit-error.ts';
import { rawText, requireUtf8 } from './raw-text.ts';

/** All of standard input. Throws ExitError once it has more than `bytesMax` bytes. */
export async function readInput(bytesMax: number = INPUT_BYTES_MAX): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(inputChunks(bytesMax)));
}

async function* inputChunks(bytesMax: number): AsyncGenerator<Buffer, void, undefined> {
  let sizeBytes = 0;
  for await (const chunk of process.stdin) {
    sizeBytes += chunk.length;
    if (sizeBytes > bytesMax) throw tooLong('the input', bytesMax);
    yield chunk;
  }
}

function tooLong(what: string, bytesMax: number): ExitError {
  return new ExitError(Exit.error, `${what} is longer than the limit of ${bytesMax} bytes`);
}

/**
 * Lines of standard input as raw text, without their line endings, also from Windows files. As in
 * etcdctl, an unterminated last line is dropped as incomplete. node:readline cannot do this: it
 * also ends a line at a lone carriage return, which may be part of a value.
 */
export async function* inputLines(
  bytesMax: number = Number.POSITIVE_INFINITY,
): AsyncGenerator<string, void, undefined> {
  let rest = '';
  let toUtf8: ((chunk: Buffer) => Buffer) | undefined;
  for await (const chunk of inputChunks(bytesMax)) {
    toUtf8 ??= converterFor(chunk);
    const [first, ...others] = toUtf8(chunk).toString('latin1').split('\n');
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    // Input without a limit of its own may go on for ever, but one line may not.
    if (bytesMax === Number.POSITIVE_INFINITY && rest.length > INPUT_BYTES_MAX)
      throw tooLong('a line', INPUT_BYTES_MAX);
    yield* lines.map((line) => lineText(Buffer.from(line, 'latin1')));
  }
}

/**
 * Reads one line as a secret, which is not shown when typed at a terminal. It is empty if the input
 * has ended. Throws ExitError.
 */
export async function askSecret(question: string): Promise<string> {
  const secret = await (isatty(0) ? typedLine(question) : pipedLine(question));
  if (question !== '') writeOut('\n');
  return requireUtf8('the password', secret);
}

async function typedLine(question: string): Promise<string> {
  const { createInterface } = await import('node:readline');
  // Without an output, readline edits the line but shows nothing.
  const terminal = createInterface({ input: process.stdin, terminal: true, historySize: 0 });
  writeOut(question);
  const lines: string[] = [];
  await new Promise((resolve) => {
    terminal.on('line', (line) => resolve(lines.push(line)));
    terminal.on('close', resolve);
    terminal.on('SIGINT', () => process.kill(process.pid, 'SIGINT'));
    terminal.on('SIGCONT', () => terminal.resume());
  });
  const [line = '', ...pasted] = lines;
  terminal.close();
  // What was pasted behind the line belongs to the next reader.
  process.stdin.unshift([...pasted, terminal.line].join('\n'));
  if (line.includes('\ufffd'))
    throw badArgs('the password is not UTF-8; set the terminal to UTF-8');
  return line;
}

/** Reads byte by byte, as Go does: what follows the line belongs to the next reader or program. */
async function pipedLine(question: string): Promise<string> {
  writeOut(question);
  const bytes = Buffer.alloc(SECRET_LINE_BYTES_MAX);
  for (let length = 0; length < bytes.length; length++) {
    const count = await readByte(bytes, length);
    const read = bytes.subarray(0, length + count);
    const line = converterFor(read)(read);
    if (count === 0 || line.includes('\n')) return lineText(line);
  }
  throw badArgs(`the line of the password is longer than ${SECRET_LINE_BYTES_MAX} bytes`);
}

/** Returns 0 at the end of the input. */
async function readByte(bytes: Buffer, offset: number): Promise<number> {
  for (;;) {
    try {
      return readSync(0, bytes, offset, 1, null);
    } catch (error) {
      // Another program that shares the pipe may have made it non-blocking.
      if (!(error instanceof Error && 'code' in error && error.code === 'EAGAIN')) throw error;
      await wait(INPUT_RETRY_MS);
    }
  }
}

/** Converts UTF-16, in which Windows saves text, to UTF-8. Other input keeps its bytes. */
function converterFor(start: Buffer): (chunk: Buffer) => Buffer {
  const encoding = encodingOf(start);
  if (encoding === 'utf-8') return (chunk) => chunk;
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (chunk) => Buffer.from(decoder.decode(chunk, { stream: true }));
}

/** Without a byte order mark and a line ending. */
function lineText(bytes: Buffer): string {
  const line = bytes.toString('latin1').replace(/^\xef\xbb\xbf|\r?\n$|\r$/g, '');
  return rawText(Buffer.from(line, 'latin1'));
}
