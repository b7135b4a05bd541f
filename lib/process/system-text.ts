// Reads the files of /proc and /sys, which other systems lack and sandboxes hide.

import { readFileSync } from 'node:fs';

/** Empty for a file that cannot be read. */
export function systemText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
