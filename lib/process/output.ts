// Writes standard output and standard error for all programs, and handles write failures. If the
// reader closes the pipe, as head -1 does, the program exits silently by SIGPIPE, like a Go
// program. Any other failure, such as a full disk, prints its reason and exits with code 1.
import { appendFileSync, fstatSync, writeSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { asError, systemReason } from '../base/message-of.ts';
import { GATHERED_BYTES_MAX } from './limits.ts';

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

/**
 * Await this before process.exit, since a pipe with a slow reader may still have pending output.
 */
export async function flushOutput(): Promise<void> {
  await standardOutput.flush();
  await standardError.flush();
}

function isPiece(output: Piece | readonly Piece[]): output is Piece {
  return typeof output === 'string' || output instanceof Uint8Array;
}

/** Node treats a short write to a file, as on an almost full disk, as a complete one. */
function writeWholly(stream: Writable, fd: number): void {
  stream._write = (chunk: Uint8Array, _encoding, done): void => {
    try {
      appendFileSync(fd, chunk);
      done();
    } catch (error) {
      done(asError(error));
    }
  };
}

/** Runs 'exit' listeners first, since they may have child processes to stop. */
function endByBrokenPipe(): never {
  process.once('exit', () => {
    // Node ignores the signal from its start; removing the last listener restores the default.
    process.on('SIGPIPE', () => undefined);
    process.removeAllListeners('SIGPIPE');
    process.kill(process.pid, 'SIGPIPE');
  });
  // If the signal is not delivered, exit with 128 plus its number, as shells report it.
  return process.exit(141);
}
