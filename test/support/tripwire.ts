// Stops a program at a chosen file operation, so that a power cut can hit exactly there, and
// removes chosen syncs. Paths are matched with the extended patterns of fnmatch, in which * matches
// /.

import fs from 'node:fs';
import { compiled } from './faulty-disk.ts';

/** The layout of the control file in tripwire.c. */
const TEXT_BYTES = 256;
const AT = { stepsLeft: 0, crossings: 4, skippedCount: 8, counted: 12, skipped: 268, tripped: 524 };

export interface Trip {
  /** Stop before this many matching operations, counted from now. */
  readonly steps: number;
  readonly paths: string;
  /** Count only the syncs of an append that lies in two pages. */
  readonly crossesPage?: boolean;
}

export class Tripwire {
  /** The variables of the programs that it applies to. */
  readonly env: Readonly<Record<string, string>>;
  readonly #control: string;

  constructor(control: string) {
    this.#control = control;
    fs.writeFileSync(control, Buffer.alloc(AT.tripped + TEXT_BYTES));
    this.env = {
      LD_PRELOAD: compiled('tripwire', ['-shared', '-fPIC', '-ldl']),
      TRIPWIRE: control,
    };
  }

  arm({ steps, paths, crossesPage = false }: Trip): void {
    this.#write(AT.counted, paths);
    this.#write(AT.crossings, Number(crossesPage));
    this.#write(AT.stepsLeft, steps);
  }

  disarm(): void {
    this.#write(AT.stepsLeft, 0);
    this.#write(AT.tripped, '');
  }

  /** The operation before which the program has stopped; empty if it has not. */
  get tripped(): string {
    return fs.readFileSync(this.#control, 'latin1').slice(AT.tripped).replace(/\0.*/s, '');
  }

  /** Syncs of these paths succeed without doing anything. */
  skipSyncs(paths: string): void {
    this.#write(AT.skipped, paths);
  }

  get skippedCount(): number {
    return fs.readFileSync(this.#control).readInt32LE(AT.skippedCount);
  }

  #write(at: number, value: number | string): void {
    const bytes = typeof value === 'number' ? Int32Array.of(value) : Buffer.from(`${value}\0`);
    if (bytes.byteLength > TEXT_BYTES) throw new Error(`the pattern ${value} is too long`);
    const fd = fs.openSync(this.#control, 'r+');
    fs.writeSync(fd, bytes, 0, bytes.byteLength, at);
    fs.closeSync(fd);
  }
}
