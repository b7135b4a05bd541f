// Makes the disk of one member process hang, or flips a bit in one of its files. Needs cc.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from './paths.ts';

/** Compiles a C file of this folder into `directory`, once. */
export function compiled(directory: string, name: string, ...flags: string[]): string {
  const output = join(directory, name);
  const source = join(ROOT, `test/support/${name}.c`);
  if (!fs.existsSync(output)) execFileSync('cc', [...flags, '-o', output, source]);
  return output;
}

/** The words before a member's command that allow `hang`. */
export function hangablePrefix(dataDir: string): string[] {
  const library = compiled(dirname(dataDir), 'hang-disk', '-shared', '-fPIC');
  return ['env', `LD_PRELOAD=${library}`, `HANG_DIR=${dataDir}`];
}

/** Returns the function that ends it. hang-disk.c explains the kinds. */
export function hang(dataDir: string, kind: 'sync' | 'pool' | 'write'): () => void {
  fs.writeFileSync(`${dataDir}.hang-${kind}`, '');
  return () => fs.rmSync(`${dataDir}.hang-${kind}`);
}

/**
 * In the newest file in use that matches and has the text; a negative offset counts from the end.
 */
export function flipBit(dataDir: string, name: RegExp, place: string | number): string {
  const names = fs.readdirSync(`${dataDir}/member`, { recursive: true, encoding: 'utf8' });
  for (const found of names.sort().reverse()) {
    if (!name.test(found) || found.includes('aside')) continue;
    const path = `${dataDir}/member/${found}`;
    const bytes = fs.readFileSync(path);
    const at =
      typeof place === 'string' ? bytes.indexOf(place) : (bytes.length + place) % bytes.length;
    if (!(at >= 0)) continue;
    const fd = fs.openSync(path, 'r+');
    fs.writeSync(fd, Uint8Array.of(bytes[at] ^ 1), 0, 1, at);
    fs.closeSync(fd);
    return path;
  }
  assert.fail(`${dataDir} has no file ${name} with ${place}`);
}
