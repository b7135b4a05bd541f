// The file with the hashes of a member's simple tokens. It is outside the store, so no snapshot,
// backup or archive has it.

import { appendFile, readFile } from 'node:fs/promises';
import { ignoreMissing, remove, replaceFile } from '../../lib/process/durable-files.ts';
import type { DataPaths } from './data-dir.ts';

const FILE_MODE = 0o600;

export class TokenFile {
  readonly #path: string;

  constructor({ member }: DataPaths) {
    this.#path = `${member}/TOKENS`;
  }

  async read(): Promise<string> {
    return (await readFile(this.#path, 'utf8').catch(ignoreMissing)) ?? '';
  }

  replace(text: string): Promise<void> {
    return replaceFile(this.#path, text);
  }

  /** Not synced, which would compete with the log: a power cut may lose the last logins. */
  append(text: string): Promise<void> {
    return appendFile(this.#path, text, { mode: FILE_MODE });
  }

  remove(): Promise<void> {
    return remove(this.#path);
  }
}
