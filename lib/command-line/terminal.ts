// Standard input: as bytes, as lines, and as answers to questions.
import { TextDecoder } from 'node:util';
import { writeOut } from '../process/output.ts';
import { encodingOf } from '../process/text-file.ts';

/** All of standard input. */
export async function readInput(): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  for await (const chunk of process.stdin) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

/**
 * Lines of standard input without their line endings, also from Windows files. An unterminated last
 * line is dropped as incomplete.
 */
export async function* inputLines(): AsyncGenerator<string, void, undefined> {
  let rest = '';
  let decoder: TextDecoder | undefined;
  for await (const chunk of process.stdin) {
    decoder ??= new TextDecoder(encodingOf(chunk));
    rest += decoder.decode(chunk, { stream: true });
    for (;;) {
      const end = rest.indexOf('\n');
      if (end < 0) break;
      yield rest.slice(0, rest.charAt(end - 1) === '\r' ? end - 1 : end);
      rest = rest.slice(end + 1);
    }
  }
}

/** Asks for a secret, which is not shown when typed at a terminal. */
export async function askSecret(question: string): Promise<string> {
  writeOut(question);
  const input = process.stdin;
  const silent = input.isTTY;
  if (silent) input.setRawMode(true);
  const { createInterface } = await import('node:readline');
  const lines = createInterface({ input, terminal: false });
  // In raw mode, the terminal does not turn Ctrl-C into SIGINT.
  const onKeys = (keys: unknown): void => {
    if (silent && String(keys).includes('\u0003')) process.kill(process.pid, 'SIGINT');
  };
  input.on('data', onKeys);
  try {
    return await new Promise((resolve) => {
      lines.once('line', resolve);
      lines.once('close', () => resolve(''));
    });
  } finally {
    input.off('data', onKeys);
    lines.close();
    if (silent) input.setRawMode(false);
    if (silent) writeOut('\n');
  }
}
