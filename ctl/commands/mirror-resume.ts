// The resume file of make-mirror, which holds the last fully mirrored revision. Changes that were
// copied but not recorded are copied again, which is harmless. Not in etcd.

import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { replaceFile } from '../../lib/process/durable-files.ts';
import { hasCode } from '../../lib/process/files.ts';
import { readTextFile } from '../../lib/process/text-file.ts';
import { errorText } from '../failure.ts';

/** 0 when nothing was copied yet. Throws ExitError. */
export function readResumed(path: string): number {
  if (path === '') return 0;
  let text: string;
  try {
    text = readTextFile(path).trim();
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return 0;
    throw new ExitError(Exit.io, errorText(error), { cause: error });
  }
  const revision = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(revision)) return revision;
  throw new ExitError(Exit.invalidInput, `${path} does not hold a revision`);
}

/** Records revisions in the background, so that the mirror does not wait for the syncs. */
export class ResumeFile {
  readonly #path: string;
  #revision = 0;
  #isWaiting = false;
  #writing: Promise<void> = Promise.resolve();
  #failure: unknown;

  constructor(path: string) {
    this.#path = path;
  }

  /** Throws the error of an earlier write. */
  record(revision: number): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.#revision = revision;
    if (this.#path === '' || this.#isWaiting) return;
    this.#isWaiting = true;
    this.#writing = this.#writing
      .then(() => {
        this.#isWaiting = false;
        return replaceFile(this.#path, `${this.#revision}\n`, 0o644);
      })
      .catch((error: unknown) => {
        this.#failure = error;
      });
  }

  async flush(): Promise<void> {
    await this.#writing;
    if (this.#failure !== undefined) throw this.#failure;
  }
}
