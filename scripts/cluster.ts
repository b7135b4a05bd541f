// `npm run cluster`: runs all Procfile entries and prefixes their output with the member name.
// Ctrl-C stops them all, as does a member that exits with an error, such as a port in use. One that
// is killed does not. It exits after the last member, with code 1 if any failed.

import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { messageOf } from '../lib/base/message-of.ts';
import { writeOut } from '../lib/process/output.ts';

const ROOT = resolve(import.meta.dirname, '..', '..');

interface ProcfileLine {
  readonly name: string;
  readonly command: readonly string[];
}

/** The processes of a Procfile: `name: command` per line, `#` begins a comment. */
function parseProcfile(text: string): ProcfileLine[] {
  const lines: ProcfileLine[] = [];
  for (const line of text.split('\n')) {
    const match = /^([A-Za-z0-9_-]+):\s*(\S.*)$/.exec(line);
    if (match?.[1] === undefined || match[2] === undefined) continue;
    lines.push({ name: match[1], command: match[2].trim().split(/\s+/) });
  }
  return lines;
}

function copyLines(from: Readable, prefix: string): void {
  createInterface({ input: from }).on('line', (line) => {
    writeOut(`${prefix} | ${line}\n`);
  });
}

let isStopping = false;

function start({ name, command }: ProcfileLine, width: number): ChildProcess {
  const [file = '', ...args] = command;
  // The arguments after -- go to every member: npm run cluster -- --log-level debug
  const child = spawn(join(ROOT, file), [...args, ...process.argv.slice(2)], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const prefix = name.padEnd(width);
  copyLines(child.stdout, prefix);
  copyLines(child.stderr, prefix);
  child.on('error', (error) => {
    writeOut(`${prefix} | ${messageOf(error)}\n`);
    process.exitCode = 1;
  });
  child.on('exit', (code, signal) => {
    writeOut(`${prefix} | ended with ${signal ?? `code ${code}`}\n`);
    // Termination by a signal is a failure unless we requested the stop.
    if (signal === null ? code !== 0 : !isStopping) process.exitCode = 1;
  });
  return child;
}

function main(): void {
  const lines = parseProcfile(readFileSync(join(ROOT, 'Procfile'), 'utf8'));
  const width = Math.max(...lines.map((line) => line.name.length));
  const children = lines.map((line) => start(line, width));
  const stop = (signal: NodeJS.Signals): void => {
    isStopping = true;
    for (const child of children) child.kill(signal);
  };
  for (const child of children) {
    child.on('exit', (code) => {
      if (code !== null && code !== 0) stop('SIGTERM');
    });
  }
  process.on('SIGINT', () => stop('SIGTERM'));
  process.on('SIGTERM', () => stop('SIGTERM'));
  // Also covers an exit caused by a closed output pipe.
  process.on('exit', () => stop('SIGTERM'));
}

main();
