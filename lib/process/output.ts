// Standard output and standard error of all programs here, and what happens when they cannot be
// written. A reader that has seen enough, such as head -1, ends the program silently by SIGPIPE, as
// the system and Go do. Any other failure, such as a full disk, is an error with its reason and
// exit code 1.
import { appendFileSync, fstatSync, writeSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { systemReason } from '../base/message-of.ts';
import { GATHERED_BYTES_MAX } from './limits.ts';

/** Output as it is made: text or bytes. */
export type Piece = string | Uint8Array;

class Output {
  readonly #name: string;
  readonly #fd: number;
  readonly #open: () => Writable;
  /** Opened with the first write: that takes time, and most programs never use standard error. */
  #stream: Writable | undefined;

  constructor(name: string, fd: number, open: () => Writable) {
    this.#name = name;
    this.#fd = fd;
    this.#open = open;
    this.#stream = undefined;
  }

  write(pieces: readonly Piece[]): void {
    let gathered: Uint8Array[] = [];
    let sizeBytes = 0;
    for (const piece of pieces) {
      const bytes = typeof piece === 'string' ? Buffer.from(piece) : piece;
      gathered.push(bytes);
      sizeBytes += bytes.length;
      if (sizeBytes < GATHERED_BYTES_MAX) continue;
      this.#opened().write(Buffer.concat(gathered));
      gathered = [];
      sizeBytes = 0;
    }
    if (sizeBytes > 0) this.#opened().write(Buffer.concat(gathered));
  }

  /** Resolves when everything written so far has left the process. */
  async flush(): Promise<void> {
    const stream = this.#stream;
    if (stream === undefined) return;
    await new Promise<void>((resolve) => {
      stream.write('', (error) => {
        if (error != null) this.#endProgram(error);
        resolve();
      });
    });
  }

  #opened(): Writable {
    if (this.#stream !== undefined) return this.#stream;
    const stream = this.#open();
    this.#stream = stream;
    stream.on('error', (error) => this.#endProgram(error));
    if (fstatSync(this.#fd).isFile()) writeWholly(stream, this.#fd);
    return stream;
  }

  #endProgram(error: Error): never {
    const code = 'code' in error ? String(error.code) : '';
    if (code === 'EPIPE') endByBrokenPipe();
    try {
      writeSync(2, `Error: write ${this.#name}: ${systemReason(code) ?? error.message}\n`);
    } catch {
      // Standard error cannot be written either: the exit code remains.
    }
    process.exit(1);
  }
}

const standardOutput = new Output('/dev/stdout', 1, () => process.stdout);
const standardError = new Output('/dev/stderr', 2, () => process.stderr);

/** Writes to standard output; the program ends when that fails. */
export function writeOut(output: Piece | readonly Piece[]): void {
  standardOutput.write(isPiece(output) ? [output] : output);
}

/** Writes to standard error; the program ends when that fails. */
export function writeError(text: string): void {
  standardError.write([text]);
}

export function printLine(line: string): void {
  writeOut(`${line}\n`);
}

export function printErrorLine(line: string): void {
  writeError(`${line}\n`);
}

/** To be awaited before process.exit: a pipe whose reader is slow takes its time. */
export async function flushOutput(): Promise<void> {
  await standardOutput.flush();
  await standardError.flush();
}

function isPiece(output: Piece | readonly Piece[]): output is Piece {
  return typeof output === 'string' || output instanceof Uint8Array;
}

/** Node takes a short write to a file, all that fits on an almost full disk, for a whole one. */
function writeWholly(stream: Writable, fd: number): void {
  stream._write = (chunk: Uint8Array, _encoding, done): void => {
    try {
      appendFileSync(fd, chunk);
      done();
    } catch (error) {
      done(error instanceof Error ? error : new Error(String(error)));
    }
  };
}

/** Listeners of 'exit' run first: they may have processes to end. */
function endByBrokenPipe(): never {
  process.once('exit', () => {
    // Node ignores the signal from its start; removing the last listener restores the default.
    process.on('SIGPIPE', () => undefined);
    process.removeAllListeners('SIGPIPE');
    process.kill(process.pid, 'SIGPIPE');
  });
  // 128 plus the number of the signal, as shells count it, should it not be delivered.
  return process.exit(141);
}
